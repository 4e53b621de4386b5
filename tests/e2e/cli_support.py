"""Helpers for the tests of the command line."""

import contextlib
import functools
import http.server
import json
import re
import threading

from node import run


@functools.cache
def all_help(binary, path=()):
    """The help of every command and group below the path."""
    text = run(binary, *path, "-h").ok().out
    found = {path: text} if path else {}
    listing = re.search(r"(?:Subcommands|commands are):\n((?:    .*\n)+)", text)
    for line in listing[1].splitlines() if listing else []:
        found |= all_help(binary, (*path, line.split()[0]))
    return found


@contextlib.contextmanager
def json_server(address, responses):
    """Yields the port of a server that rejects requests with an ACL token."""
    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response(400 if "X-Consul-Token" in self.headers else 200)
            self.end_headers()
            body = responses.get(self.path.split("?")[0])
            self.wfile.write(json.dumps(body).encode())

        def log_message(self, *_):
            pass

    with http.server.HTTPServer((address, 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server.server_port
        finally:
            server.shutdown()

"""Helpers for the tests of the cut-over, the rollback and the fence."""

import contextlib
import http.server
import re
import threading

from migrating import AS_ADMIN, CONSUL_TOKEN, SLOW
from node import HTTP_PORT, equal, run


def call(agent, method, path, body=None):
    return agent.http(method, path, body, headers=AS_ADMIN, seconds=SLOW)


def read(agent, path):
    response = call(agent, "GET", path)
    return response.json() if response.status == 200 else None


def write(agent, path, body=None, method="PUT"):
    response = call(agent, method, path, body).ok()
    return response.body and response.json()


def value_of(agent, key):
    return call(agent, "GET", f"/v1/kv/{key}?raw").text


def warnings_of(migration):
    return " ".join(migration.status()["Warnings"] or [])


def refusal(migration, *arguments):
    output = migration.migrate(*arguments)
    equal(output.code, 1, f"exit code of {arguments} ({output.out})")
    return output.err


def cli(agent, *arguments):
    return run(agent.binary, *arguments, CONSUL_HTTP_TOKEN=CONSUL_TOKEN,
               CONSUL_HTTP_ADDR=f"{agent.address}:{HTTP_PORT}")


def saved_file(output, extension):
    return re.findall(rf"/\S+\.{extension}", output.out)[-1]


class Relay(http.server.ThreadingHTTPServer):
    """Stands before Consul. `on_transfer` gets the method of each request for
    a snapshot or all keys. It can delay it, or fail it by returning True."""

    request_queue_size = 100

    def __init__(self, consul):
        super().__init__(("127.0.0.1", 0), RelayedRequest)
        self.consul = consul
        self.on_transfer = lambda method: False
        self.truncates_snapshots = False
        threading.Thread(target=self.serve_forever, daemon=True).start()


class RelayedRequest(http.server.BaseHTTPRequestHandler):
    def relay(self):
        body = self.rfile.read(int(self.headers["Content-Length"] or 0))
        with contextlib.suppress(OSError):  # either side may have been killed
            if (self.path.startswith(("/v1/snapshot", "/v1/kv/?recurse"))
                    and self.server.on_transfer(self.command)):
                self.send_error(500)
                return
            response = self.server.consul.http(self.command, self.path, body,
                                               seconds=None)
            self.send_response(response.status)
            for name, value in response.headers.items():
                if name.startswith("X-Consul"):
                    self.send_header(name, value)
            body = response.body
            if self.server.truncates_snapshots and "/snapshot" in self.path:
                body = body[:len(body) // 2]
            self.send_header("Content-Length", len(body))
            self.end_headers()
            self.wfile.write(body)

    do_GET = do_PUT = relay  # noqa: N815 (names required by the base class)

    def log_message(self, *_):
        pass

"""Runs nginx as a reverse proxy."""

import contextlib
import socket
import subprocess

from builds import need
from node import until

PORT = 8080


@contextlib.contextmanager
def nginx(home, address, config):
    def is_listening():
        with socket.socket() as probe:
            return probe.connect_ex((address, PORT)) == 0

    need("nginx")
    directories = "".join(f"{kind}_temp_path {kind};" for kind in (
        "client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    (home / "nginx.conf").write_text(
        "daemon off; master_process off; pid nginx.pid; events {}\n"
        f"http {{ access_log access.log; {directories} {config} }}")
    with subprocess.Popen(["nginx", "-p", home, "-c", "nginx.conf",
                           "-e", "error.log"]) as process:
        try:
            until("nginx listens", is_listening)
            yield process
        finally:
            process.kill()

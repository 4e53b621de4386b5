#!/usr/bin/env python3
"""Upgrades 20 agents one after another, while consul-template configures an
nginx that balances requests over their services."""

import concurrent.futures
import http.client
import http.server
import threading

from builds import CONSUL_TEMPLATE, go_build, need, running
from node import HTTP_PORT, Node, check, equal, main, test, until

AGENTS = 20
TEMPLATE = """daemon off; pid nginx.pid; error_log stderr; events {}
http {
  access_log off;
  upstream web {
    {{ range service "web" }}server {{ .Address }}:{{ .Port }};
    {{ else }}server 127.0.0.1:1 down;{{ end }}
  }
  server { listen LISTEN:8080; location / { proxy_pass http://web; } }
}
"""


class Application(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        host = self.server.server_address[0]
        if self.path == "/health":
            self.server.probes += 1
        self.send_response(200)
        self.end_headers()
        self.wfile.write(host.encode())

    def log_message(self, *_):
        pass


def start_host(released, home, head, number):
    node = Node(released, f"-node=web{number}", f"-retry-join={head.address}",
                data_dir=home / f"web{number}")
    application = http.server.ThreadingHTTPServer((node.address, 9000),
                                                  Application)
    application.probes = 0
    threading.Thread(target=application.serve_forever, daemon=True).start()
    node.define("web", {"leave_on_terminate": False, "service": {
        "name": "web", "port": 9000, "check": {
            "http": f"http://{node.address}:9000/health", "interval": "2s"}}})
    return node.start(), application


def fetch_page(address):
    client = http.client.HTTPConnection(address, 8080, timeout=20)
    try:
        client.request("GET", "/")
        response = client.getresponse()
        return response.read().decode() if response.status == 200 else None
    except OSError:
        return None
    finally:
        client.close()


def upgrade(binary, node, application):
    node.stop()
    probes = application.probes
    node.binary = binary
    node.start()
    until("a probe by the new agent", lambda: application.probes > probes)


@test("an upgrade of all agents renders no file again and fails no request")
def rolling_upgrade(binary, home, released):
    need("nginx")
    program = go_build(home, CONSUL_TEMPLATE, "build")
    head = Node(binary, "-server", "-bootstrap-expect=1",
                data_dir=home / "head").start()
    hosts = [start_host(released, home, head, n) for n in range(AGENTS)]
    until("all instances", lambda: len(
        head.get("/v1/health/service/web?passing")) == AGENTS)
    source, rendered = home / "nginx.ctmpl", home / "nginx.conf"
    source.write_text(TEMPLATE.replace("LISTEN", head.address))
    pages, is_over = [], threading.Event()

    def load():
        while not is_over.wait(0.005):
            pages.append(fetch_page(head.address))

    # The template is rendered on a host whose agent is upgraded too.
    with running(program, f"-consul-addr={hosts[0][0].address}:{HTTP_PORT}",
                 "-log-level=info", f"-template={source}:{rendered}",
                 f"-exec=exec nginx -p {home} -c {rendered}",
                 "-exec-reload-signal=SIGHUP", log=home / "log"), \
            concurrent.futures.ThreadPoolExecutor() as pool:
        until("nginx", lambda: fetch_page(head.address))
        loading = pool.submit(load)
        try:
            for host in hosts:
                upgrade(binary, *host)
        finally:
            is_over.set()
        loading.result()
    log = (home / "log").read_text()
    equal(log.count("(runner) rendered"), 1, "the number of renderings")
    equal(set(pages), {node.address for node, _ in hosts}, "the responses")
    check(len(pages) > 10 * AGENTS, "there was hardly any load")


if __name__ == "__main__":
    main()

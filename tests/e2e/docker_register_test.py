#!/usr/bin/env python3
"""docker.register against a mock of the Engine API. docker_workflow_test.py
uses a real engine."""

import contextlib
import http.server
import json
import queue
import socketserver
import threading

from node import Node, check, equal, main, test, until
from secure_site import Site


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        engine = self.server
        body = None
        match self.path.partition("?")[0].split("/")[1:]:
            case ["version"]:
                body = {"ApiVersion": "1.45", "MinAPIVersion": "1.44"}
            case ["v1.45", "events"]:
                self.stream_events()
                return
            case ["v1.45", "containers", "json"]:
                body = [{"Id": name} for name in list(engine.containers)]
            case ["v1.45", "containers", name, "json"]:
                body = engine.containers.get(name)
        status = 500 if engine.is_broken else 404 if body is None else 200
        with contextlib.suppress(OSError):
            self.send_response_only(status)
            self.end_headers()
            self.wfile.write(json.dumps(body).encode())

    def stream_events(self):
        events = self.server.events = queue.Queue()
        for event in self.server.history if "since=" in self.path else []:
            events.put(event)
        with contextlib.suppress(OSError):
            self.send_response_only(200)
            self.end_headers()
            while event := events.get():
                self.wfile.write(json.dumps(event).encode() + b"\n")


class MockEngine(socketserver.ThreadingUnixStreamServer):
    daemon_threads = True
    request_queue_size = 64

    def __init__(self, path):
        super().__init__(str(path), Handler)
        self.containers = {}
        self.events = queue.Queue()
        self.history = []
        self.is_broken = False
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def emit(self, action, name, **attributes):
        # Longer than one read of the agent.
        actor = {"ID": name, "Attributes": {"label": "x" * 9000, **attributes}}
        event = {"Type": "container", "Action": action, "Actor": actor}
        self.history.append(event)
        self.events.put(event)

    def run(self, name, port, *variables):
        binding = {"HostIp": "", "HostPort": str(port)}
        self.containers[name] = {
            "Name": f"/{name}",
            "State": {"Running": True, "Health": {"Status": "healthy"}},
            "Config": {"Env": ["SERVICE_NAME=web", *variables]},
            "NetworkSettings": {"Ports": {"80/tcp": [binding]}},
        }
        self.emit("start", name)

    def set_health(self, name, status):
        self.containers[name]["State"]["Health"]["Status"] = status
        self.emit(f"health_status: {status}", name)


def until_ports(host, *ports):
    def found():
        records = host.dns("web.service.consul", "SRV", True).data("SRV")
        return tuple(port for port, _ in records)

    until(f"DNS has the ports {ports}", lambda: found() == ports)


def until_job_error(host, text):
    until(text, lambda: text in host.http("GET", "/v1/agent/jobs").text)


@test("services follow containers, also across failures of engine and agent")
def _(binary, home):
    engine = MockEngine(home / "docker.sock")
    engine.run("a", 1, "SERVICE_PASSWORD=hunter2")
    site = Site(binary, home, size=1)
    host = site.client("host")
    host.environment["DOCKER_HOST"] = f"unix://{home}/docker.sock"
    host.override(docker={"register": True}, log_level="trace").start()
    until_job_error(host, "a: Permission denied")
    settings = {"register": True, "token": site.service_token("web")}
    host.override(docker=settings, log_level="trace").cli("reload").ok()
    until_ports(host, 1)

    engine.emit("kill", "a", signal="1")
    engine.run("b", 2)
    engine.run("c", 3)
    engine.run("script", 4, "SERVICE_CHECK_SCRIPT=echo hunter2")
    engine.run("invalid", 5, *(f"SERVICE_M{n}=x" for n in range(65)))
    until_ports(host, 1, 2, 3)
    until_job_error(host, "use a HEALTHCHECK")
    until_job_error(host, "invalid: Invalid Service Meta")
    engine.emit("kill", "c", signal="15")
    engine.set_health("b", "unhealthy")
    until_ports(host, 1)
    engine.set_health("b", "healthy")
    until_ports(host, 1, 2)

    engine.is_broken = True
    engine.events.put(None)
    until_job_error(host, "status 500")
    del engine.containers["b"], engine.containers["c"]
    host.restart()
    until_job_error(host, "status 500")
    equal(len(host.get("/v1/agent/health/service/name/web")), 2, "instances")
    engine.is_broken = False
    until_ports(host, 1)
    services = host.http("GET", "/v1/agent/services").text
    check("hunter2" not in services + host.log(), "a secret has leaked")

    # After a reboot, only the engine can say which containers run.
    engine.is_broken = True
    host.kill()
    (host.data_dir / "running").write_text("another-boot 1 results\n")
    host.start()
    until_ports(host)
    engine.is_broken = False
    until_ports(host, 1)

    host.override().cli("reload").ok()
    until_ports(host)
    host.override(docker=settings).cli("reload").ok()
    until_ports(host, 1)
    equal(host.stop(), 0, "the exit code")


@test("stops and maintenance mode outlast restarts of agent and container")
def _(binary, home):
    engine = MockEngine(home / "docker.sock")
    for port, name in enumerate(("draining", "serviced", "late", "stays"), 1):
        engine.run(name, port, f"SERVICE_ID={name}")
    engine.run("two", 9, "SERVICE_CHECK_TTL=1h", "SERVICE_CHECK_TCP=true")
    config = {"server": True, "bootstrap": True, "docker": {"register": True}}
    host = Node(binary, config=config, data_dir=home / "data")
    host.environment["DOCKER_HOST"] = f"unix://{home}/docker.sock"
    until_ports(host.start(), 1, 2, 3, 4)
    until_job_error(host, "two: SERVICE_CHECK_TTL overrides SERVICE_CHECK_TCP")
    host.cli("maint", "-enable", "-service=serviced", "-reason=repair").ok()
    engine.emit("kill", "draining", signal="15")
    engine.emit("kill", "serviced", signal="15")
    saved = home / "data" / "docker-containers"
    until("saved", lambda: saved.exists() and b"repair" in saved.read_bytes())
    host.stop()

    engine.history.clear()
    engine.emit("kill", "late", signal="15")
    until_job_error(host.start(), "draining: its services stay deregistered")
    until_ports(host, 4)
    engine.emit("die", "serviced")
    engine.emit("start", "serviced")
    mode = host.until_check("_service_maintenance:serviced", "critical")
    equal(mode["Notes"], "repair", "the reason")
    (instance,) = host.get("/v1/catalog/service/web?filter=ServicePort==2")
    equal(mode["CreateIndex"], instance["CreateIndex"], "the check's index")
    host.cli("maint", "-disable", "-service=serviced").ok()
    until_ports(host, 2, 4)


if __name__ == "__main__":
    main()

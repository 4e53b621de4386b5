"""A mock of the Docker Engine API on a Unix socket."""

import contextlib
import http.server
import json
import queue
import socketserver
import threading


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

    def run(self, name, port, *variables, labels=None):
        binding = {"HostIp": "", "HostPort": str(port)}
        self.containers[name] = {
            "Name": f"/{name}",
            "State": {"Running": True, "Health": {"Status": "healthy"}},
            "Config": {"Env": ["SERVICE_NAME=web", *variables],
                       "Labels": labels or {}},
            "NetworkSettings": {"Ports": {"80/tcp": [binding]}},
        }
        self.emit("start", name)

    def set_health(self, name, status):
        self.containers[name]["State"]["Health"]["Status"] = status
        self.emit(f"health_status: {status}", name)

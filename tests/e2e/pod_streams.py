"""Pods without agents: their catalog records, and delta xDS clients that are
cheap enough to run thousands in one process."""

import contextlib
import select
import socket
import ssl
import struct
import time

from grpc_calls import decode, encode
from node import DEADLINE, check
from xds_stream import (
    DATA,
    END_HEADERS,
    END_STREAM,
    HEADERS,
    LISTENER,
    METHOD,
    SECRET,
    SETTINGS,
    TYPES,
    frame,
    short,
)

CLUSTER = TYPES + "config.cluster.v3.Cluster"
ENDPOINTS = TYPES + "config.endpoint.v3.ClusterLoadAssignment"
INVALID_ARGUMENT, NOT_FOUND, RESOURCE_EXHAUSTED, UNAVAILABLE = 3, 5, 8, 14
WINDOW_UPDATE, INITIAL_WINDOW_SIZE, ACK = 8, 4, 1
WINDOW = 1 << 30
NODE = "n1-virtual"
ROOT = {"X-Consul-Token": "root"}
SERVER = {"connect": {"enabled": True}, "ports": {"grpc": 8502},
          "acl": {"enabled": True, "default_policy": "deny",
                  "tokens": {"initial_management": "root", "agent": "root"}}}


def sidecar(name, service, address, upstreams=(), **proxy):
    return {"Kind": "connect-proxy", "ID": name, "Address": address,
            "Service": f"{service}-sidecar-proxy", "Port": 20000,
            "Meta": {"pod-name": name}, "Proxy": {
                "DestinationServiceName": service, "LocalServicePort": 8080,
                "DestinationServiceID": f"{name}-app", "Upstreams": [
                    {"DestinationName": upstream, "LocalBindPort": 9000 + i}
                    for i, upstream in enumerate(upstreams)], **proxy}}


def register(server, record, node=NODE):
    server.put("/v1/catalog/register", {
        "Node": node, "Address": "127.0.0.9", "Service": record,
        "NodeMeta": {"synthetic-node": "true"},
        "Check": {"CheckID": record["ID"], "Name": "ready",
                  "ServiceID": record["ID"], "Status": "passing"}},
        headers=ROOT)


def token_for(server, service):
    """A token like that of a login."""
    return server.put("/v1/acl/token", {"Local": True, "ServiceIdentities": [
        {"ServiceName": service}]}, headers=ROOT).json()


def gauge(server, name):
    gauges = server.get("/v1/agent/metrics", headers=ROOT)["Gauges"]
    return sum(entry["Value"] for entry in gauges
               if entry["Name"].endswith(name))


class Pod:
    """Subscribes as Envoy does, and acknowledges every response."""

    def __init__(self, name, token, node=NODE):
        self.name, self.token, self.node = name, token, node
        self.socket = self.server = None
        self.reset()

    def reset(self):
        self.status = None  # the gRPC status that has closed the stream
        self.resources = {kind: {} for kind in (CLUSTER, ENDPOINTS, LISTENER,
                                                SECRET)}
        self.error = None
        self.input = self.messages = b""
        headers = {":method": "POST", ":scheme": "http", ":path": METHOD,
                   ":authority": "server", "content-type": "application/grpc",
                   "x-consul-token": self.token}
        self.output = b"".join([
            b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n",
            frame(SETTINGS, 0, 0, struct.pack(">HI", INITIAL_WINDOW_SIZE,
                                              WINDOW)),
            frame(WINDOW_UPDATE, 0, 0, struct.pack(">I", WINDOW)),
            frame(HEADERS, END_HEADERS, 1, b"".join(
                b"\0" + short(name) + short(value)
                for name, value in headers.items()))])
        metadata = {1: {1: "node_name", 2: {3: self.node}}}
        self.request(CLUSTER, {1: {1: self.name, 3: metadata}})
        self.request(SECRET, {3: ["leaf", "roots"]})
        self.request(LISTENER, {})

    def request(self, kind, rest):
        message = encode({2: kind, **rest})
        self.output += frame(DATA, 0, 1,
                             struct.pack(">BI", 0, len(message)) + message)

    def has(self, kind, text):
        return any(text.encode() in resource
                   for resource in self.resources[kind].values())

    def is_configured(self):
        return self.status is None and bool(self.resources[LISTENER])

    def on_response(self, message):
        response = decode(message)
        kind, nonce = response[4][0].decode(), response[5][0]
        known, added = self.resources[kind], []
        for resource in map(decode, response[2]):
            name = resource[3][0]
            if kind == CLUSTER and name not in known:
                added.append(name)
            known[name] = resource[2][0]
        for name in response[6]:
            known.pop(name, None)
        if added:
            self.request(ENDPOINTS, {3: added})
        self.request(kind, {6: nonce})

    def on_bytes(self, data):
        self.input += data
        while len(self.input) >= (
                end := 9 + int.from_bytes(self.input[:3], "big")):
            kind, flags, payload = *self.input[3:5], self.input[9:end]
            self.input = self.input[end:]
            if kind == DATA:
                self.messages += payload
            elif kind == SETTINGS and not flags & ACK:
                self.output += frame(SETTINGS, ACK, 0, b"")
            elif kind == HEADERS and flags & END_STREAM:
                value = payload[2 + (payload[1] & 127):]  # of grpc-status
                self.status = int(value[1:1 + value[0]])
        while len(self.messages) >= (
                end := 5 + int.from_bytes(self.messages[1:5], "big")):
            self.on_response(self.messages[5:end])
            self.messages = self.messages[end:]

    def exchange(self):
        """Also advances the TLS handshake."""
        waits = BlockingIOError, ssl.SSLWantReadError, ssl.SSLWantWriteError
        try:
            with contextlib.suppress(*waits):
                while data := self.socket.recv(1 << 16):
                    self.on_bytes(data)
                raise ConnectionResetError
            with contextlib.suppress(*waits):
                while self.output:
                    self.output = self.output[self.socket.send(self.output):]
        except OSError as error:
            self.error = error
            self.status = self.status or UNAVAILABLE


class Fleet:
    """Runs pods. With `servers`, one whose stream is closed tries the next."""

    def __init__(self, tls=None, servers=()):
        self.tls, self.servers = tls, list(servers)
        self.poll = select.epoll()
        self.pods = {}  # by file descriptor
        self.retries = []

    def connect(self, pod, server, source=None):
        self.disconnect(pod)
        pod.reset()
        pod.server = server
        try:
            pod.socket = server.connect(8503 if self.tls else 8502, source)
        except ConnectionError:
            pod.status = UNAVAILABLE
            return self.on_closed(pod)
        pod.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        pod.socket.setblocking(False)
        if self.tls:
            pod.socket = self.tls.wrap_socket(
                pod.socket, server_hostname="server.dc1.consul",
                do_handshake_on_connect=False)
        self.pods[pod.socket.fileno()] = pod
        self.poll.register(pod.socket, select.EPOLLIN)
        return self.serve(pod)

    def disconnect(self, pod):
        if pod.socket:
            del self.pods[pod.socket.fileno()]
            self.poll.unregister(pod.socket)
            pod.socket.close()
            pod.socket = None

    def serve(self, pod):
        pod.exchange()
        return pod if pod.status is None else self.on_closed(pod)

    def serve_ready(self, seconds):
        for descriptor, _ in self.poll.poll(seconds):
            self.serve(self.pods[descriptor])

    def on_closed(self, pod):
        self.disconnect(pod)
        if self.servers:
            self.retries.append((time.monotonic() + 0.2, pod))
        return pod

    def until(self, what, pods, condition, seconds=DEADLINE):
        """Runs until the condition has held for each of the pods."""
        end = time.monotonic() + seconds
        pending = list(pods)
        while pending:
            if condition(pending[-1]):
                pending.pop()
                continue
            check(time.monotonic() < end, f"not within {seconds:g} s: {what}: "
                  f"{pending[-1].name} has status {pending[-1].status}")
            self.serve_ready(0.05)
            while self.retries and self.retries[0][0] < time.monotonic():
                pod = self.retries.pop(0)[1]
                self.connect(pod, self.servers[
                    self.servers.index(pod.server) - 1])

    def expect(self, kind, text, *pods):
        self.until(text, pods, lambda pod: pod.has(kind, text))

    def expect_status(self, status, *pods):
        self.until(f"status {status}", pods, lambda pod: pod.status == status)

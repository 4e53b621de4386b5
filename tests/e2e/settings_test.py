"""The effects of the settings that Consul added after 1.8."""

import json
import select
import signal
import socket

from node import (Node, check, contains, dns_question, equal, is_closed, main,
                  read_answer, run, test, until)


def server_and_client(binary, home, **client_settings):
    server = Node(binary, "-node=s").start()
    client = Node(binary, "-node=c", f"-retry-join={server.address}",
                  config=client_settings, data_dir=home).start()
    return server, client


@test("request_limits apply to local and forwarded requests, by mode")
def request_limits(binary, home):
    server, client = server_and_client(binary, home)

    def limit(**settings):
        server.define("limits", {"limits": {"request_limits": settings}})
        server.put("/v1/agent/reload")

    limit(mode="permissive", write_rate=0)
    until("the metric", lambda: client.put("/v1/kv/a") and "rate_limit.exceeded"
          in server.http("GET", "/v1/agent/metrics").text)
    limit(mode="enforcing", write_rate=0)
    for node in server, client:
        equal(node.http("PUT", "/v1/kv/a").status, 503)
        node.put("/v1/txn", [{"KV": {"Verb": "get", "Key": "a"}}])
    client.put("/v1/agent/service/register", {"Name": "web"})
    client.until_log("rate limit exceeded")
    limit(mode="enforcing", read_rate=0)
    for node in server, client:
        equal(node.http("GET", "/v1/kv/a").status, 429)
        node.put("/v1/kv/a")
        node.get("/v1/status/leader")
        node.get("/v1/operator/raft/configuration")
    contains(server.cli("doctor").out, "raise limits.request_limits")
    for typo in {"mode": "enforce"}, {"read_rate": "1"}, {"readrate": 1}:
        server.define("limits", {"limits": {"request_limits": typo}})
        contains(server.cli("reload").err,
                 f"limits.request_limits.{next(iter(typo))}")
        equal(server.http("GET", "/v1/kv/a").status, 429, "the former limit")
    limit(mode="enforcing", read_rate=1)
    for status in 200, 429, 200:
        until(f"status {status}", lambda wanted=status:
              server.http("GET", "/v1/kv/a").status == wanted)
    limit(read_rate=0)
    server.check_alive()


@test("rpc_client_timeout ends requests to a paused server")
def rpc_timeout(binary, home):
    server, client = server_and_client(binary, home)
    client.define("z", {"limits": {"rpc_client_timeout": "100ms"}})
    client.put("/v1/agent/reload")
    client.get("/v1/catalog/nodes?index=99999&wait=400ms")
    client.get("/v1/changes?%69ndex=99999&wait=400ms")
    since = server.http("GET", "/v1/changes").index
    changes = f"/v1/changes?prefix=k&since={since}"
    client.get(f"{changes}&wait=400ms")
    with client.connect() as stream:
        stream.sendall(f"GET {changes} HTTP/1.1\r\nHost: a\r\n"
                       "Accept: text/event-stream\r\n\r\n".encode())
        client.get(f"{changes}&wait=400ms")
        server.put("/v1/kv/k")
        lines = stream.makefile()
        contains(next(line for line in lines if line.startswith("data:")),
                 '"k"')
    server.send(signal.SIGSTOP)
    until("a timeout", lambda: "rpc_client_timeout; the write may or may not"
          in client.http("PUT", "/v1/kv/a").text)
    for not_blocking in "a?index=0&wait=1m", "a?index=&stale", "index=1":
        contains(client.http("GET", f"/v1/kv/{not_blocking}").text,
                 "rpc_client_timeout", not_blocking)


@test("a client advertises its locality, addresses and reconnect timeout")
def advertised(binary, home):
    server, client = server_and_client(
        binary, home, locality={"region": "eu", "zone": "a"},
        tagged_addresses={"vpn": "127.0.0.7"}, advertise_reconnect_timeout="1s")

    def record():
        return (server.get("/v1/catalog/node/c") or {}).get("Node", {})

    equal(until("the locality", lambda: record().get("Locality")),
          {"Region": "eu", "Zone": "a"})
    equal(record()["TaggedAddresses"]["vpn"], "127.0.0.7")
    client.kill()
    until("the client is reaped", lambda: not record(), 90)


@test("server_rejoin_age_max keeps a server with old data from starting")
def rejoin_age(binary, home):
    node = Node(binary, "-server", "-bootstrap", data_dir=home,
                config={"server_rejoin_age_max": "6h"}).start()
    node.restart().kill()
    path = home / "server_metadata.json"
    old = json.loads(path.read_text())["last_seen_unix"] - 7 * 3600
    for text, error in (("[]", "not an integer"), ("[", "line 1, column 2"),
                        (f'{{"last_seen_unix": {old}}}', "refusing to rejoin")):
        path.write_text(text)
        equal(node.launch().wait(), 1)
        contains(node.log(), error)
    node.define("settings", {})
    node.start()
    check(not path.exists(), "the outdated file remains")


@test("HTTP timeouts close slow and idle connections, but no blocking query")
def http_timeouts(binary):
    node = Node(binary, config={"http_config": {
        "read_header_timeout": "1s", "read_timeout": "2s",
        "write_timeout": "1s", "idle_timeout": "1s"}}).start()

    def send(text):
        connection = node.connect()
        request = text.replace("|", " HTTP/1.1\r\nHost: a\r\n")
        connection.sendall(request.encode())
        return connection

    with send("GET /v1/kv/a?index=99999&wait=3s|\r\n") as query:
        for connection in [send(text) for text in (
                "", "GET /|", "PUT /v1/kv/a|Content-Length: 2\r\n\r\n1",
                "GET /v1/kv/a|\r\n")]:
            with connection:
                check(is_closed(connection), "a connection stays open")
        equal(read_answer(query)[0], 404)


@test("max_header_bytes and the validation of keys reject requests")
def request_checks(binary):
    node = Node(binary, config={"http_config": {"max_header_bytes": 1000},
                                "disable_kv_key_validation": False}).start()
    equal(node.http("GET", "/v1/kv/a", headers={"A": "a" * 6000}).status, 431)
    contains(node.http("PUT", "/v1/kv/a%20").text, "invalid key name")
    node.put("/v1/kv/a%20b..c")
    Node(binary).start().put("/v1/kv/a%20")


@test("the random recursor strategy also starts with the second recursor")
def recursor_strategy(binary):
    with (socket.socket(type=socket.SOCK_DGRAM) as first,
          socket.socket(type=socket.SOCK_DGRAM) as second):
        for recursor in first, second:
            recursor.bind(("127.0.0.1", 0))
        node = Node(binary, config={
            "recursors": [f"127.0.0.1:{recursor.getsockname()[1]}"
                          for recursor in (first, second)],
            "dns_config": {"recursor_strategy": "random",
                           "recursor_timeout": "1h"}}).start()
        until("a query at the second recursor", lambda: first.sendto(
            dns_question("a.example"), (node.address, 8600))
            and select.select([second], [], [], 0)[0])


@test("tuning keys and values that used to be ignored cause warnings")
def warnings(binary, home):
    settings = {
        "raft_boltdb": {"NoFreelistSync": True}, "raft_prevote_disabled": True,
        "performance": {"grpc_keepalive_timeout": "20s"},
        "dns_config": {"prefer_namespace": True},
        "service": {"name": "a", "port": 1, "connect": {"sidecar_service": {
            "proxy": {"expose": {"port": 1}}}}},
        "tagged_addresses": {"lan": "127.0.0.9"},
        "server_rejoin_age_max": "1s"}
    (home / "a.json").write_text(json.dumps(settings))
    output = run(binary, "validate", str(home / "a.json"), "-dev").ok()
    for key in [*settings, "prefer_namespace"]:
        contains(output.out + output.err, key)


if __name__ == "__main__":
    main()

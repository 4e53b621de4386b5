#!/usr/bin/env python3
"""Join tokens, certificate renewal and recovery in a cluster that
`praetor cluster` has set up."""

import json
import shutil
import ssl
import time

from enrolled import API, Host
from node import check, contains, equal, main, run, test, until


def rejection(binary, token, name="other"):
    host = Host(binary, name, token=token).launch()
    equal(host.wait(), 1, "exit code")
    return host.log()


@test("a join is audited, and each rejection names its cause")
def rejections(binary, home):
    audit = home / "audit.json"
    server = Host(binary, "server", audit={"enabled": True, "sink": {"file": {
        "type": "file", "format": "json", "path": str(audit),
        "rotate_bytes": 1 << 20, "delivery_guarantee": "enforced"}}}).start()
    equal(server.http("PUT", "/v1/acl/bootstrap").status, 403)
    once = server.new_token(Uses=1)["Token"]
    client = Host(binary, "Web.example", token=once).start()
    revoked = server.new_token()
    server.admin("DELETE", f"{API}/token/{revoked['ID']}", via=client).ok()
    foreign = Host(binary, "foreign").start().new_token(
        Addresses=[server.address])
    for token, cause in ((once, "used up"), (once[:-20], "truncated"),
                         (revoked["Token"], "revoked"),
                         (server.new_token(TTL="1ms")["Token"], "expired"),
                         (foreign["Token"], "different cluster")):
        contains(rejection(binary, token), cause)
    for name in "server", "web.example":
        contains(rejection(binary, server.new_token("server")["Token"], name),
                 "in use by a live node")
    check(foreign["ID"] not in server.log(), "the foreign secret was sent")

    events = [json.loads(line)["payload"] for path in home.glob("audit*")
              for line in path.read_text().splitlines() if "Join" in line]
    contains(events[1]["request"]["remote_addr"], client.address)
    equal([event["response"]["status"] for event in events[1::2]],
          ["200"] + ["403"] * 5)
    shown = server.log() + client.log() + str(events) + "".join(
        server.admin("GET", path).ok().text
        for path in (API, f"{API}/tokens", "/v1/agent/self", "/v1/changes"))
    tokens = server.admin("GET", "/v1/acl/tokens").json()
    for secret in [once.split("_")[3], "PRIVATE KEY"] + [
            token["SecretID"] for token in tokens if "-" in token["SecretID"]]:
        check(secret not in shown, "a secret is shown")

    # As if the response had been lost.
    client.kill()
    (client.data_dir / "cluster" / "identity").unlink()
    shutil.rmtree(client.data_dir / "serf", ignore_errors=True)
    server.until_writable(client.start())


@test("a host finds the servers by retry_join, and gets minimal tokens")
def least_privilege(binary):
    server = Host(binary, "server").start()
    backup = server.admin("GET", "/v1/snapshot").ok().body
    stale = server.new_token(Addresses=[f"{server.address}:1"])["Token"]
    client = Host(binary, "web", f"-retry-join={server.address}:8301",
                  "-node-meta=synced:yes", token=stale).start()
    until("anti-entropy", lambda: "synced" in server.admin(
        "GET", "/v1/catalog/node/web").text)
    server.admin("PUT", "/v1/snapshot/part?only=acl", backup).ok()
    equal(client.dns("web.node.consul").data("A"), [client.address])
    equal(client.get("/v1/catalog/nodes"), [])
    tokens = [token for token in server.admin("GET", "/v1/acl/tokens").json()
              if token["Description"].endswith("host web")]
    equal(len(tokens), 2, "tokens of a client")
    for token in tokens:
        for path in "/v1/kv/a", "/v1/catalog/register":
            equal(client.http("PUT", path, {"Node": "server", "Address": "::1"},
                              {"X-Consul-Token": token["SecretID"]}).status,
                  403, path)
        contains(server.admin("DELETE", "/v1/acl/token/" + token["AccessorID"])
                 .text, "cluster revoke web")
    server.admin("PUT", "/v1/agent/reload", via=client).ok()
    server.admin("PUT", "/v1/agent/reload").ok()
    check("restart" not in server.log() + client.log(), "a reload warns")


@test("certificates renew, and the cluster starts after they have expired")
def renewal(binary):
    https = {"https": 8501}
    first = Host(binary, "server1", "-certificate-ttl=4s", ports=https).start()
    hosts = [first, first.add("server2", "server"),
             first.add("web", ports=https)]
    first.until_voters(2)
    context = ssl.create_default_context(
        cadata=first.admin("GET", API).json()["CAs"][0]["Certificate"])

    def expiry(host):
        with context.wrap_socket(host.connect(8501),
                                 server_hostname=host.address) as stream:
            return ssl.cert_time_to_seconds(stream.getpeercert()["notAfter"])

    before = max(map(expiry, hosts[::2]))
    until("renewals", lambda: min(map(expiry, hosts[::2])) > before, every=0.3)
    for host in hosts:
        host.kill()
    expired = time.time() + 5
    until("the certificates expire", lambda: time.time() > expired)
    for host in hosts:
        host.launch()
    for host in hosts:
        until("a leader", host.is_ready)
        first.until_writable(host)


@test("existing clients trust new servers that have restored a backup")
def restore(binary):
    lost = Host(binary, "server").start()
    client = lost.add("web")
    second = lost.add("server2", "server")
    lost.until_voters(2)
    lost.admin("PUT", "/v1/kv/saved", "yes").ok()
    backup = lost.admin("GET", "/v1/snapshot").ok().body
    second.kill()
    until("the client notices the loss", lambda: "EventMemberFailed: server2"
          in client.log())
    lost.kill()
    server = Host(binary, "server")
    server.address = lost.address
    token = server.start().new_token("server")["Token"]
    server.admin("PUT", "/v1/snapshot", backup).ok()
    second.token = token
    shutil.rmtree(second.data_dir)
    server.until_writable(second.start())
    server.until_writable(client)
    equal(server.admin("GET", "/v1/kv/saved?raw", via=client).text, "yes")
    until("three healthy nodes", lambda: len(server.admin(
        "GET", "/v1/health/state/passing").json()) == 3)
    until("the client is a member", lambda: client.address in server.admin(
        "GET", "/v1/agent/members").text)


@test("after `recover`, a server with an empty disk joins under its old name")
def recovery(binary):
    server = Host(binary, "server1").start()
    lost = server.add("server2", "server")
    client = server.add("web")
    server.until_voters(2)
    lost.kill()
    server.kill()
    run(binary, "recover", "-yes", str(server.data_dir)).ok()
    server.start().until_writable(client)
    # The client's gossip may still tell the server that the lost one is alive.
    until("the lost server has failed", lambda: {"server1", "web"} == {
        member["Name"]
        for member in server.admin("GET", "/v1/agent/members").json()
        if member["Status"] == 1}, 90)
    shutil.rmtree(lost.data_dir)
    lost.start()
    server.until_voters(2)


if __name__ == "__main__":
    main()

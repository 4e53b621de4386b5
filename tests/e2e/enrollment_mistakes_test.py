#!/usr/bin/env python3
"""Operators' mistakes on enrolled hosts fail safely."""

from enrolled import API, Host
from example_shell import unshare_command
from node import Node, check, contains, equal, main, run, test, until


def admin(server, *words):
    return run(server.binary, *words, PRAETOR_DATA_DIR=str(server.data_dir))


@test("neither a reload nor a start continues without the identity")
def lost_identity(binary):
    server = Host(binary, "server").start()
    client = server.add("web")
    server.until_voters(1)
    identity = client.data_dir / "cluster/identity"
    identity.unlink()
    identity.mkdir()  # unreadable even for root
    contains(server.admin("PUT", "/v1/agent/reload", via=client).text,
             "readable cluster/identity")
    server.until_writable(client)
    client.kill()
    started = run(*Node.command(client))
    equal(started.code, 1)
    contains(started.out + started.err, "identity")


@test("the default admin socket serves only its network namespace")
def default_socket(binary):
    unshare = [word for word in unshare_command()
               if word in ("unshare", "--map-root-user")]
    server = Host(binary, "server").start()
    server.new_token()
    script = ('mount -t tmpfs tmpfs /var/lib && ln -s "$1" /var/lib/praetor '
              '&& "$0" kv put a b')
    command = ["--mount", "sh", "-c", script, binary, str(server.data_dir)]
    equal(run(*unshare, "--net", *command).code, 1)
    equal(server.admin("GET", "/v1/kv/a").status, 404)
    # The address keeps a failure from reaching another agent.
    run(*unshare, *command, PRAETOR_HTTP_ADDR=f"{server.address}:8500").ok()


@test("a new leader does not revoke the server that its quorum needs")
def revocation_after_election(binary):
    pilot = {"cleanup_dead_servers": False, "server_stabilization_time": "1ms"}
    first = Host(binary, "s1", autopilot=pilot).start()
    others = {name: first.add(name, "server") for name in ("s2", "s3")}
    first.until_voters(3)
    first.kill()
    leader = others.pop(until("a new leader", lambda: next(
        (name for name, host in others.items()
         if f"{host.address}:" in host.http("GET", "/v1/status/leader").text),
        None), 40))
    follower, = others
    contains(leader.admin("DELETE", f"{API}/host/{follower}").text, "no quorum")


@test("a federated cluster is not adopted, and a restore leaves it its keyring")
def configured_by_hand(binary, home):
    enrolled = Host(binary, "server").start()
    enrolled.new_token()
    old, new = (run(binary, "keygen").out.strip() for _ in range(2))
    first, second = (
        Node(binary, "-server", "-bootstrap", f"-datacenter={name}",
             f"-encrypt={old}", data_dir=home / name).start()
        for name in ("dc1", "dc2"))
    first.cli("join", "-wan", second.address).ok()
    until("federation", lambda: "dc2" in first.get("/v1/catalog/datacenters"))
    run("env", "-C", home, binary, "tls", "ca", "create").ok()
    contains(first.cli("cluster", "adopt", f"-ca={home}/consul-agent-ca.pem",
                       f"-key={home}/consul-agent-ca-key.pem").err, "federated")
    first.http("PUT", "/v1/snapshot",
               enrolled.admin("GET", "/v1/snapshot").ok().body).ok()
    first.cli("keyring", f"-install={new}").ok()


@test("a host's default token restricts DNS")
def restricted_dns(binary):
    server = Host(binary, "server").start()
    persisted = server.add("a", acl={"enable_token_persistence": True})
    until("an answer", lambda: persisted.dns("server.node.consul").data("A"))
    secret = server.admin("PUT", "/v1/acl/token", {}).json()["SecretID"]
    server.admin("PUT", "/v1/agent/token/default", {"Token": secret},
                 persisted).ok()
    configured = server.add("b", acl={"tokens": {"default": secret}})
    for host in (persisted.restart(), configured):
        server.until_writable(host)
        equal(host.dns("server.node.consul").data("A"), [])


@test("join can be repeated with an expired token, but not after a revocation")
def repeated_join(binary):
    server = Host(binary, "server").start()
    client = Host(binary, "web", token=server.new_token(TTL="8s")["Token"])
    client.start()
    until("the expiry", lambda: "expired" in server.admin(
        "GET", f"{API}/tokens").text)
    server.until_writable(client.restart())
    admin(server, "cluster", "revoke", "web").ok()
    client.kill()
    client.token = server.new_token()["Token"]
    joined = run(*client.command())
    equal(joined.code, 1)
    contains(joined.err, "empty its data directory")


@test("a wrong address gets a plain error, and does not use the token")
def wrong_address(binary):
    server = Host(binary, "server").start()
    mistyped = Host(binary, "web", "-bind=192.0.2.1",
                    token=server.new_token()["Token"])
    contains(run(*mistyped.command()).err, "-bind")
    equal(server.admin("GET", f"{API}/tokens").json()[0]["Uses"], 0)
    token = server.new_token(Addresses=[f"{server.address}:1"])["Token"]
    error = run(*Host(binary, "web", "-timeout=1ms", token=token).command()).err
    check("no connection" in error and "system_error" not in error, error)


if __name__ == "__main__":
    main()

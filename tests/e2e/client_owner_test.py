#!/usr/bin/env python3
"""What the owner of an enrolled client agent can do without an ACL token."""

from enrolled import Host
from node import check, contains, equal, main, test, until


def pair(binary):
    server = Host(binary, "s1").start()
    client = server.add("web1")
    server.until_writable(client)
    return server, client


@test("the owner administers a client agent, also without servers")
def commands(binary):
    server, client = pair(binary)
    token = server.admin("PUT", "/v1/acl/token", {
        "ServiceIdentities": [{"ServiceName": "web"}]}).ok().json()["SecretID"]
    client.define("web", {"service": {"name": "web", "token": token}})
    client.as_owner("reload").ok()

    def until_passing(count):
        until(f"{count} instances", lambda: count == len(
            server.admin("GET", "/v1/health/service/web?passing").json()))

    until_passing(1)
    for scope in ([], ["-service=web"]):
        client.as_owner("maint", "-enable", "-reason=kernel", *scope).ok()
        contains(client.as_owner("maint").out, "kernel")
        until_passing(0)
        client.as_owner("maint", "-disable", *scope).ok()
        until_passing(1)
    equal([change["By"]["AccessorID"] for change in
           server.admin("GET", "/v1/changes?kind=check").ok().json()
           if "_maintenance" in change["Name"]], ["host-owner"] * 4)
    contains(server.as_owner("changes").ok().out, "the host's owner")
    contains(client.as_owner("members").ok().out, "s1")
    findings = client.as_owner("doctor").out
    contains(findings, "Run doctor on a server")
    check("403" not in findings and "backups" not in findings, findings)
    server.kill()
    contains(client.as_owner("doctor").out, "cannot reach the servers")
    for command in ("info", "reload", "leave"):
        client.as_owner(command).ok()
    equal(client.wait(), 0)


@test("the owner's token has no permissions beyond its agent")
def confinement(binary):
    server, client = pair(binary)
    file = client.data_dir / "cluster/owner-token"
    equal(file.stat().st_mode & 0o777, 0o600)
    secret = file.read_text()
    with client.connect() as monitor:
        monitor.sendall(f"GET /v1/agent/monitor?token={secret} HTTP/1.1\r\n"
                        "Host: localhost\r\n\r\n".encode())
        contains(monitor.recv(100).decode(), " 200 ")
    for agent, method, path in (
            (server, "PUT", "agent/reload"), (client, "GET", "kv/probe"),
            (client, "PUT", "agent/force-leave/s1"),
            (client, "PUT", "agent/service/register"),
            (client, "GET", "agent/connect/ca/leaf/web"),
            (client, "GET", "operator/keyring"), (client, "GET", "snapshot")):
        response = agent.http(method, f"/v1/{path}", {"Name": "web"},
                              {"X-Consul-Token": secret})
        check(response.status == 403 or "denied" in response.text, path)
    contains(client.cli("kv", "get", f"-data-dir={client.data_dir}", "a").err,
             "can run only")
    # Other commands still use the agent's default token.
    contains(client.as_owner("kv", "get", "a").err, "anonymous")


if __name__ == "__main__":
    main()

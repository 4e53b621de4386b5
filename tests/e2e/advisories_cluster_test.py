#!/usr/bin/env python3
"""Consul's security advisories about several agents: TLS between nodes, and
ACL tokens in a second datacenter. See docs/reference/advisories.md."""

from advisories import ROOT, Client, acl_settings, grant, start_with_acls
from cluster import certificates, is_member
from node import Node, equal, main, test, until

SERVER = ("-server", "-bootstrap")


def start_primary(binary, home):
    return start_with_acls(binary, *SERVER, "-node=dc1", data_dir=home / "dc1",
                           primary_datacenter="dc1")


def start_secondary(primary, home, name, replicates, token=ROOT):
    acl = {**acl_settings(replication=token),
           "enable_token_replication": replicates}
    del acl["tokens"]["master"]
    return Node(primary.binary, *SERVER, f"-node={name}", f"-datacenter={name}",
                f"-retry-join-wan={primary.address}", data_dir=home / name,
                config={"primary_datacenter": "dc1", "acl": acl}).start()


def can_write(client, path):
    return client.http("PUT", path, "1").status == 200


@test("CVE-2019-8336: replication never stores <hidden> as a token's secret")
def hidden_secret(binary, home):
    root = start_primary(binary, home)
    reader = root.with_rules('acl = "read"')
    secondary = start_secondary(root.node, home, "dc2", True, reader.token)
    secondary.until_log("cannot read token secrets")
    for node in (root.node, secondary):
        hidden = Client(node, "<hidden>")
        hidden.check_denied("GET", "/v1/acl/token/self")
        hidden.check_denied("PUT", "/v1/kv/a", "1")


@test("CVE-2019-9764: verify_server_hostname rejects a server that has a "
      "client's certificate")
def server_hostname(binary, home):
    files = certificates(binary, home / "tls")["client"]
    del files["verify_server_hostname"]
    impostor = Node(binary, *SERVER, "-node=s", config=files,
                    data_dir=home / "s").start()
    impostor.put("/v1/kv/a", "1")

    def launch_client(name, settings):
        return Node(binary, f"-node={name}", f"-retry-join={impostor.address}",
                    config={**files, **settings, "performance": {
                        "rpc_hold_timeout": "300ms"}},
                    data_dir=home / name).launch()

    verify = {"verify_server_hostname": True}
    for name, settings in (("flat", verify),
                           ("defaults", {"tls": {"defaults": verify}}),
                           ("rpc", {"tls": {"internal_rpc": verify}})):
        client = launch_client(name, settings)
        until(f"{name} has joined", lambda node=client: is_member(node))
        equal(client.http("GET", "/v1/kv/a").status, 500, name)
        client.until_log("verify_server_hostname")
    trusting = launch_client("trusting", {})
    until("a client without the setting is served", trusting.is_ready)


@test("CVE-2020-12797: changed rules of a legacy token reach a secondary "
      "datacenter")
def legacy_token(binary, home):
    root = start_primary(binary, home)
    token = {"Type": "client", "Rules": grant("key", "old")}
    secret = root.put("/v1/acl/create", token).json()["ID"]
    legacy = Client(start_secondary(root.node, home, "dc2", True), secret)
    until("the token is replicated", lambda: legacy.node.get(
        "/v1/acl/replication")["ReplicatedTokenIndex"] > 0)
    until("the first rules apply", lambda: can_write(legacy, "/v1/kv/old"))
    root.put("/v1/acl/update",
             {**token, "ID": secret, "Rules": grant("key", "new")})
    until("the new rules apply", lambda: can_write(legacy, "/v1/kv/new"))
    legacy.check_denied("PUT", "/v1/kv/old", "1")


@test("CVE-2020-13170: a local token is valid only in its own datacenter")
def local_token(binary, home):
    root = start_primary(binary, home)
    local = root.with_rules(grant("key_prefix", ""), Local=True)
    everywhere = root.with_rules(grant("key_prefix", ""))
    local.put("/v1/kv/a", "1")
    for name, replicates in (("dc2", False), ("dc3", True)):
        secondary = start_secondary(root.node, home, name, replicates)
        path = f"/v1/kv/a?dc={name}"
        until(f"a global token is valid in {name}",
              lambda path=path: can_write(everywhere, path))
        for client in (local, local.at(secondary)):
            client.check_denied("PUT", path, "2")
            client.check_denied("GET", path)


if __name__ == "__main__":
    main()

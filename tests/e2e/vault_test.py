#!/usr/bin/env python3
"""A real Vault as the mesh CA, and with praetor as its storage."""

import gzip
import itertools
import signal

from cluster import Cluster, certificates
from guarded_mesh import ManagedNode
from integration_page import DEFAULT_DENY, IntegrationPage
from migrating import Migration
from node import Node, check, contains, equal, main, run, test, until
from peered import Side, peer
from vault_server import SLOW, Vault, vault_program

CONFIGURATION = "/v1/connect/ca/configuration"


def active_root(node):
    def read():
        roots = node.get("/v1/connect/ca/roots")["Roots"] or []
        return [root["RootCert"].strip() for root in roots if root["Active"]]
    return until("a root certificate", read, SLOW)[0]


def leaf(node, service):
    path = f"/v1/agent/connect/ca/leaf/{service}"
    until(f"a certificate for {service}",
          lambda: node.http("GET", path).status == 200, SLOW)
    return node.get(path)["CertPEM"]


def verify(home, chain, root):
    (home / "chain.pem").write_text(chain)
    (home / "root.pem").write_text(root)
    run("openssl", "verify", "-CAfile", home / "root.pem", "-untrusted",
        home / "chain.pem", home / "chain.pem").ok()


def configure(node, provider, config, **more):
    return node.http("PUT", CONFIGURATION,
                     {"Provider": provider, "Config": config, **more})


@test("Vault signs for services and auto_encrypt clients on every server, and "
      "no CA key is in a snapshot", extended=True)
def cluster_ca(binary, home):
    with Vault(home, tls=True) as vault:
        tls = certificates(binary, home / "tls")["server"]
        cluster = Cluster(binary, home, config={
            **tls, "auto_encrypt": {"allow_tls": True},
            **vault.connect(ca_file=str(vault.ca_file),
                            tls_server_name="localhost")})
        leader = cluster.leader()
        root = active_root(leader)
        equal(root, vault.certificate("root"))
        client = Node(binary, "-node=c", f"-retry-join={leader.address}",
                      config={"ca_file": tls["ca_file"],
                              "verify_outgoing": True,
                              "connect": {"enabled": True},
                              "auto_encrypt": {"tls": True}},
                      data_dir=home / "c").start()
        for node in (*cluster.nodes, client):
            chain = leaf(node, "web,db")
            verify(home, chain, root)
            contains(chain, vault.certificate("leaves"))
        contains(run("openssl", "x509", "-text", stdin=chain).out,
                 ".consul/ns/default/dc/dc1/svc/web,db\n")
        snapshot = gzip.decompress(leader.http("GET", "/v1/snapshot").ok().body)
        check(b"CERTIFICATE" in snapshot and b"PRIVATE KEY" not in snapshot,
              "the snapshot has a key")
        contains(configure(leader, "vault", vault.ca_config()).text, "x509")
        leader.restart()
        verify(home, leaf(leader, "api"), root)


@test("each rotation between providers is cross-signed by the old root",
      extended=True)
def rotation(binary, home):
    with Vault(home) as vault:
        node = Node(binary).start()
        for provider, config in (
                ("vault", vault.ca_config()),
                ("vault", vault.ca_config(root_pki_path="second/",
                                          private_key_type="rsa",
                                          private_key_bits=2048)),
                ("consul", {}), ("vault", vault.ca_config())):
            old_root = active_root(node)
            configure(node, provider, config).ok()
            new_root = active_root(node)
            check(new_root != old_root, "the root is unchanged")
            chain = leaf(node, "web")
            verify(home, chain, old_root)
            verify(home, chain, new_root)
            configure(node, provider, config).ok()
            equal(leaf(node, "web"), chain)
        for change, error in (
                ({"token": "wrong"}, "permission denied"),
                ({"intermediate_pki_path": "second"}, "holds a root CA"),
                ({"private_key_bits": 384}, "without changing RootPKIPath")):
            contains(configure(node, "vault", vault.ca_config(**change)).text,
                     error)
    equal(leaf(node, "web"), chain, "the certificate while Vault is down")
    contains(configure(node, "consul", {}).text, "ForceWithoutCrossSigning")
    configure(node, "consul", {}, ForceWithoutCrossSigning=True).ok()
    verify(home, leaf(node, "web"), active_root(node))


@test("a server reaches Vault with the settings in its environment",
      extended=True)
def from_environment(binary, home):
    with Vault(home, tls=True) as vault:
        node = Node(binary, config=vault.connect(address="", token=""))
        node.environment = {
            "VAULT_ADDR": vault.url, "VAULT_TOKEN": "root",
            "VAULT_CACERT_BYTES": vault.ca_file.read_text(),
            "VAULT_TLS_SERVER_NAME": "localhost"}
        verify(home, leaf(node.start(), "web"), vault.certificate("root"))


@test("the leader waits for Vault, and renews the token and the intermediate",
      extended=True)
def renewal(binary, home):
    with Vault(home) as vault:
        vault.create_root()
        vault.shorten_intermediates("50s")
        node = Node(binary, config=vault.connect(token="mesh")).start()
        node.until_log("failed to initialize the CA")
        vault.call("auth/token/create", id="mesh", policies=["mesh"],
                   period="30s")
        root = active_root(node)
        first = vault.certificate("leaves")

        def expiry():
            token = vault.call("auth/token/lookup", token="mesh")
            return token["data"]["expire_time"]

        first_expiry = expiry()
        until("a renewed token", lambda: expiry() != first_expiry, SLOW, 0.5)
        until("a new intermediate",
              lambda: vault.certificate("leaves") != first, SLOW)
        verify(home, leaf(node, "web"), root)
        until("the old key is deleted", lambda: len(
            vault.call("leaves/keys", "LIST")["data"]["keys"]) == 1)


@test("a server logs in again when its token is revoked, and stays responsive "
      "while Vault hangs", extended=True)
def login(binary, home):
    with Vault(home) as vault:
        vault.create_root()
        vault.call("sys/auth/apps", type="approle")
        vault.call("auth/apps/role/mesh", role_id="id", token_policies="mesh")
        vault.call("auth/apps/role/mesh/custom-secret-id", secret_id="secret")
        (home / "secret").write_text("secret\n")
        node = Node(binary, config={
            "performance": {"rpc_hold_timeout": "500ms"},
            **vault.connect(token="", auth_method={
                "type": "approle", "mount_path": "apps", "params": {
                    "role_id": "id",
                    "secret_id_file_path": str(home / "secret")}})}).start()
        leaf(node, "web")
        vault.call("sys/leases/revoke-prefix/auth/apps", sync=True)
        verify(home, leaf(node, "db"), vault.certificate("root"))
        vault.process.send_signal(signal.SIGSTOP)
        contains(node.http("GET", "/v1/agent/connect/ca/leaf/api").text,
                 "Vault has not signed")
        leaf(node, "web")
        node.check_alive()
        check(node.stop() >= 0, "the agent crashed while stopping")


@test("a secondary datacenter keeps its intermediate in Vault or in Raft",
      extended=True)
def secondary(binary, home):
    with Vault(home) as vault:
        east = Node(binary, config=vault.connect()).start()
        root = active_root(east)
        west = Node(binary, config={
            "datacenter": "dc2", "primary_datacenter": "dc1",
            "retry_join_wan": [east.address],
            **vault.connect(root_pki_path="", intermediate_pki_path="west"),
        }).start()
        verify(home, leaf(west, "web"), root)
        contains(leaf(west, "web"), vault.certificate("west"))
        configure(west, "consul", {}).ok()
        verify(home, leaf(west, "db"), root)
        check(vault.certificate("west") not in leaf(west, "db"), "Vault signed")


@test("Consul's role, issuer and mount survive every kind of migration")
def shared_with_consul(binary, home):
    with Vault(home) as vault:
        sides = Migration(binary, home, acls=False,
                          config={"connect": {"enabled": True}})
        consul, server = sides.consul, sides.leader()
        active_root(consul)
        configure(consul, "vault", {
            "Address": vault.url, "Token": "root", "RootPKIPath": "root",
            "IntermediatePKIPath": "leaves"}).ok()
        root = vault.certificate("root")
        before = vault.shared_parts("leaves/roles/leaf-cert")
        sides.start()
        until("Consul's root", lambda: active_root(server) == root)
        verify(home, leaf(server, "coexisting"), root)
        verify(home, leaf(consul, "coexisting"), root)
        sides.migrate("cutover").ok()
        sides.migrate("finish").ok()
        restored = Node(binary).start()
        restored.put("/v1/snapshot", consul.http("GET", "/v1/snapshot").body)
        consul.kill()
        run(binary, "migrate", consul.data_dir, home / "converted").ok()
        converted = Node(binary, "-server", "-bootstrap", "-node=consul0",
                         config=vault.connect(),
                         data_dir=home / "converted").start()
        for node in server, restored, converted:
            verify(home, leaf(node, "web"), root)
            until("a rotation", lambda node=node: configure(
                node, "vault", vault.ca_config(root_pki_path="second")
            ).status == 200)
            verify(home, leaf(node, "db"), vault.certificate("second"))
        equal(vault.shared_parts("leaves/roles/leaf-cert"), before)


@test("a restored cluster renews its intermediate beside the original one")
def restored_copy(binary, home):
    with Vault(home) as vault:
        vault.create_root()
        vault.call("auth/token/create", id="mesh", policies=["mesh"])
        # Vault backdates by 30 s, so the copy renews after 18 s.
        vault.shorten_intermediates("34s")
        original = Node(binary, config=vault.connect(token="mesh")).start()
        root = active_root(original)
        snapshot = original.http("GET", "/v1/snapshot").ok().body
        original.kill()
        vault.shorten_intermediates("1000h")
        vault.call("leaves/config/issuers", default_follows_latest_issuer=True,
                   default=vault.shared_parts()[0]["default"])
        before = vault.shared_parts()
        copy = Node(binary).start()
        copy.put("/v1/snapshot", snapshot)
        names = itertools.count()
        until("another issuer signs", lambda: before[1]["certificate"].strip()
              not in leaf(copy, f"s{next(names)}"), SLOW, 0.5)
        verify(home, leaf(copy, "web"), root)
        equal(vault.shared_parts(), before)


@test("servers of two releases sign with one engine")
def mixed_releases(binary, home, released):
    with Vault(home) as vault:
        cluster = Cluster(released, home, config={"connect": {"enabled": True}})
        new = cluster.others(cluster.leader())[0]
        new.binary = binary
        active_root(new.restart())
        until("three members", lambda: len(new.get("/v1/agent/members")) == 3)
        for path in "root", "second":
            configure(new, "vault", vault.ca_config(root_pki_path=path)).ok()
            root = vault.certificate(path)
            for node in cluster.nodes:
                until("the new root",
                      lambda node=node, root=root: active_root(node) == root)
                verify(home, leaf(node, path), root)


@test("Vault stores its data, takes its lock and registers its service",
      extended=True)
def storage(binary, home):
    vault_program()
    node = ManagedNode(binary, config=DEFAULT_DENY).start()
    config = IntegrationPage("vault-storage.md", node).file("vault.hcl")
    keys = None
    for is_restart in (False, True):
        with Vault(home, config) as vault:
            keys = keys or vault.call("sys/init", secret_shares=1,
                                      secret_threshold=1)
            vault.token = keys["root_token"]
            vault.call("sys/unseal", key=keys["keys"][0])
            until("the active Vault in DNS", lambda: node.dns(
                "active.vault.service.consul").data("A") == [vault.address]
                and vault.answers("sys/mounts"), SLOW)
            if not is_restart:
                vault.call("cubbyhole/a", value="1")
            equal(vault.call("cubbyhole/a")["data"], {"value": "1"})
            vault.process.terminate()
            vault.process.wait(SLOW)


@test("Vault signs the certificate with which a server accepts peers")
def peering_certificate(binary, home):
    with Vault(home) as vault:
        peer(Side(binary, home, "east", config=vault.connect()),
             Side(binary, home, "west"))


if __name__ == "__main__":
    main()

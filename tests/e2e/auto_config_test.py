#!/usr/bin/env python3
"""Client agents get their settings and certificate for an intro token."""

import contextlib
import functools
import http.server
import json
import ssl
import threading

from cluster import Cluster, certificates
from jwt_issuer import AS_ROOT, ROOT, Issuer
from node import Node, check, contains, equal, main, run, test, until

ACL = {"enabled": True, "default_policy": "deny",
       "tokens": {"initial_management": ROOT, "agent": ROOT}}
SETTINGS_FILE = "auto-config-settings.json"
CERTIFICATE_FILE = "auto-config-certificate.json"


class Site:
    """A CA, a JWT issuer, and the settings of servers that trust both."""

    def __init__(self, binary, home):
        self.binary, self.home = binary, home
        self.issuer = Issuer(home, "intro")
        self.tls = certificates(binary, home / "tls")
        self.static = {
            "jwt_validation_pub_keys": [self.issuer.public_pem()],
            "bound_audiences": ["shop"],
            "claim_mappings": {"/consul/hostname": "node_name"},
            "list_claim_mappings": {"groups": "groups"},
            "claim_assertions": ['value.node_name == "${node}"',
                                 '"agents" in list.groups']}
        self.settings = {
            **self.tls["server"], "encrypt": self.gossip_key(),
            "performance": {"raft_multiplier": 1},
            "auto_config": {"authorization": {"enabled": True,
                                              "static": self.static}}}

    def gossip_key(self):
        return run(self.binary, "keygen").ok().out.strip()

    def token(self, name, issuer=None, **claims):
        return (issuer or self.issuer).token(**{
            "consul": {"hostname": name}, "groups": ["agents"], **claims})

    def server(self, name="server", **settings):
        node = Node(self.binary, "-server", "-bootstrap", f"-node={name}",
                    config=self.settings | settings, data_dir=self.home / name)
        node.environment["no_proxy"] = "*"
        return node

    def client(self, name, server, token=None, /, **settings):
        token_file = self.home / "intro.jwt"
        token_file.write_text((token or self.token(name)) + "\n")
        return Node(self.binary, f"-node={name}", data_dir=self.home / name,
                    config={
            "ca_file": self.settings["ca_file"], "verify_outgoing": True,
            "ports": {"https": 8501},
            "auto_config": {
                "enabled": True, "intro_token_file": str(token_file),
                "server_addresses": [server.address],
                "dns_sans": ["client.test"]}, **settings})


def agent_tokens(server):
    return [token for token in server.get("/v1/acl/tokens", headers=AS_ROOT)
            if token["Description"].startswith("Auto Config")]


def until_synced(server, name):
    """Only the agent itself, with its token, writes its tagged addresses."""
    until("the node is synced", lambda: any(
        node["Node"] == name and node["TaggedAddresses"]
        for node in server.get("/v1/catalog/nodes", headers=AS_ROOT)))


def https_certificate(client, ca):
    context = ssl.create_default_context(cadata=ca)
    with (client.connect(8501) as plain,
          context.wrap_socket(plain, server_hostname="client.test") as secure):
        return secure.getpeercert()


@test("a follower configures a client, which renews and restarts without JWT")
def _(binary, home):
    site = Site(binary, home)
    cluster = Cluster(binary, home, config=site.settings | {"acl": ACL})
    server = cluster.others(cluster.leader())[0]
    client = site.client("web", server, acl={"token_ttl": "7s"}).start()
    (home / "intro.jwt").unlink()
    until_synced(server, "web")
    equal(client.http("GET", "/v1/agent/self").status, 403)
    client.put("/v1/agent/reload", headers=AS_ROOT)
    config = client.get("/v1/agent/self", headers=AS_ROOT)["DebugConfig"]
    equal((config["VerifyServerHostname"], config["ACLTokenTTL"]), (True, "7s"))
    for name in SETTINGS_FILE, CERTIFICATE_FILE:
        equal((home / "web" / name).stat().st_mode & 0o777, 0o600, name)

    client.until_log("automatically upgraded to TLS")
    key = run("openssl", "ecparam", "-name", "prime256v1", "-genkey",
              "-noout").ok().out
    server.put("/v1/connect/ca/configuration", {
        "Provider": "consul", "Config": {"PrivateKey": key}}, headers=AS_ROOT)
    ca = next(root["RootCert"] for root in
              server.get("/v1/connect/ca/roots")["Roots"] if root["Active"])

    def has_new_certificate():
        with contextlib.suppress(OSError):
            return https_certificate(client, ca)
        return None
    until("a certificate from the new root", has_new_certificate)
    client.until_log("renewed the TLS certificate")
    client.restart()
    client.put("/v1/kv/a", "1", headers=AS_ROOT)
    [token] = agent_tokens(server)
    equal((token["Local"], token["NodeIdentities"]),
          (True, [{"NodeName": "web", "Datacenter": "dc1"}]))

    for node in (client, *cluster.nodes):
        node.kill()
    client.launch()
    until("the saved certificate, without servers", has_new_certificate)


@test("a server rejects intro tokens that are invalid or for another node")
def _(binary, home):
    site = Site(binary, home)
    server = site.server(acl=ACL).start()
    for name, token, settings, cause in (
            ("web", "text", {}, "Failed JWT authorization"),
            ("web", site.token("web", Issuer(home, "other")), {}, "signature"),
            ("web", site.token("web", exp=9, iat=1), {}, "expired"),
            ("web", site.token("web", aud="other"), {}, "audience"),
            ("web", site.token("db"), {}, "claim assertion"),
            ("web", site.token("web", consul={}), {}, "claim assertion"),
            ("web", site.token("web", groups=[]), {}, "claim assertion"),
            ('web" or value.node_name != "', site.token("db"), {},
             "requires a node_name"),
            ("web.1", None, {}, "node identity"),
            ("web", None, {"datacenter": "dc2"}, "datacenter must be")):
        client = site.client(name, server, token, **settings).launch()
        client.until_log(cause)
        equal(client.stop(), 1, "the exit code")
        equal(list((home / name).glob("auto-config*")), [], cause)
    equal(agent_tokens(server), [])


@test("a client waits for a server, gets the current gossip key, and recovers")
def _(binary, home):
    site = Site(binary, home)
    server = site.server().start()
    key = site.gossip_key()
    for flag in (f"-install={key}", f"-use={key}",
                 f"-remove={site.settings['encrypt']}"):
        server.cli("keyring", flag).ok()
    server.kill()
    client = site.client("web", server, "ignored")
    client.environment["CONSUL_INTRO_TOKEN"] = site.token("web")
    client.launch().until_log("failed to retrieve the configuration")
    server.start()
    until("the client has joined", client.is_ready)

    # Servers reject this certificate just as they do an expired one.
    client.kill()
    certificates(binary, home / "other")
    (home / "web" / CERTIFICATE_FILE).write_text(json.dumps({
        field: (home / f"other/dc1-client-consul-0{suffix}.pem").read_text()
        for field, suffix in (("certificate", ""), ("private_key", "-key"))}))
    saved = home / "web" / SETTINGS_FILE
    saved.write_text(json.dumps(json.loads(saved.read_text())
                                | {"pid_file": str(home / "pid")}))
    client.start().check_alive()
    check(not (home / "pid").exists(), "servers cannot choose other settings")

    saved.write_text("{")
    contains(client.http("PUT", "/v1/agent/reload").text, "auto_config")
    client.restart().check_alive()

    # Even without ACLs, there is no certificate without an intro token.
    other = site.client("other", server, auto_config={}, encrypt=key,
                        auto_encrypt={"tls": True}, retry_join=[server.address])
    other.launch().until_log("does not issue certificates")


@test("a server finds keys by OIDC discovery, and a client servers by k8s")
def _(binary, home):
    site = Site(binary, home)
    handler = functools.partial(http.server.SimpleHTTPRequestHandler,
                                directory=home)
    provider = http.server.HTTPServer(("127.0.0.1", 0), handler)
    threading.Thread(target=provider.serve_forever, daemon=True).start()
    url = f"http://127.0.0.1:{provider.server_port}"
    (home / "keys").write_bytes(site.issuer.key_set())
    (home / ".well-known").mkdir()
    (home / ".well-known/openid-configuration").write_text(
        json.dumps({"issuer": url, "jwks_uri": f"{url}/keys"}))
    site.static.update(jwt_validation_pub_keys=[], oidc_discovery_url=url,
                       jwt_supported_algs=["EdDSA"])
    server = site.server().start()
    pods = home / "api/v1/namespaces/default/pods"
    pods.parent.mkdir(parents=True)
    pods.write_text(json.dumps({"items": [
        {"status": {"phase": "Running", "podIP": server.address}}]}))
    (home / "kube").write_text(json.dumps({
        "current-context": "a",
        "contexts": [{"name": "a", "context": {"cluster": "a"}}],
        "clusters": [{"name": "a", "cluster": {"server": url}}]}))
    client = site.client("web", server, auto_config={
        "enabled": True, "intro_token": site.token("web", iss=url),
        "server_addresses": [f"provider=k8s kubeconfig={home}/kube"]})
    client.environment["no_proxy"] = "*"
    client.start().check_alive()
    provider.shutdown()


@test("a secondary datacenter creates an agent token that is local to it")
def _(binary, home):
    site = Site(binary, home)
    primary = site.server(acl=ACL).start()
    secondary = site.server(
        "secondary", datacenter="dc2", primary_datacenter="dc1",
        retry_join_wan=[primary.address], acl=ACL | {
            "enable_token_replication": True,
            "tokens": {"replication": ROOT, "agent": ROOT}}).start()
    site.client("web", secondary, datacenter="dc2").start()
    until_synced(secondary, "web")
    saved = json.loads((home / "web" / SETTINGS_FILE).read_text())
    equal(primary.http("GET", "/v1/catalog/nodes", headers={
        "X-Consul-Token": saved["acl.tokens.agent"]}).status, 403)


@test("incomplete or insecure settings are reported by name")
def _(binary, home):
    site = Site(binary, home)
    server = site.server()

    def authorizer(**static):
        return site.server(auto_config={"authorization": {
            "enabled": True, "static": site.static | static}})
    client = functools.partial(site.client, "web", server)
    for node, cause in (
            (client(verify_outgoing=False), "verify_outgoing"),
            (client(auto_encrypt={"tls": True}), "auto_encrypt.tls"),
            (client(auto_config={"enabled": True}), "intro_token_file"),
            (client(auto_config={"enabled": True, "intro_token": "a"}),
             "server_addresses"),
            (client(**site.settings), "client agents"),
            (site.server(cert_file="", key_file="", verify_incoming=False),
             "cert_file"),
            (authorizer(jwt_validation_pub_keys=[]), "exactly one of"),
            (authorizer(claim_assertions=[""]), "claim_assertions"),
            (authorizer(claim_assertions=["other == 1"]), "claim_assertions")):
        equal(node.launch().wait(), 1, cause)
        contains(node.log(), cause)


if __name__ == "__main__":
    main()

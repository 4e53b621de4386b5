#!/usr/bin/env python3
"""Client agents get their certificates from servers (auto_encrypt)."""

import http.client
import pathlib
import ssl

from cluster import certificates, Cluster, is_member
from node import check, contains, equal, main, Node, run, test, until

HTTPS_PORT = 8501
ROOT = "11111111-2222-4333-8444-555555555555"


def server_settings(binary, home, **more):
    return {**certificates(binary, home)["server"],
            "auto_encrypt": {"allow_tls": True}, **more}


def client(binary, home, name, server, config):
    return Node(binary, f"-node={name}", f"-retry-join={server.address}",
                config={"performance": {"rpc_hold_timeout": "300ms"},
                        **config}, data_dir=home / name)


def roots(node):
    found = node.get("/v1/connect/ca/roots")
    return found["ActiveRootID"], "".join(one["RootCert"]
                                          for one in found["Roots"])


def read_over_https(node, context, path):
    """Returns status and body, and who signed the agent's certificate."""
    with node.connect(HTTPS_PORT) as plain:
        with context.wrap_socket(plain, server_hostname="localhost") as secure:
            talk = http.client.HTTPConnection("localhost")
            talk.sock = secure
            talk.request("GET", path)
            answer = talk.getresponse()
            return answer.status, answer.read(), secure.getpeercert()["issuer"]


def https_issuer(node, authorities):
    context = ssl.create_default_context(cadata=authorities)
    _, body, issuer = read_over_https(node, context, "/v1/kv/a?raw")
    equal(body, b"1", "a key over HTTPS")
    return issuer


@test("a client without a certificate gets one from a server, serves HTTPS "
      "with it, and keeps working after restarts and with another root")
def joins(binary, home):
    settings = server_settings(binary, home / "tls")
    server = Node(binary, "-server", "-bootstrap", "-node=s", config=settings,
                  data_dir=home / "s").start()
    server.put("/v1/kv/a", "1")
    agent = client(binary, home, "c", server, {
        "ca_file": settings["ca_file"], "verify_outgoing": True,
        "auto_encrypt": {"tls": True, "dns_san": ["c.example.org"]},
        "ports": {"https": HTTPS_PORT}}).start()
    agent.until_log("automatically upgraded to TLS")
    agent.put("/v1/agent/service/register", {"Name": "web", "Port": 80})
    until("the service in the catalogue",
          lambda: server.get("/v1/catalog/service/web"))
    equal(agent.http("GET", "/v1/kv/a?raw").ok().text, "1")
    first, authorities = roots(server)
    old_issuer = https_issuer(agent, authorities)

    # Another root signs from now on, and the client follows.
    key = run("openssl", "ecparam", "-name", "prime256v1", "-genkey",
              "-noout").ok().out
    server.put("/v1/connect/ca/configuration",
               {"Provider": "consul", "Config": {"PrivateKey": key}})
    until("another root", lambda: roots(server)[0] != first)
    agent.until_log("renewed the TLS certificate")
    check(https_issuer(agent, roots(server)[1]) != old_issuer,
          "the old root signed the certificate")
    equal(agent.http("GET", "/v1/kv/a?raw").ok().text, "1")

    server.restart()
    until("the key from a new server", lambda: agent.http(
        "GET", "/v1/kv/a?raw").status == 200)
    agent.restart()
    until("the key from a new client", lambda: agent.http(
        "GET", "/v1/kv/a?raw").status == 200)
    check("failed to connect" not in agent.log().split("upgraded to TLS")[-1],
          "a link broke after the restart")

    # Others are kept out, whether they speak TLS or not.
    for name, config in (("plain", {}), ("secure", {
            "ca_file": settings["ca_file"], "verify_outgoing": True})):
        stranger = client(binary, home, name, server, config).launch()
        until(f"{name} knows the server", lambda node=stranger: is_member(node))
        equal(stranger.http("GET", "/v1/kv/a").status, 500, name)


@test("with access control, the client's token must allow to write its node")
def with_acls(binary, home):
    acl = {"enabled": True, "default_policy": "deny",
           "tokens": {"master": ROOT, "agent": ROOT}}
    settings = server_settings(binary, home / "tls", acl=acl)
    server = Cluster(binary, home, config=settings).nodes[0]
    root = {"X-Consul-Token": ROOT}
    until("the first token", lambda: server.http(
        "GET", "/v1/acl/token/self", headers=root).status == 200)

    def make_token(node):
        server.put("/v1/acl/policy", {
            "Name": node, "Rules": f'node "{node}" {{ policy = "write" }}\n'
            'service_prefix "" { policy = "write" }\n'
            'key_prefix "" { policy = "write" }'}, headers=root)
        return server.put("/v1/acl/token", {
            "Policies": [{"Name": node}]}, headers=root).json()["SecretID"]

    config = {"ca_file": settings["ca_file"], "auto_encrypt": {"tls": True},
              "acl": {"enabled": True, "default_policy": "deny",
                      "tokens": {"agent": make_token("c")}}}
    agent = client(binary, home, "c", server, config).start()
    agent.until_log("automatically upgraded to TLS")
    agent.put("/v1/kv/a", "1", headers=root)
    equal(agent.http("GET", "/v1/kv/a?raw", headers=root).ok().text, "1")
    agent.put("/v1/agent/service/register", {"Name": "web"}, headers=root)
    until("the service in the catalogue", lambda: server.get(
        "/v1/catalog/service/web", headers=root))

    config["acl"]["tokens"] = {"agent": make_token("other")}
    other = client(binary, home, "d", server, config).launch()
    other.until_log("AutoEncrypt.Sign RPC failed")
    contains(other.log(), "Permission denied")


def status_over_https(node, authority, pair):
    """The status of a read with that client certificate; 0 if refused."""
    context = ssl.create_default_context(cafile=authority)
    context.check_hostname = False
    context.load_cert_chain(pair)
    try:
        return read_over_https(node, context, "/v1/status/leader")[0]
    except (OSError, http.client.HTTPException):
        return 0


@test("a certificate of a mesh service is none for HTTPS clients")
def https_clients(binary, home):
    settings = server_settings(binary, home / "tls",
                               ports={"https": HTTPS_PORT})
    server = Node(binary, "-server", "-bootstrap", "-node=s", config=settings,
                  data_dir=home / "s").start()
    own = "".join(pathlib.Path(settings[one]).read_text()
                  for one in ("cert_file", "key_file"))
    leaf = server.get("/v1/agent/connect/ca/leaf/web")
    pair = home / "pair.pem"
    for text, status in ((own, 200),
                         (leaf["CertPEM"] + leaf["PrivateKeyPEM"], 0)):
        pair.write_text(text)
        equal(status_over_https(server, settings["ca_file"], pair), status)


if __name__ == "__main__":
    main()

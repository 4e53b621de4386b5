#!/usr/bin/env python3
"""Access control in a cluster of three servers and a client agent: the first
token, policies, refusals by every agent, the agents' own requests, rights that
survive the loss of the leader, and logins that Kubernetes reviews."""

import base64
import http.server
import json
import signal
import ssl
import subprocess
import threading

from cluster import Cluster
from node import Node, contains, equal, main, random_address, test, until

SETTINGS = {"acl": {"enabled": True, "default_policy": "deny"}}
DENIED = "Permission denied"


def ask(node, method, path, body=None, token=None):
    headers = {"X-Consul-Token": token} if token else {}
    data = json.dumps(body).encode() if body is not None else None
    return node.http(method, path, data, headers=headers)


def refused(answer, why=DENIED, status=403, by=None, leader=None):
    """Agents name the call by which they asked the leader, except in a denial,
    whose reason permissions_test.py checks."""
    text = answer.body.decode()
    if why == DENIED:
        text = text.partition(": ")[0]
    elif by is not leader and not why.startswith(DENIED):
        why = f"rpc error making call: {why}"
    equal((answer.status, text), (status, why), "the refusal")


def bootstrap(node):
    """Returns the first token, as soon as a leader can give it."""
    def given():
        answer = ask(node, "PUT", "/v1/acl/bootstrap")
        return answer.json()["SecretID"] if answer.status == 200 else None
    return until("the first token", given)


def make_token(node, root, rules, **more):
    name = f"p{abs(hash(rules))}"
    policy = ask(node, "PUT", "/v1/acl/policy",
                 {"Name": name, "Rules": rules}, root).ok().json()
    made = ask(node, "PUT", "/v1/acl/token",
               {"Policies": [{"ID": policy["ID"]}], **more}, root)
    return made.ok().json()["SecretID"]


@test("rights hold on every server, and outlive the leader")
def _(binary, home):
    cluster = Cluster(binary, home, config=SETTINGS)
    first, second, third = cluster.nodes
    root = bootstrap(first)
    # With an old token in the environment, too.
    for old in (None, "no-such-token"):
        refused_again = ask(second, "PUT", "/v1/acl/bootstrap", token=old)
        equal(refused_again.status, 403, "there is one first token")
        equal("ACL bootstrap no longer allowed" in refused_again.body.decode(),
              True, "why there is none")
    client = Node(binary, "-node=c1", f"-retry-join={first.address}",
                  config=SETTINGS, data_dir=home / "c1").start()
    token = make_token(first, root, 'key_prefix "app/" { policy = "write" } '
                       'service "web" { policy = "write" } '
                       'node_prefix "" { policy = "read" }')
    # Every agent accepts the new token at once.
    leader = cluster.leader()
    for one in (second, third, client, first):
        at = {"by": one, "leader": leader}
        answer = ask(one, "PUT", f"/v1/kv/app/{one.address}", "x", token)
        equal(answer.json(), True, f"a write by {one.address}")
        refused(ask(one, "PUT", "/v1/kv/other", "x", token), **at)
        refused(ask(one, "PUT", "/v1/kv/app/x", "x"), **at)
        refused(ask(one, "GET", "/v1/kv/app/x", token="no-such-token"),
                "ACL not found", **at)
        # What is open to everybody does not look at the token.
        open_to_all = ask(one, "GET", "/v1/coordinate/datacenters",
                          token="no-such-token")
        equal(open_to_all.status, 200, f"places told by {one.address}")
    equal(len(ask(client, "GET", "/v1/kv/?keys", token=token).json()), 4,
          "keys that may be seen")

    leader.process.send_signal(signal.SIGKILL)
    leader.process.wait()
    left = cluster.others(leader)
    until("another leader", lambda: ask(
        left[0], "PUT", "/v1/kv/app/after", "x", token).status == 200)
    leader = cluster.leader(left)
    for one in left:
        refused(ask(one, "PUT", "/v1/kv/other", "x", token), by=one,
                leader=leader)
        equal(ask(one, "GET", "/v1/acl/token/self", token=token).status, 200,
              "the token is there")
    # A changed policy takes effect at once, also on another server.
    policy = ask(left[0], "GET", "/v1/acl/policies", token=root).json()
    name = next(one for one in policy if one["Name"].startswith("p"))
    ask(left[0], "PUT", f"/v1/acl/policy/{name['ID']}",
        {"Name": name["Name"], "Rules": ""}, root).ok()
    refused(ask(left[1], "PUT", "/v1/kv/app/after", "y", token), by=left[1],
            leader=leader)


@test("an agent brings to the catalogue what its tokens allow")
def _(binary, home):
    server = Node(binary, "-server", "-bootstrap", "-node=s1",
                  config=SETTINGS, data_dir=home / "s1").start()
    root = bootstrap(server)
    client = Node(binary, "-node=c1", f"-retry-join={server.address}",
                  config=SETTINGS, data_dir=home / "c1").start()
    token = make_token(server, root, 'service "web" { policy = "write" }')
    refused(ask(client, "PUT", "/v1/agent/service/register",
                {"Name": "db"}, token))
    # Profiles are for operators, without enable_debug too.
    for name in ("", "heap", "cmdline"):
        path = f"/debug/pprof/{name}"
        refused(ask(client, "GET", path, token=token))
        equal(ask(client, "GET", path, token=root).status, 200, path)
    # The agent itself may not report its node yet.
    refused(ask(client, "GET", "/v1/agent/self", token=token))
    own = make_token(server, root, 'node "c1" { policy = "write" }')
    ask(client, "PUT", "/v1/agent/token/agent", {"Token": own}, root).ok()
    until("the node is known", lambda: ask(
        server, "GET", "/v1/catalog/node/c1", token=root).json())
    ask(client, "PUT", "/v1/agent/service/register", {"Name": "web"},
        token).ok()
    until("the service is known", lambda: ask(
        server, "GET", "/v1/catalog/service/web", token=root).json())
    equal(ask(server, "GET", "/v1/catalog/service/web").json(), [],
          "what strangers see")
    ask(client, "PUT", "/v1/agent/service/deregister/web", None, token).ok()
    until("it is gone", lambda: not ask(
        server, "GET", "/v1/catalog/service/web", token=root).json())


def token_for(account, **claims):
    """A token that only the player below believes."""
    parts = {"alg": "RS256"}, {"account": account, **claims}
    return ".".join(base64.urlsafe_b64encode(one).rstrip(b"=").decode()
                    for one in (*(json.dumps(part).encode() for part in parts),
                                b"signature"))


class Kubernetes(http.server.BaseHTTPRequestHandler):
    def answer(self, status, body):
        body = json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_POST(self):
        length = int(self.headers["Content-Length"])
        shown = json.loads(self.rfile.read(length))["spec"]["token"]
        claims = shown.split(".")[1]
        claims = json.loads(base64.urlsafe_b64decode(claims + "=="))
        if self.headers["Authorization"] != f"Bearer {token_for('reviewer')}":
            return self.answer(403, {"message": "reviews are forbidden"})
        user = f"system:serviceaccount:default:{claims['account']}"
        return self.answer(201, {"status": {
            "authenticated": claims.get("valid", True),
            "user": {"username": user, "uid": "u"}}})

    def do_GET(self):
        self.answer(200, {"metadata": {"name": self.path.split("/")[-1]}})

    def log_message(self, *_):
        pass


@test("accounts of Kubernetes log in, and others hear why not")
def _(binary, home):
    address = random_address()
    for args in (["ca", "create"], ["cert", "create", "-server",
                                    f"-additional-ipaddress={address}"]):
        subprocess.run([binary, "tls", *args], cwd=home, check=True,
                       capture_output=True)
    kube = http.server.ThreadingHTTPServer((address, 0), Kubernetes)
    secure = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    secure.load_cert_chain(home / "dc1-server-consul-0.pem",
                           home / "dc1-server-consul-0-key.pem")
    kube.socket = secure.wrap_socket(kube.socket, server_side=True)
    threading.Thread(target=kube.serve_forever, daemon=True).start()

    server = Node(binary, "-server", "-bootstrap", "-node=s1",
                  config=SETTINGS, data_dir=home / "s1").start()
    root = bootstrap(server)
    client = Node(binary, "-node=c1", f"-retry-join={server.address}",
                  config=SETTINGS, data_dir=home / "c1").start()
    authority = (home / "consul-agent-ca.pem").read_text()
    (home / "other").mkdir()
    subprocess.run([binary, "tls", "ca", "create"], cwd=home / "other",
                   check=True, capture_output=True)
    other = (home / "other/consul-agent-ca.pem").read_text()

    def method(name, **config):
        ask(client, "PUT", "/v1/acl/auth-method", {
            "Name": name, "Type": "kubernetes", "Config": {
                "Host": f"https://{address}:{kube.server_port}",
                "CACert": authority, "ServiceAccountJWT": token_for("reviewer"),
                **config}}, root).ok()
        ask(client, "PUT", "/v1/acl/binding-rule", {
            "AuthMethod": name, "BindType": "service",
            "BindName": "${serviceaccount.name}",
            "Selector": "serviceaccount.namespace == default"}, root).ok()

    def login(name, token):
        return ask(client, "POST", "/v1/acl/login",
                   {"AuthMethod": name, "BearerToken": token})

    method("kube")
    made = login("kube", token_for("web")).ok().json()
    equal(made["ServiceIdentities"], [{"ServiceName": "web"}], "the rights")
    registered = ask(client, "PUT", "/v1/agent/service/register",
                     {"Name": "web"}, made["SecretID"])
    equal(registered.status, 200, "a service of the account")

    def refused(name, token, why):
        answer = login(name, token)
        equal(answer.status, 500, why)
        contains(answer.body.decode(), why)

    refused("kube", token_for("web", valid=False),
            "lookup failed: service account jwt not valid")
    refused("kube", "zap", "compact JWS format must have three parts")
    method("stranger", CACert=other)
    refused("stranger", token_for("web"), "x509: ")
    method("nobody", ServiceAccountJWT=token_for("somebody"))
    refused("nobody", token_for("web"), "reviews are forbidden")
    method("away", Host=f"https://{address}:1")
    refused("away", token_for("web"), "connection refused")
    kube.shutdown()


@test("the first token counts from the moment that a new cluster has a leader")
def first_moment(binary, home):
    settings = {"acl": {"enabled": True, "default_policy": "deny",
                        "tokens": {"initial_management": "first"}}}
    for attempt in range(10):
        node = Node(binary, "-server", "-bootstrap-expect=1", config=settings,
                    data_dir=home / str(attempt)).launch()

        def status():
            try:
                return node.http("PUT", "/v1/kv/a?token=first", "1").status
            except ConnectionError:
                return None

        equal(until("an answer", status, every=0), 200, "the first write")
        node.kill()


if __name__ == "__main__":
    main()

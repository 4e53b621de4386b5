#!/usr/bin/env python3
"""Intentions that require a JSON Web Token."""

import base64
import hashlib
import io
import ssl
import tarfile

from cluster import certificates
from guarded_mesh import GuardedMesh, builtin, call, responder
from jwt_issuer import Issuer
from node import Node, contains, equal, main, test, until
from proxies import Service, Sidecar, define, intend, register

ALLOW_WEB = [{"Name": "web", "Action": "allow"}]


def add_provider(node, name, **fields):
    issuer = Issuer(node.home, name)
    define(node, "jwt-provider", name, Issuer=name, **fields, JSONWebKeySet={
        "Local": {"JWKS": base64.b64encode(issuer.key_set()).decode()}})
    return issuer


def bearer(issuer, **claims):
    token = issuer.token(**{"iss": issuer.key_id, **claims})
    return {"Authorization": f"Bearer {token}"}


def any_of(*names, **fields):
    return {"Providers": [{"Name": name, **fields} for name in names]}


def allow(prefix, **fields):
    return {"Action": "allow", "HTTP": {"PathPrefix": prefix}, **fields}


@test("references to providers are checked, and only Envoy honors a JWT")
def references(binary):
    node = Node(binary).start()
    entry = {"Kind": "service-intentions", "Name": "db", "JWT": any_of("idp"),
             "Sources": ALLOW_WEB}
    response = node.http("PUT", "/v1/config", entry)
    equal(response.status, 500)
    contains(response.text, "Provider does not exist. Provider Name: idp")
    issuer = add_provider(node, "idp")
    node.put("/v1/config", entry)
    path = "/v1/config/jwt-provider/idp"
    for query in "", f"?cas={node.get(path)['ModifyIndex']}":
        contains(node.http("DELETE", path + query).text, "intention name: db")
    # Intentions that are written one by one get the requirement too.
    intend(node, "web", "db", "allow")
    node.http("POST", "/v1/connect/intentions", {
        "SourceName": "old", "DestinationName": "db", "Action": "allow"}).ok()
    equal([rule["JWT"] for rule in node.get("/v1/connect/intentions")],
          [any_of("idp")] * 2)
    contains(node.cli("intention", "check", "web", "db").out, "Denied")
    contains(node.cli("connect", "explain", "web", "db").out, "may not call")
    define(node, "service-defaults", "db", Protocol="http")
    contains(node.cli("connect", "explain", "web", "db").ok().out, "JWT of idp")
    register(node, "db", 8080, 21000)
    with Service(node, "db", 8080), builtin(node, "db", 0):
        until("a call by default", lambda: call(node, "friend") == 200)
        equal(call(node, "web", **bearer(issuer)), 0)
    uri = node.get("/v1/agent/connect/ca/leaf/web")["ServiceURI"]
    equal(node.http("POST", "/v1/agent/connect/authorize", {
        "Target": "db", "ClientCertURI": uri}).json()["Authorized"], False)
    define(node, "service-intentions", "db", Sources=ALLOW_WEB)
    node.http("DELETE", path).ok()


def check_claims(mesh):
    staff = add_provider(mesh.node, "staff", Audiences=["shop"],
                         Forwarding={"HeaderName": "x-claims"})
    guests = add_provider(mesh.node, "guests")
    admins = any_of("staff", VerifyClaims=[
        {"Path": ["perms", "role"], "Value": "admin"}])
    define(mesh.node, "service-intentions", "db", JWT=any_of("staff", "guests"),
           Sources=[{"Name": "web", "Permissions": [
               allow("/admin", JWT=admins), allow("/")]}])
    mesh.start_envoys()
    admin = {"perms": {"role": "admin"}}
    mesh.until_status(200, "/admin", **bearer(staff, **admin))
    contains(base64.urlsafe_b64decode(
        mesh.db.seen[-1]["x-claims"] + "==").decode(), "admin")
    equal(mesh.db.seen[-1]["Authorization"], None)
    equal(mesh.status(**bearer(guests), **{"x-claims": "own"}), 200)
    equal(mesh.db.seen[-1]["x-claims"], None)
    for case, path, headers in (
            ("no token", "/", {}),
            ("expired", "/", bearer(staff, exp=1000)),
            ("another audience", "/", bearer(staff, aud="bank")),
            ("another issuer", "/", bearer(staff, iss="nobody")),
            ("no issuer", "/", {"Authorization": f"Bearer {staff.token()}"}),
            ("another key", "/", bearer(guests, iss="staff")),
            ("no claim", "/admin", bearer(staff)),
            ("another provider", "/admin", bearer(guests, **admin))):
        equal(mesh.status(path, **headers), 403, case)
    equal(call(mesh.node, "stranger", **bearer(staff)), 403)


def check_remote_keys(mesh, files):
    issuer = Issuer(mesh.node.home, "remote")
    keys, headers = issuer.key_set(), bearer(issuer)
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(files["cert_file"], files["key_file"])
    # The certificate is only for the first address.
    for address, status in ("127.0.0.1", 200), (mesh.node.address, 403):
        with responder(address, lambda _: (200, keys), tls) as port:
            define(mesh.node, "jwt-provider", "remote", JSONWebKeySet={
                "Remote": {"URI": f"https://{address}:{port}/keys",
                           "JWKSCluster": {"TLSCertificates": {
                               "TrustedCA": {"Filename": files["ca_file"]}}}}})
            define(mesh.node, "service-intentions", "db", JWT=any_of("remote"),
                   Sources=ALLOW_WEB)
            mesh.until_status(status, **headers)
            if status == 403:
                until("a wrong name", lambda: mesh.envoys["db"].count(
                    "cluster.jwks_cluster_remote.ssl.fail_verify_san"))


@test("Envoy verifies tokens and claims under default-deny ACLs", extended=True)
def verifies(binary, home):
    with GuardedMesh(binary, home) as mesh:
        check_claims(mesh)
        check_remote_keys(mesh, certificates(binary, home)["server"])


@test("bootstrap intentions need their provider, anywhere in the list")
def bootstrap_references(binary, home):
    keys = base64.b64encode(Issuer(home, "idp").key_set()).decode()
    entry = {"Kind": "service-intentions", "Sources": ALLOW_WEB}
    node = Node(binary, config={"config_entries": {"bootstrap": [
        {**entry, "Name": "api", "JWT": any_of("missing")},
        {**entry, "Name": "db", "JWT": any_of("idp")},
        {"Kind": "jwt-provider", "Name": "idp",
         "JSONWebKeySet": {"Local": {"JWKS": keys}}}]}}).start()
    path = "/v1/config/service-intentions/"
    until("the entry", lambda: node.http("GET", path + "db").status == 200)
    equal(node.http("GET", path + "api").status, 404)
    node.until_log("Provider does not exist. Provider Name: missing")


def require_missing_provider(node):
    """Edits a snapshot, because writes cannot name a missing provider."""
    add_provider(node, "old")
    define(node, "service-intentions", "db", JWT=any_of("old"),
           Sources=[{"Name": "*", "Action": "allow"}])
    until("the CA", lambda: node.get("/v1/connect/ca/roots")["Roots"])
    saved = io.BytesIO(node.http("GET", "/v1/snapshot").ok().body)
    with tarfile.open(fileobj=saved) as tar:
        files = {name: tar.extractfile(name).read()
                 for name in ("meta.json", "state.bin")}
    files["state.bin"] = files["state.bin"].replace(
        b'[{"Name":"old"', b'[{"Name":"idp"')
    files["SHA256SUMS"] = "".join(
        f"{hashlib.sha256(content).hexdigest()}  {name}\n"
        for name, content in files.items()).encode()
    edited = io.BytesIO()
    with tarfile.open(fileobj=edited, mode="w:gz") as tar:
        for name, content in files.items():
            member = tarfile.TarInfo(name)
            member.size = len(content)
            tar.addfile(member, io.BytesIO(content))
    node.put("/v1/snapshot", edited.getvalue())


@test("a JWT requirement fails closed although the default allows",
      extended=True)
def fails_closed(binary):
    node = Node(binary).start()
    require_missing_provider(node)
    define(node, "service-defaults", "db", Protocol="http")
    register(node, "db", 8080, 21000)
    with Service(node, "db", 8080), Sidecar(node, "db", 0):
        node.until_log("the config entry does not exist")
        until("a denial", lambda: call(node, "web") == 403)
        headers = bearer(add_provider(node, "idp"))
        until("a call", lambda: call(node, "web", **headers) == 200)
        equal(call(node, "web"), 403)
        define(node, "service-defaults", "db", Protocol="tcp")
        until("no connection", lambda: call(node, "web", **headers) == 0)
        node.until_log("JWT: requires an HTTP protocol")


if __name__ == "__main__":
    main()

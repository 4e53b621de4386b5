"""An OIDC provider that can misbehave. Its codes can be used repeatedly, so
only praetor's own checks prevent a replay."""

import contextlib
import hashlib
import http.server
import json
import ssl
import threading
import urllib.parse

from jwt_issuer import AS_ROOT, ROOT, Issuer, base64url, openssl_output
from node import DEADLINE, random_address

ACL = {"enabled": True, "default_policy": "deny", "tokens": {
    "master": ROOT, "agent": ROOT, "replication": ROOT}}
SECRET = "client-secret-${4711"
CODE_PREFIX = "secret-code-"
REDIRECT = "http://localhost:8550/oidc/callback"
USER = "alice@example.com (corp/u1)"


def parameters(query):
    return dict(urllib.parse.parse_qsl(query))


class Handler(http.server.BaseHTTPRequestHandler):
    def respond(self):
        size = int(self.headers.get("Content-Length") or 0)
        status, content = self.server.provider.serve(
            self.path, parameters(self.rfile.read(size).decode()))
        body = json.dumps(content).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_POST = respond

    def log_message(self, *_):
        pass


class Provider(contextlib.AbstractContextManager):
    def __init__(self, home):
        self.issuer = Issuer(home, "oidc")
        self.keys = json.loads(self.issuer.key_set())
        self.codes, self.overrides, self.paths = {}, {}, []
        self.awake = threading.Event()
        self.awake.set()
        address = random_address()
        self.ca, key = home / "oidc.pem", home / "oidc.key"
        openssl_output("req", "-x509", "-newkey", "ed25519", "-nodes",
                       "-keyout", key, "-out", self.ca, "-subj", "/CN=oidc",
                       "-addext", f"subjectAltName=IP:{address}")
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.ca, key)
        self.server = http.server.ThreadingHTTPServer((address, 0), Handler)
        self.server.socket = tls.wrap_socket(self.server.socket,
                                             server_side=True)
        self.server.socket.listen(64)
        self.server.provider = self
        self.url = f"https://{address}:{self.server.server_port}"
        threading.Thread(target=self.server.serve_forever, args=[0.05],
                         daemon=True).start()

    def __exit__(self, *_):
        self.awake.set()
        self.server.shutdown()
        self.server.server_close()

    def serve(self, path, form):
        self.paths.append(path)
        if path in self.overrides:
            return self.overrides[path]
        if path == "/keys":
            return 200, self.keys
        if path == "/userinfo":
            return 200, {"sub": "u1", "groups": ["operators"]}
        if path != "/token":
            return 200, {"issuer": self.url, "jwks_uri": f"{self.url}/keys"} | {
                f"{name}_endpoint": f"{self.url}/{name}"
                for name in ("authorization", "token", "userinfo")}
        self.awake.wait(DEADLINE)
        challenge, token = self.codes.get(form["code"], ("", ""))
        digest = hashlib.sha256(form["code_verifier"].encode()).digest()
        if challenge != base64url(digest):
            return 400, {"error": "invalid_grant",
                         "error_description": form["code"] + SECRET}
        return 200, {"id_token": token, "access_token": "access"}

    def method(self, **config):
        return {"Name": "corp", "Type": "oidc", "Config": {
            "OIDCDiscoveryURL": self.url, "OIDCClientID": "shop",
            "OIDCDiscoveryCACert": self.ca.read_text(),
            "OIDCClientSecret": SECRET, "AllowedRedirectURIs": [REDIRECT],
            "JWTSupportedAlgs": ["EdDSA"], "VerboseOIDCLogging": True,
            "ListClaimMappings": {"groups": "groups"}, **config}}

    def install(self, node, **fields):
        node.put("/v1/acl/auth-method", self.method() | fields, headers=AS_ROOT)
        node.put("/v1/acl/policy", {"Name": "apps", "Rules": """
            key_prefix "" { policy = "write" }
            service_prefix "" { policy = "write" }"""}, headers=AS_ROOT)
        node.put("/v1/acl/binding-rule", {
            "AuthMethod": "corp", "Selector": "operators in list.groups",
            "BindType": "policy", "BindName": "apps"}, headers=AS_ROOT)

    def authorize(self, node, **claims):
        """Starts a login, and returns the body of its callback."""
        query = parameters(auth_url(node).ok().json()["AuthURL"].split("?")[1])
        code = f"{CODE_PREFIX}{len(self.codes)}"
        self.codes[code] = query["code_challenge"], self.issuer.token(**{
            "iss": self.url, "sub": "u1", "email": "alice@example.com",
            "nonce": query["nonce"], **claims})
        return {"AuthMethod": "corp", "State": query["state"], "Code": code,
                "ClientNonce": "mine"}

    def sign_in(self, node):
        return callback(node, self.authorize(node)).ok().json()


def auth_url(node, **fields):
    return node.http("POST", "/v1/acl/oidc/auth-url", {
        "AuthMethod": "corp", "RedirectURI": REDIRECT, "ClientNonce": "mine",
        "Meta": {"user": "mallory"}, **fields})


def callback(node, body):
    return node.http("POST", "/v1/acl/oidc/callback", body)

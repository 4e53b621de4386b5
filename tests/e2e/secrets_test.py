#!/usr/bin/env python3
"""Plants a secret in every place that takes one, and then reads everything:
each GET route of the OpenAPI description, the logs, a debug archive and
`doctor`, on a server and a client agent, without a token and with each
built-in policy and template. A secret may appear only where ALLOWED says so."""

import base64
import concurrent.futures
import contextlib
import gzip
import http.server
import itertools
import re
import tarfile
import threading
import uuid

from docker_mock import MockEngine
from enrolled import Host
from jwt_issuer import openssl_output
from node import check, equal, main, test, until
from oidc_mock import Provider

# These write ACLs, so they can give themselves every permission.
MANAGERS = "global-management|builtin/nomad-server"
SERVICE_WRITERS = "builtin/registrar|builtin/nomad-client"
KEY_READERS = "builtin/(viewer|global-read-only|nomad-client)"
# The name of a secret: who may see it, and where. Both are regular expressions.
ALLOWED = {
    "current value": [(KEY_READERS, "/v1/(kv/|changes)")],
    "external check": [(SERVICE_WRITERS,
                        "/v1/(health|changes|txn|query|internal/ui)")],
    "tracing key": [("(?!anonymous).*", "/v1/(config/|changes|.*merge-central"
                     "|agent/service/|internal/grpc/bootstrap-params)")],
    "OIDC client secret": [("builtin/global-read-only",
                            "/v1/acl/auth-method/")],
    "gossip key": [("builtin/global-read-only", "/v1/operator/keyring")],
}
VALUES = {
    "service": ["web", "outside", "web-proxy"], "node": ["s1", "c1", "far"],
    "service_id": ["web", "web-proxy"], "gateway": ["web"], "state": ["any"],
    "key": ["app/", "app/changed", "app/deleted"], "datacenter": ["dc1"],
    "kind": ["proxy-defaults", "proxy-defaults/global"], "query": ["lookup"],
    "name": ["corp", "global-management"], "id": [str(uuid.UUID(int=1))],
}
# Each of these is added to the routes that describe its parameter.
OPTIONS = ["recurse", "history", "snapshot", "since=0", "last=1000", "expanded",
           "as-registered", "merge-central-config", "cached", "stale",
           "format=prometheus", "format=text", "delta", "instance-health"]
STREAMS = ("/v1/agent/monitor", "/v1/agent/metrics/stream")


class Target(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.rfile.read(int(self.headers["Content-Length"]))
        self.send_response_only(200)
        self.end_headers()


class Site:
    """A server and a client agent that are full of secrets."""

    def __init__(self, binary, home, provider):
        self.secrets = {}
        self.engine = MockEngine(home / "docker.sock")
        self.server = self.start(Host(binary, "s1", **self.settings("s1")))
        self.server.until_writable(self.server)
        join_token = self.server.new_token()["Token"]
        self.secrets[join_token] = "join token"
        registrar = self.token(TemplatedPolicies=[
            {"TemplateName": "builtin/registrar"}])
        self.secrets[registrar] = "token of the Docker registrar"
        self.client = Host(binary, "c1", token=join_token,
                           **self.settings("c1"),
                           docker={"register": True, "token": registrar})
        self.client.environment["DOCKER_HOST"] = f"unix://{home}/docker.sock"
        self.start(self.client)
        self.plant_keys()
        self.plant_checks()
        self.plant_records(provider, registrar)

    def secret(self, name):
        text = str(uuid.uuid4())
        self.secrets[text] = name
        return text

    def url(self, name, host="127.0.0.1:9"):
        return (f"http://admin:{self.secret(name)}@{host}/health"
                f"?sig={self.secret(name)}")

    def probe(self, name, **url):
        return {"HTTP": self.url(name, **url), "Interval": "1s",
                "Header": {"X-Key": [self.secret(name)]},
                "Body": self.secret(name)}

    def settings(self, node):
        handler = {"path": self.url("watch"),
                   "header": {"X-Key": [self.secret("watch")]}}
        return {
            "log_level": "trace", "enable_local_script_checks": True,
            "acl": {"tokens": {"replication": self.secret("setting")}},
            "telemetry": {"otlp_endpoint": "http://127.0.0.1:9", "otlp_headers":
                          {"Authorization": self.secret("setting")}},
            "watches": [
                {"type": "nodes", "args": ["true", self.secret("watch")]},
                {"type": "nodes", "handler_type": "http",
                 "token": self.secret("watch"),
                 "http_handler_config": handler}],
            "checks": [
                {"name": f"file-{node}", "interval": "1s",
                 "http": self.url("check in a file")},
                {"name": f"script-{node}", "interval": "1s",
                 "args": ["true", self.secret("script argument")]}]}

    def start(self, host):
        setting = f'agent_recovery = "{self.secret("flag")}"'
        host.flags.append(f"-hcl=acl {{ tokens {{ {setting} }} }}")
        return host.start()

    def write(self, path, body=None, method="PUT", via=None):
        def accepted():
            response = self.server.admin(method, f"/v1/{path}", body, via)
            check(response.status in (200, 500), f"{path}: {response.text}")
            return response.status == 200 and response
        return until(path, accepted)

    def token(self, **grants):
        return self.write("acl/token", grants).json()["SecretID"]

    def plant_keys(self):
        for key in "changed", "deleted":
            self.write(f"kv/app/{key}", self.secret("earlier value"))
        self.old_index = self.server.admin("GET", "/v1/kv/app/?recurse").index
        self.write("kv/app/changed", self.secret("current value"))
        self.write("kv/app/deleted", method="DELETE")

    def plant_checks(self):
        server = http.server.HTTPServer((self.client.address, 0), Target)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        target = f"{self.client.address}:{server.server_port}"
        self.write("agent/service/register", {
            "Name": "web", "Port": 80, "Checks": [
                self.probe("agent's check", host=target),
                self.probe("agent's check"),
                {"CheckID": "ttl", "Name": "ttl", "TTL": "1h"}]},
            via=self.client)
        self.write("agent/check/update/ttl", {
            "Status": "passing", "Output": self.url("output of a TTL check")},
            via=self.client)
        probe = self.probe("external check")
        self.write("catalog/register", {
            "Node": "far", "Address": "127.0.0.9",
            "Service": {"Service": "outside"}, "Checks": [
                {"CheckID": "a", "Name": "a", "ServiceID": "outside",
                 "Status": "passing", "Definition": probe,
                 "Output": f"HTTP GET {probe['HTTP']}: 200 OK Output: "},
                {"CheckID": "b", "Name": "b", "Status": "passing",
                 "Definition": self.probe("external check of a node")}]})
        self.engine.run("shop", 1, f"SERVICE_DSN={self.secret('container')}")

        def has_results():
            text = self.server.admin("GET", "/v1/health/service/web").text
            return all(part in text for part in (
                "200 OK", "connection refused", "c1:shop:80"))
        until("the checks have results", has_results)

    def plant_records(self, provider, token):
        self.write("acl/auth-method", provider.method(
            OIDCClientSecret=self.secret("OIDC client secret")))
        self.write("config", {"Kind": "proxy-defaults", "Name": "global",
                              "Config": {"key": self.secret("tracing key")}})
        self.write("agent/service/register", {
            "Kind": "connect-proxy", "Name": "web-proxy", "Port": 81,
            "Proxy": {"DestinationServiceName": "web"}}, via=self.client)
        self.write("query", {"Name": "lookup", "Token": token,
                             "Service": {"Service": "outside"}}, "POST")
        config = self.write("connect/ca/configuration", method="GET").json()
        key = provider.ca.with_name("root.key")
        openssl_output("ecparam", "-name", "prime256v1", "-genkey", "-noout",
                         "-out", key)
        config["Config"]["PrivateKey"] = key.read_text()
        self.write("connect/ca/configuration", config)
        self.secrets[key.read_text().splitlines()[1]] = "key of the CA"
        for ring in self.write("operator/keyring", method="GET").json():
            self.secrets |= dict.fromkeys(ring["Keys"], "gossip key")
        owner = self.server.data_dir / "cluster" / "admin-token"
        self.secrets[owner.read_text().strip()] = "token of the owner"

    def readers(self):
        """Tokens that are younger than all secrets, by their grant."""
        tokens = {"anonymous": ""}
        for policy in self.write("acl/policies", method="GET").json():
            if policy["ID"].startswith("00000000-"):
                tokens[policy["Name"]] = self.token(
                    Policies=[{"ID": policy["ID"]}])
        templates = self.write("acl/templated-policies", method="GET").json()
        for name, template in templates.items():
            link = {"TemplateName": name}
            if template["Schema"]:
                link["TemplateVariables"] = {"Name": "other"}
            tokens[name] = self.token(TemplatedPolicies=[link])
        return tokens

    def paths(self):
        description = self.write("openapi.json", method="GET").json()
        at = f"at={self.old_index}"
        for route, methods in description["paths"].items():
            if "get" not in methods or route in STREAMS:
                continue
            described = {one.get("name") or one["$ref"].split("/")[-1]
                         for one in methods["get"].get("parameters", [])}
            options = [one for one in (*OPTIONS, at, f"{at}&recurse")
                       if one.split("=")[0] in described]
            name = re.search(r"{(\w+)}", route)
            values = VALUES.get(name[1], ["web"]) if name else [""]
            for value, option in itertools.product(values, ["", *options]):
                yield re.sub(r"{\w+}", value, route) + "?" + option

    def found_in(self, content):
        with contextlib.suppress(OSError):
            content = gzip.decompress(content)
        return {name for secret, name in self.secrets.items()
                if secret.encode() in content
                or base64.b64encode(secret.encode()) in content}


def readings(host, reader, token, paths):
    """Yields all that the token can get from the agent, with its source."""
    headers = {"X-Consul-Token": token} if token else {}
    for path in paths:
        yield path, host.http("GET", path, headers=headers).body
    for check_id in "ab":
        read = {"Verb": "get", "Check": {"Node": "far", "CheckID": check_id}}
        yield "/v1/txn", host.http("PUT", "/v1/txn", [{"Check": read}],
                                   headers).body
    archive = host.home / reader.replace("/", "-")
    for command in (["doctor"], ["changes"], ["kv", "history", "app/changed"],
                    ["debug", "-duration=1s", "-interval=1s",
                     f"-output={archive}"]):
        words = command[:2] + [f"-token={token}"] + command[2:]
        done = host.cli(*words)
        source = {"changes": "/v1/changes", "kv": "/v1/kv/"}
        yield source.get(command[0], command[0]), (done.out + done.err).encode()
    for path in host.home.glob(f"{archive.name}.tar.gz"):
        with tarfile.open(path) as files:
            for member in filter(tarfile.TarInfo.isfile, files):
                yield "debug archive", files.extractfile(member).read()


def is_allowed(name, reader, source):
    if re.fullmatch(MANAGERS, reader):
        return source.startswith("/v1/")
    return any(re.fullmatch(who, reader) and re.match(where, source)
               for who, where in ALLOWED.get(name, []))


@test("a secret appears only where it is allowed to")
def secrets(binary, home):
    with Provider(home) as provider:
        site = Site(binary, home, provider)
    paths = list(site.paths())
    readers = site.readers()

    def read_all(job):
        host, reader = job
        return {(name, reader, source) for source, content in
                readings(host, reader, readers[reader], paths)
                for name in site.found_in(content)}

    # A manager reads first, so that the others meet its responses in caches.
    hosts = site.server, site.client
    seen = set().union(*(read_all((one, "global-management")) for one in hosts))
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        seen.update(*pool.map(read_all, itertools.product(
            hosts, readers.keys() - {"global-management"})))
    seen |= {(name, "anybody", "log") for host in hosts
             for name in site.found_in(host.log().encode())}
    leaks = sorted(one for one in seen if not is_allowed(*one))
    check(not leaks, "\n".join(map(str, leaks)))
    for name, rules in ALLOWED.items():
        for who, _ in rules:
            check(any(found == name and re.fullmatch(who, reader)
                      for found, reader, _ in seen), f"{who} lacks the {name}")
    equal({"earlier value", "external check of a node", "key of the CA"}
          - {name for name, _, _ in seen}, set(), "what managers lack")


if __name__ == "__main__":
    main()

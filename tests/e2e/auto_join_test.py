#!/usr/bin/env python3
"""Cloud auto-join against a mock of each provider's API.

Every agent runs in a private network namespace, with all endpoints, instance
metadata included, pointed at the mock."""

import base64
import hashlib
import hmac
import http.server
import json
import os
import ssl
import threading
import urllib.parse

from cluster import certificates
from enrolled import Host
from isolation import isolate_network
from node import Node, check, contains, equal, main, run, test, text64, until

DECOY = "127.0.0.9"  # must never be discovered
SECRET = "s3cr3t/k+y="


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.body = self.rfile.read(int(self.headers["Content-Length"] or 0))
        path, _, query = self.path.partition("?")
        self.form = dict(urllib.parse.parse_qsl(query or self.body.decode()))
        try:
            status, reply = 200, self.server.routes[path](self)
        except (AssertionError, KeyError) as failure:
            status, reply = 403, repr(failure)
        self.send_response(status)
        text = reply if isinstance(reply, str) else json.dumps(reply)
        self.send_header("Content-Length", str(len(text.encode())))
        self.end_headers()
        self.wfile.write(text.encode())

    do_POST = do_PUT = do_GET

    def log_message(self, *_):
        pass


def guarded(reply, **expected):
    """A route that requires these form fields or headers."""
    def route(request):
        for name, value in expected.items():
            header = request.headers[name.replace("_", "-")]
            equal(request.form.get(name, header), value, name)
        return reply
    return route


class Cloud:
    """The mock, and a server for agents to discover."""

    def __init__(self, binary, home, tls=None):
        isolate_network()
        # The credentials and proxies of the user must not reach an agent.
        for name in list(os.environ):
            if name.upper().startswith(("AWS_", "ARM_", "AZURE_", "ECS_",
                                        "GOOGLE_", "KUBE", "HTTP", "ALL_")):
                del os.environ[name]
        self.binary, self.home = binary, home
        mock = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        if tls:
            mock.socket = tls.wrap_socket(mock.socket, server_side=True)
        self.routes = mock.routes = {}
        threading.Thread(target=mock.serve_forever, daemon=True).start()
        self.host = f"127.0.0.1:{mock.server_port}"
        self.url = f"http://{self.host}"
        self.server = Node(binary, "-node=server").start()
        self.agents = 0

    def launch(self, entry, wan=False, federation=None, **environment):
        self.agents += 1
        name = f"agent{self.agents}"
        if "provider=k8s" not in entry:
            entry += f" endpoint={self.url}"
        config = {"retry_join": [entry], "retry_interval": "200ms"}
        if wan:
            config = {"retry_join_wan": [entry], "datacenter": "dc2"}
        if federation:
            config = {"primary_gateways": [entry], **federation}
        agent = Node(self.binary, f"-node={name}", config=config,
                     data_dir=None if wan else self.home / name)
        agent.environment = {
            "HOME": self.home, "GCE_METADATA_HOST": self.host,
            "AWS_ENDPOINT_URL": self.url, "AZURE_AUTHORITY_HOST": self.url,
            "AWS_EC2_METADATA_SERVICE_ENDPOINT": self.url,
            "AZURE_POD_IDENTITY_AUTHORITY_HOST": self.url, **environment}
        return agent.launch()

    def join(self, entry, **options):
        agent = self.launch(entry, **options)
        agent.until_log("Join completed")
        contains(agent.log(), " count=1\n")
        until("the agent's API", agent.is_ready)
        shown = agent.log() + agent.http("GET", "/v1/agent/self").ok().text
        check(SECRET not in shown, "the agent shows a credential")

    def file(self, name, text):
        (self.home / name).write_text(text)
        return self.home / name


def check_aws_signature(request, service):
    fields = dict(part.strip(",").split("=")
                  for part in request.headers["Authorization"].split()[1:])
    timestamp = request.headers["X-Amz-Date"]
    scope = f"{timestamp[:8]}/eu-west-1/{service}/aws4_request"
    equal(fields["Credential"], f"AKID/{scope}")
    names = fields["SignedHeaders"]
    canonical = "\n".join([
        "POST", "/", "", *(f"{name}:{request.headers[name]}"
                           for name in sorted(names.split(";"))),
        "", names, hashlib.sha256(request.body).hexdigest()])
    digest = hashlib.sha256(canonical.encode()).hexdigest()
    key = f"AWS4{SECRET}".encode()
    for part in (*scope.split("/"),
                 f"AWS4-HMAC-SHA256\n{timestamp}\n{scope}\n{digest}"):
        key = hmac.digest(key, part.encode(), "sha256")
    equal(fields["Signature"], key.hex())


AWS_ROLE = {"AccessKeyId": "AKID", "SecretAccessKey": SECRET, "Token": "role"}


@test("provider=aws finds EC2 instances with each source of credentials, in "
      "the LAN and the WAN, and retries after an error")
def ec2(binary, home):
    cloud = Cloud(binary, home)

    def instances(request):
        check_aws_signature(request, "ec2")
        equal((request.form["Filter.1.Name"], request.form["Filter.1.Value.1"]),
              ("tag:role", "my server"))
        if "NextToken" not in request.form:
            return "<R><reservationSet/><nextToken>2</nextToken></R>"
        return f"""<?xml version="1.0"?><R xmlns="a/b"><instancesSet><item>
          <reason/><privateIpAddress>{cloud.server.address}</privateIpAddress>
          <networkInterfaceSet><item>
            <privateIpAddress>{DECOY}</privateIpAddress>
          </item></networkInterfaceSet></item></instancesSet></R>"""

    tags = 'provider=aws tag_key=role tag_value="my server"'
    regional = f"{tags} region=eu-west-1"
    static = f'{regional} access_key_id=AKID secret_access_key="{SECRET}"'
    early = cloud.launch(static)
    early.until_log("failed to discover servers")
    cloud.routes["/"] = instances
    early.until_log("Join completed")
    cloud.join(static, wan=True)
    until("the second datacenter",
          lambda: "dc2" in cloud.server.get("/v1/catalog/datacenters"))
    cloud.join(regional, AWS_ACCESS_KEY_ID="AKID", AWS_SECRET_ACCESS_KEY=SECRET)
    cloud.join(regional, AWS_SHARED_CREDENTIALS_FILE=cloud.file(
        "shared", "[default]\naws_access_key_id = AKID\n"
        f"aws_secret_access_key = {SECRET}\n[b]\naws_access_key_id = B"))
    cloud.routes["/sts"] = guarded(
        "<C><AccessKeyId>AKID</AccessKeyId><SecretAccessKey>"
        f"{SECRET}</SecretAccessKey></C>", WebIdentityToken="jwt")
    cloud.join(regional, AWS_WEB_IDENTITY_TOKEN_FILE=cloud.file("jwt", "jwt"),
               AWS_ENDPOINT_URL_STS=f"{cloud.url}/sts")
    cloud.routes["/latest/api/token"] = guarded("v2")
    for path, reply in (
            ("dynamic/instance-identity/document", {"region": "eu-west-1"}),
            ("meta-data/iam/security-credentials/", "node"),
            ("meta-data/iam/security-credentials/node", AWS_ROLE)):
        cloud.routes[f"/latest/{path}"] = guarded(
            reply, x_aws_ec2_metadata_token="v2")
    cloud.join(tags)


@test("provider=aws finds ECS tasks with the role and region of its task")
def ecs(binary, home):
    cloud = Cloud(binary, home)
    tasks = [{"desiredStatus": "RUNNING", "tags": [{"key": "a", "value": tag}],
              "attachments": [{"details": [
                  {"name": "privateIPv4Address", "value": address}]}]}
             for tag, address in (("b", cloud.server.address), ("c", DECOY))]

    def api(request):
        check_aws_signature(request, "ecs")
        equal(request.headers["X-Amz-Security-Token"], "role")
        expected, reply = {
            "ListClusters": ({}, {"clusterArns": ["c"]}),
            "ListTasks": ({"cluster": "c", "desiredStatus": "RUNNING"},
                          {"taskArns": ["t"]}),
            "DescribeTasks": ({"cluster": "c", "tasks": ["t"],
                               "include": ["TAGS"]}, {"tasks": tasks}),
        }[request.headers["X-Amz-Target"].split(".")[1]]
        equal(json.loads(request.body), expected)
        return reply

    cloud.routes.update({
        "/": api, "/role": guarded(AWS_ROLE),
        "/task": guarded({"TaskARN": "arn:aws:ecs:eu-west-1:1:task/t"})})
    cloud.join("provider=aws service=ecs tag_key=a tag_value=b",
               ECS_CONTAINER_METADATA_URI_V4=cloud.url,
               AWS_CONTAINER_CREDENTIALS_FULL_URI=f"{cloud.url}/role")


@test("provider=gce filters by zone, tag and label")
def gce(binary, home):
    cloud = Cloud(binary, home)
    key = run("openssl", "genrsa", "2048").ok().out

    def instance(address, role):
        return {"tags": {"items": [role]}, "labels": {"role": role},
                "networkInterfaces": [{"networkIP": address}]}

    def token(request):
        message, signature = request.form["assertion"].rsplit(".", 1)
        (home / "sig").write_bytes(base64.urlsafe_b64decode(signature + "=="))
        run("openssl", "dgst", "-sha256", "-prverify", cloud.file("key", key),
            "-signature", home / "sig", stdin=message).ok()
        return {"access_token": "t"}

    cloud.routes["/token"] = token
    cloud.routes["/compute/v1/projects/p/aggregated/instances"] = guarded(
        {"items": {
            "zones/eu-a": {"instances": [instance(DECOY, "server")]},
            "zones/us-a": {"instances": [
                instance(cloud.server.address, "server"),
                instance(DECOY, "web")]}}}, authorization="Bearer t")
    account = cloud.file("account", json.dumps({
        "type": "service_account", "private_key": key, "client_email": "a@b",
        "token_uri": f"{cloud.url}/token"}))
    cloud.join("provider=gce project_name=p zone_pattern=us-.* label_key=role "
               f"label_value=server credentials_file={account}")
    for path, reply in (
            ("project/project-id", "p"),
            ("instance/service-accounts/default/token", {"access_token": "t"})):
        cloud.routes[f"/computeMetadata/v1/{path}"] = guarded(
            reply, metadata_flavor="Google")
    cloud.join("provider=gce zone_pattern=us-.* tag_value=server")


@test("provider=azure finds interfaces by tag and by scale set")
def azure(binary, home):
    cloud = Cloud(binary, home)

    def page(address, role, **more):
        ip = {"properties": {"privateIPAddress": address}}
        nic = {"tags": {"role": role}, "properties": {"ipConfigurations": [ip]}}
        return guarded({"value": [nic], **more}, authorization="Bearer t")

    cloud.routes.update({
        "/tenant/oauth2/v2.0/token":
            guarded({"access_token": "t"}, client_secret=SECRET),
        "/subscriptions/s/providers/Microsoft.Network/networkInterfaces":
            page(DECOY, "web", nextLink=f"{cloud.url}/more"),
        "/more": page(cloud.server.address, "server"),
        "/subscriptions/s/resourceGroups/g/providers/microsoft.Compute/"
        "virtualMachineScaleSets/v/networkInterfaces":
            page(cloud.server.address, "any")})
    cloud.join("provider=azure tag_name=role tag_value=server client_id=c "
               "tenant_id=tenant subscription_id=s "
               f"secret_access_key='{SECRET}'")
    cloud.routes["/metadata/identity/oauth2/token"] = guarded(
        {"access_token": "t"}, metadata="true")
    cloud.join("provider=azure resource_group=g vm_scale_set=v",
               ARM_SUBSCRIPTION_ID="s")


@test("provider=k8s finds ready pods through a kubeconfig with mutual TLS")
def k8s(binary, home):
    files = certificates(binary, home)["server"]
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(files["cert_file"], files["key_file"])
    tls.load_verify_locations(files["ca_file"])
    tls.verify_mode = ssl.CERT_REQUIRED
    cloud = Cloud(binary, home, tls)
    pods = [{"metadata": {"annotations": {
                 "consul.hashicorp.com/auto-join-port": "serf"}},
             "spec": {"containers": [{"ports": [
                 {"name": "serf", "containerPort": 1, "hostPort": 8301}]}]},
             "status": {"phase": "Running", "podIP": DECOY, "hostIP": address,
                        "conditions": [{"type": "Ready", "status": ready}]}}
            for address, ready in ((cloud.server.address, "True"),
                                   (DECOY, "False"))]
    cloud.routes["/api/v1/namespaces/mesh/pods"] = guarded(
        {"items": pods}, labelSelector="app=a,b=c", authorization="Bearer t")
    kubeconfig = f"""clusters:
- cluster:
    certificate-authority: consul-agent-ca.pem
    server: https://{cloud.host}
  name: a:b
contexts:
  - name: main  # a comment
    context:
      cluster: "a:b"
      user: me
current-context: main
users:
- name: other
  user: {{}}
- name: me
  user:
    token: t
    client-certificate: dc1-client-consul-0.pem
    client-key-data: {text64(
        (home / "dc1-client-consul-0-key.pem").read_text())}
"""
    entry = ('provider=k8s namespace=mesh label_selector="app=a,b=c" '
             'host_network=true kubeconfig=')
    cloud.join(entry + str(cloud.file("kubeconfig", kubeconfig)))
    for old, new, error in (
            ("certificate-authority", "unused", "unknown authority"),
            ("token: t", "exec:\n      command: x", '"exec" is not supported')):
        path = cloud.file("broken", kubeconfig.replace(old, new))
        cloud.launch(entry + str(path)).until_log(error)


@test("primary_gateways are discovered again at their interval")
def primary_gateways(binary, home):
    cloud = Cloud(binary, home)
    secondary = cloud.launch(
        "provider=aws tag_key=role tag_value=gateway region=eu-west-1 "
        f'access_key_id=AKID secret_access_key="{SECRET}"', wan=True,
        federation=certificates(binary, home)["server"] | {
            "datacenter": "dc2", "primary_datacenter": "dc1",
            "primary_gateways_interval": "1s",
            "connect": {"enable_mesh_gateway_wan_federation": True}})
    for address in "127.0.0.21", "127.0.0.22":
        cloud.routes["/"] = guarded(
            f"<R><instancesSet><item><privateIpAddress>{address}"
            "</privateIpAddress></item></instancesSet></R>")
        secondary.until_log(f"gateway={address}:8443")
    shown = secondary.log() + secondary.http("GET", "/v1/agent/self").ok().text
    check(SECRET not in shown, "the agent shows a credential")


@test("validate rejects other providers, unknown keys and malformed entries")
def rejected(binary, home):
    isolate_network()
    for key, entry, error in (
            ("retry_join", "provider=linode", '"linode" is not supported'),
            ("retry_join_wan", "provider=k8s lable=a", 'key "lable"'),
            ("retry_join", "provider=aws tag_key=a", "tag_value are required"),
            ("retry_join", "provider=azure tag_name=a", "set either"),
            ("retry_join", "provider=gce tag_value=a zone_pattern=(", "zone_"),
            ("retry_join", f'provider=aws region="{SECRET}', "unbalanced"),
            ("start_join", "provider=k8s", "only in retry_join")):
        path = home / "agent.json"
        path.write_text(json.dumps({
            "data_dir": str(home), "bind_addr": "127.0.0.1", "server": True,
            key: [entry]}))
        output = run(binary, "validate", path)
        contains(output.out + output.err, error)
        check(output.code and SECRET not in output.out + output.err, entry)


@test("validate -explain does not print the credentials of a provider")
def explained(binary, home):
    entry = f"provider=aws tag_key=a tag_value=b secret_access_key={SECRET[:6]}"
    output = run(binary, "validate", "-explain", str(home), "-dev",
                 f"-retry-join={entry} access_key_id=x").ok().out
    contains(output, "retry_join ")
    check(SECRET[:6] not in output, "the secret is printed")


@test("hosts enroll with auto-join in their token or in retry_join")
def enrollment(binary, home):
    cloud = Cloud(binary, home)
    server = Host(binary, "first").start()
    cloud.routes["/"] = guarded(
        f"<R><instancesSet><item><privateIpAddress>{server.address}"
        "</privateIpAddress></item></instancesSet></R>")
    entry = ("provider=aws tag_key=role tag_value=server region=eu-west-1 "
             f"access_key_id=AKID secret_access_key=key endpoint={cloud.url}")
    for name, address, retry_join in (("web1", entry, []),
                                      ("web2", f"{server.address}:1", [entry])):
        host = Host(binary, name, retry_join=retry_join,
                    token=server.new_token(Addresses=[address])["Token"])
        host.environment = {"HOME": home, "AWS_ENDPOINT_URL": cloud.url,
                            "AWS_EC2_METADATA_SERVICE_ENDPOINT": cloud.url}
        server.until_writable(host.start())


if __name__ == "__main__":
    main()

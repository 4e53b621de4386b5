"""The faults of doctor_faults_test.py.

A fault is a generator. It stages the fault and yields the affected host. It
then receives the finding's advice, and does what that says. A second `yield`
waits until the finding has disappeared. `host` is a client agent of its own,
which has a working configuration and is not started yet."""

import collections
import contextlib
import re
import resource
import shlex
import signal
import socket

from node import contains, dns_question, equal
from xds_stream import LISTENER, UNAUTHENTICATED, Stream

Fault = collections.namedtuple("Fault", "script cause advice wave")
FAULTS = []


def fault(cause, advice, wave=0):
    """`cause` and `advice` are patterns for the finding. The faults of one wave
    are staged together."""
    return lambda script: FAULTS.append(Fault(script, cause, advice, wave))


def run_advice(host, advice, **placeholders):
    """Runs the command with which the advice ends."""
    command = advice.rsplit(": praetor ", 1)[1]
    for name, value in placeholders.items():
        command = command.replace(name, value)
    output = host.cli(*shlex.split(command)).ok()
    equal(output.err, "", command)
    return output.out


def reload(host, advice, **settings):
    contains(advice, "SIGHUP")
    host.override(**settings).send(signal.SIGHUP)


def with_tokens(host, **tokens):
    return host.override(acl={"tokens": tokens}).start()


# -- TLS


@fault("RPCs fail.*(unknown ca|certificate)", "correct cert_file")
def foreign_certificate(site, host):
    reload(host, (yield host.override(
        **site.foreign_ca.issue("-client")).launch()))


@fault("RPCs fail.*certificate", "correct .*ca_file")
def wrong_ca_file(site, host):
    reload(host, (yield host.override(
        ca_file=str(site.foreign_ca.file)).launch()))


@fault("RPCs fail.*certificate required", "correct cert_file")
def missing_certificate(_, host):
    reload(host, (yield host.override(
        cert_file="", key_file="", verify_incoming=False).launch()))


@fault("certificate .* expires in", "Replace the certificate")
def expiring_certificate(site, host):
    reload(host, (yield host.override(
        **site.ca.issue("-client", "-days=2")).launch()))


@fault("CA certificate in .* expires at", "certificates from it")
def expiring_ca(site, host):
    reload(host, (yield host.override(
        **site.old_ca.issue("-client")).launch()))


@fault("lacks the DNS name server.dc1.consul", "Correct the files")
def server_renewed_as_client(site, _):
    server = site.servers[1].override(**site.client_files)
    server.send(signal.SIGHUP)
    reload(server, (yield server))


@fault("replaced both the certificate and its CA", "Restore the previous",
       wave=3)
def server_reloaded_with_foreign_files(site, _):
    server = site.servers[2].override(**site.foreign_ca.issue("-server"),
                                      ca_file=str(site.foreign_ca.file))
    server.send(signal.SIGHUP)
    reload(server, (yield server))


@fault("does not chain to a CA", "Correct cert_file", wave=2)
def server_started_with_foreign_certificate(site, _):
    server = site.servers[2].override(**site.foreign_ca.issue("-server"))
    server.kill()
    reload(server, (yield server.launch()))


# -- ACLs


@fault("agent token .*deleted", "node's identity")
def deleted_agent_token(site, host):
    token = site.node_token(host.name)
    with_tokens(host, agent=token)
    site.revoke(token)
    run_advice(host, (yield host), TOKEN=site.node_token(host.name))


@fault("lacks node:write", "node's identity")
def token_of_another_node(site, host):
    advice = yield with_tokens(host, agent=site.node_token("another"))
    run_advice(host, advice, TOKEN=site.node_token(host.name))


@fault("default token .*unknown", "Create a token")
def file_name_as_token(site, host):
    host.start().cli("acl", "set-agent-token", "default", "app.token").ok()
    run_advice(host, (yield host), TOKEN=site.reader)


@fault("NXDOMAIN.*cannot read any service", "builtin/dns")
def weak_dns_token(site, host):
    advice = yield with_tokens(host, dns=site.token())
    run_advice(host, advice, TOKEN=site.token(
        TemplatedPolicies=[{"TemplateName": "builtin/dns"}]))


@fault("registration token .*unknown", "service:write")
def unknown_registration_token(site, host):
    advice = yield with_tokens(host, config_file_service_registration="typo")
    run_advice(host, advice, TOKEN=site.service_token("shop"))


@fault("ACLs block registrations", "token that has service:write")
def service_without_token(site, host):
    yield host.override(service={"name": "shop"}).launch()
    host.override(service={"name": "shop", "token": site.service_token("shop")})
    host.cli("reload").ok()


@fault("ACLs are disabled", "enabled = true.*restart")
def disabled_acls(_, host):
    yield host.override(acl={"enabled": False}).launch()
    host.override().restart()


@fault("replicate intentions.*intention:read", "Create a token")
def weak_replication_token(site, _):
    server = site.secondary(
        "far", site.token('acl = "write" operator = "write"'))
    advice = yield server
    rules = re.search("acl = .*}", advice)[0]
    run_advice(server, advice, TOKEN=site.token(rules))


# -- the configuration and the host


@fault("failed to parse .*zz.json", "Correct the files")
def syntax_error(_, host):
    host.start().define("zz", "{")
    host.send(signal.SIGHUP)
    reload(host, (yield host))


@fault("not in effect.*ports.dns", "Restart the agent")
def setting_needs_restart(_, host):
    host.start().override(ports={"dns": 8653}).send(signal.SIGHUP)
    yield host
    host.restart()


@fault("saved service or check was lost", "Register it again")
def damaged_service_file(_, host):
    host.start().put("/v1/agent/service/register", {"Name": "saved"})
    host.kill()
    next(host.data_dir.glob("**/services/*")).write_text("damaged")
    yield host.start()
    host.put("/v1/agent/service/register", {"Name": "saved"})


@contextlib.contextmanager
def limited(host, kind, value):
    before = resource.prlimit(host.process.pid, kind)
    resource.prlimit(host.process.pid, kind, (value, before[1]))
    yield
    resource.prlimit(host.process.pid, kind, before)


@fault("write to the data directory", "repeat any registration")
def unwritable_data_dir(_, host):
    host.start().put("/v1/agent/service/register", {"Name": "first"})
    services = next(host.data_dir.glob("**/services"))
    moved = services.rename(host.home / "services")
    services.touch()
    host.http("PUT", "/v1/agent/service/register", {"Name": "second"})
    yield host
    services.unlink()
    moved.rename(services)
    host.put("/v1/agent/service/register", {"Name": "second"})


@fault("write the audit log.*too large", "free space")
def full_audit_log(_, host):
    path = host.home / "audit.json"
    path.write_text("\n" * 100_000)
    host.override(audit={"enabled": True, "sink": {"a": {"path": str(path)}}})
    with limited(host.start(), resource.RLIMIT_FSIZE, 100_000):
        host.http("PUT", "/v1/kv/audited")
        yield host
    host.put("/v1/kv/audited")


@fault("Open files .* of the limit", "leave connections open")
def leaked_connections(_, host):
    host.limits = [(resource.RLIMIT_NOFILE, 400)]
    host.override(limits={"http_max_conns_per_client": 0}).start()
    with contextlib.ExitStack() as leak:
        for _ in range(375 - host.open_files()):
            leak.enter_context(host.connect()).sendall(
                b"GET /v1/agent/services HTTP/1.1\r\nHost: localhost\r\n\r\n")
        yield host


@fault("backup failed.*backups-dc1", "backup directory")
def lost_backup_directory(site, _):
    backups = site.home / "backups-dc1"
    moved = backups.rename(site.home / "unmounted")
    backups.touch()
    leader = site.first.get("/v1/status/leader").split(":")[0]
    yield next(host for host in site.servers if host.address == leader)
    backups.unlink()
    moved.rename(backups)


# -- members


@fault("Failed members", "permanently gone")
def lost_client(site, host):
    host.start().kill()
    run_advice(site.first, (yield host), NODE=host.name)


@fault("Unhealthy servers", "Start them", wave=1)
def crashed_server(site, _):
    site.servers[2].kill()
    yield site.servers[2]
    site.servers[2].start()


# -- watches, checks and integrations


def key_watch(token, *handler):
    return [{"type": "key", "key": "k", "token": token, "args": handler}]


@fault("watch fails.*ACL not found", "Correct the watch or its token")
def watch_with_unknown_token(site, host):
    advice = yield host.override(watches=key_watch("typo", "true")).launch()
    token = site.token('key "k" { policy = "read" }')
    reload(host, advice, watches=key_watch(token, "true"))


@fault("watch handler has failed.*cat", "Repair the handler.*next change")
def failing_watch_handler(site, host):
    needed = host.home / "template"
    token = site.token('key "k" { policy = "read" }')
    yield host.override(watches=key_watch(token, "cat", str(needed))).launch()
    needed.touch()
    host.put("/v1/kv/k", b"changed")


@fault("forward DNS queries", "correct the setting")
def dead_recursor(site, host):
    host.override(recursors=[f"{host.address}:8699"]).start()
    with socket.socket(type=socket.SOCK_DGRAM) as client:
        site.traffic[host] = lambda: client.sendto(
            dns_question("example.test"), (host.address, 8600))
        advice = yield host
        del site.traffic[host]
    reload(host, advice)


@fault("send metrics.*refused", "correct its address.*restart")
def dead_metrics_collector(_, host):
    yield host.override(
        telemetry={"statsite_address": f"{host.address}:8125"}).launch()
    host.override().restart()


@fault("export traces", "correct its address and restart")
def dead_trace_collector(site, host):
    host.override(telemetry={"otlp_endpoint": f"http://{host.address}:4318",
                             "trace_slower_than": "1us"}).start()
    site.traffic[host] = lambda: host.get("/v1/agent/services")
    yield host
    del site.traffic[host]
    host.override().restart()


# -- the service mesh


def register_proxy(host, **proxy):
    host.put("/v1/agent/service/register", {
        "Kind": "connect-proxy", "Name": "web-sidecar-proxy", "Port": 21000,
        "Proxy": {"DestinationServiceName": "web", "LocalServicePort": 8080,
                  "DestinationServiceID": "web", **proxy}})


def restart_proxy(host, advice):
    token = re.search(r"SecretID: +(\S+)",
                      run_advice(host, advice, SERVICE="web"))[1]
    with Stream(host, token).subscribe(LISTENER) as stream:
        contains(stream.next(), b"public_listener")


@fault("token of web-sidecar-proxy was rejected", "Restart the proxy")
def revoked_proxy_token(site, host):
    register_proxy(host.override(ports={"grpc": 8502},
                                 acl={"token_ttl": "1s"}).start())
    token = site.service_token("web")
    with Stream(host, token).subscribe(LISTENER) as stream:
        contains(stream.next(), b"public_listener")
        site.revoke(token)
        restart_proxy(host, (yield host))


@fault("token of web-sidecar-proxy was rejected", "Restart the proxy")
def proxy_rejected_after_restart(_, host):
    register_proxy(host.override(ports={"grpc": 8502}).start())
    with Stream(host.restart(), "deleted").subscribe(LISTENER) as stream:
        equal(stream.next(), UNAUTHENTICATED)
    restart_proxy(host, (yield host))


@fault("web-sidecar-proxy.*unknown filter", "remove that setting")
def rejected_proxy_configuration(site, host):
    register_proxy(host.override(ports={"grpc": 8502}).start(),
                   Config={"protocol": "http"})
    with Stream(host, site.service_token("web")).subscribe(LISTENER) as stream:
        stream.acknowledge(LISTENER, error="unknown filter")
        yield host
        register_proxy(host)
        stream.acknowledge(LISTENER)
        yield


@fault("No port is free to expose", "Raise ports.expose_max_port")
def exhausted_expose_ports(_, host):
    host.override(ports={"expose_max_port": 21501}).start()
    host.put("/v1/agent/service/register", {"Name": "web", "Checks": [
        {"HTTP": f"http://{host.address}:8500/?{n}", "Interval": "1000h",
         "Status": "passing"} for n in range(3)]})
    register_proxy(host, Expose={"Checks": True})
    yield host
    host.override().restart()
    yield
    host.put("/v1/agent/service/deregister/web")  # no proxy serves its checks

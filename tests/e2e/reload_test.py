"""What a reload applies, what it reports, and auto_reload_config."""

import contextlib
import json
import os
import pathlib
import shutil
import signal
import socket
import ssl
import threading

from cluster import Cluster, certificates
from node import Node, check, contains, equal, is_closed, main, run, test, until

ROOT = "5a1e0c3d-77aa-4b10-9c21-0d4e6f8a1b2c"
AS_ROOT = {"X-Consul-Token": ROOT}
ACL = {"enabled": True, "default_policy": "deny",
       "tokens": {"initial_management": ROOT}}


def reload(node, **settings):
    node.define("z", settings)
    return node.put("/v1/agent/reload", headers=AS_ROOT)


def server(binary, home, **settings):
    return Node(binary, "-server", "-bootstrap", "-node=s", config=settings,
                data_dir=home / "s").start()


def new_token(node):
    return node.put("/v1/acl/token", {}, headers=AS_ROOT).json()["SecretID"]


def default_token(node):
    return node.get("/v1/acl/token/self")["SecretID"]


@test("a client agent uses reloaded tokens, and drops removed ones")
def tokens(binary, home):
    leader = server(binary, home, acl=ACL)
    client = Node(binary, "-node=c", f"-retry-join={leader.address}",
                  config={"acl": ACL, "node_meta": {"rack": "7"}},
                  data_dir=home / "c").start()
    reload(client, acl={"tokens": {"default": ROOT}})
    client.put("/v1/kv/a", b"1")
    reload(client, acl={"tokens": {"agent": ROOT, "agent_recovery": "sos"}},
           node_meta={"rack": "8"})
    equal(client.http("PUT", "/v1/kv/a").status, 403)
    client.get("/v1/agent/self?token=sos")
    until("the node is synced", lambda: leader.get(
        "/v1/catalog/nodes?node-meta=rack:8", headers=AS_ROOT))


@test("a token that was set through the API lasts until its setting changes")
def persisted_tokens(binary, home):
    node = server(binary, home, acl=ACL)
    first, second, third = (new_token(node) for _ in range(3))

    def set_token(secret):
        node.put("/v1/agent/token/default", {"Token": secret}, headers=AS_ROOT)

    reload(node, acl={"tokens": {"default": first}})
    set_token(third)
    equal(default_token(node.restart()), third)
    reload(node, acl={"tokens": {"default": second}})
    equal(default_token(node), second)
    reload(node, acl={"tokens": {"default": first}})
    equal(default_token(node.restart()), first)
    set_token(third)
    reload(node, acl={"tokens": {}})
    equal(default_token(node), third)
    equal(default_token(node.restart()), third)
    node.define("zz", {"acl": {"tokens": {"default": second}}})
    equal(default_token(node.restart()), second)
    # The files of Consul and of 0.6.0 do not say what their tokens replaced.
    (home / "s" / "acl-tokens.json").write_text(json.dumps({"default": third}))
    equal(default_token(node.restart()), third)
    node.define("zz", {"acl": {"tokens": {"default": first}}})
    equal(default_token(node.restart()), first)


@test("`encrypt` needs no restart once the keyring is saved")
def rotated_gossip_key(binary, home):
    node = server(binary, home, encrypt="pUqJrVyVRj5jsiYEkM/tFQ==")
    response = reload(node, encrypt="AAqJrVyVRj5jsiYEkM/tFQ==")
    equal(response.headers.get("X-Praetor-Restart-Required"), None)


@test("a reload names the settings that need a restart until they are undone")
def restart_required(binary):
    node = Node(binary).start()
    secret = "pUqJrVyVRj5jsiYEkM/tFQ=="
    response = reload(node, encrypt=secret, ports={"dns": 53}, ui=False,
                      log_level="info", raft_prevote_disabled=True)
    equal(response.body, b"")
    equal(response.headers["X-Praetor-Restart-Required"],
          "encrypt, ports.dns, ui_config.enabled")
    output = node.cli("reload").ok()
    equal(output.out, "Configuration reload triggered\n")
    contains(output.err, "encrypt, ports.dns")
    node.until_log("needs a restart: setting=ports.dns")
    contains(node.log(), "raft_prevote_disabled has no effect")
    check(secret not in node.log(), "the log has the gossip key")
    shown = node.get("/v1/agent/self")["DebugConfig"]
    equal((shown["DNSPort"], shown["Logging"]["LogLevel"]), (8600, "INFO"))
    node.define("z", {})
    equal(node.cli("reload").ok().err, "")


@test("a reload of a follower creates the missing bootstrap entries")
def entries(binary, home):
    cluster = Cluster(binary, home)
    node = cluster.others(cluster.leader())[0]
    node.put("/v1/config", {"Kind": "service-defaults", "Name": "a",
                            "Protocol": "grpc"})
    node.define("z", {"config_entries": {"bootstrap": [
        {"kind": "service-defaults", "name": name, "protocol": "http"}
        for name in "ab"]}})
    node.send(signal.SIGHUP)
    until("the new entry", lambda: [
        entry["Protocol"] for entry in node.get("/v1/config/service-defaults")
    ] == ["grpc", "http"])


@test("reloaded connection limits count the connections that are open")
def connection_limits(binary):
    keys = [f"{kind}_max_conns_per_client" for kind in ("http", "grpc", "rpc")]
    node = Node(binary, config={"limits": {
        **dict.fromkeys(keys, 0), "rpc_handshake_timeout": "1h"}}).start()
    with contextlib.ExitStack() as sockets:
        def connect(port):
            return sockets.enter_context(node.connect(port, "127.0.0.9"))

        ports = (8500, 8502, 8300)
        for port in ports * 5:
            connect(port)
        reload(node, limits=dict.fromkeys(keys, 4))
        for port in ports:
            check(is_closed(connect(port)), f"port {port} has no limit")
    node.until_log("rpc_max_conns_per_client exceeded")
    node.check_alive()


@test("a reload applies snapshot settings, metric filters and enable_debug")
def tuning(binary, home):
    with socket.socket(type=socket.SOCK_DGRAM) as statsd:
        statsd.bind(("127.0.0.1", 0))
        statsd.settimeout(20)
        node = server(binary, home, telemetry={
            "filter_default": False,
            "statsd_address": f"127.0.0.1:{statsd.getsockname()[1]}"})
        check(node.http("GET", "/debug/pprof/cmdline").status != 200, "debug")
        reload(node, raft_snapshot_threshold=5, enable_debug=True,
               telemetry={"prefix_filter": ["+consul.kvs"]})
        node.http("GET", "/debug/pprof/cmdline").ok()
        for _ in range(5):
            node.put("/v1/kv/a")
        contains(statsd.recv(65536), b"consul.kvs")
    until("the metric", lambda: node.put("/v1/kv/a")
          and "consul.kvs" in node.http("GET", "/v1/agent/metrics").text)
    until("a snapshot", lambda: node.get("/v1/agent/self")
          ["Stats"]["raft"]["last_snapshot_index"] != "0")


@test("auto_reload_config follows new, broken, relinked and removed files")
def auto_reload(binary, home):
    node = Node(binary, "-auto-reload-config").start()

    def expect(*names):
        until(f"the services {names}",
              lambda: tuple(node.get("/v1/agent/services")) == names)

    node.define("web", {"service": {"name": "a"}})
    expect("a")
    node.define("web", "{")
    node.until_log("Reload config failed")
    expect("a")
    (home / "b").write_text('{"service": {"name": "b"}}')
    (home / "link").symlink_to(home / "b")
    (home / "link").replace(node.config_dir / "web.json")
    expect("b")
    (node.config_dir / "web.json").unlink()
    expect()


@test("auto_reload_config renews certificates but leaves verification alone")
def auto_reload_tls(binary, home):
    old = certificates(binary, home)["server"]
    with contextlib.chdir(home):
        run(binary, "tls", "cert", "create", "-server").ok()
    files = {key: old[key] for key in ("ca_file", "cert_file", "key_file")}
    new = {key: files[key].replace("consul-0", "consul-1") for key in files}
    node = Node(binary, "-auto-reload-config", "-https-port=8501",
                config={"tls": {"https": files}})
    node.define("z", {"tls": {"internal_rpc": {**files,
                                               "verify_incoming": True}}})
    node.start()
    before = ssl.get_server_certificate((node.address, 8501))
    node.define("z", {})
    node.until_log("setting=tls.internal_rpc.verify_incoming")
    for key in ("cert_file", "key_file"):
        shutil.copy(new[key], old[key])
    until("the new certificate",
          lambda: ssl.get_server_certificate((node.address, 8501)) != before)
    equal(node.get("/v1/agent/self")["DebugConfig"]["VerifyIncomingRPC"], True)
    reload(node)
    equal(node.get("/v1/agent/self")["DebugConfig"]["VerifyIncomingRPC"], False)


@test("a reload uses the certificate that it has checked")
def checked_certificate(binary, home):
    tls = certificates(binary, home / "tls")
    node = server(binary, home, ports={"https": 8501},
                  **tls["server"] | {"verify_incoming": False})
    path = pathlib.Path(tls["server"]["cert_file"])
    checked = path.read_text()
    path.unlink()
    os.mkfifo(path)

    def replace_during_first_read():
        with open(path, "w") as pipe:
            os.replace(tls["client"]["cert_file"], path)
            pipe.write(checked)

    threading.Thread(target=replace_during_first_read, daemon=True).start()
    reload(node)
    equal(ssl.get_server_certificate((node.address, 8501)), checked)
    check("failed to reload" not in node.log(), "a file was read again")


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""The portable builds: on glibc 2.28, and in a cluster of both architectures.

scripts/test --portable builds both, and runs this file with
--bin build-portable/x86_64/dist/bin/praetor."""

import os
import shlex
import shutil
import subprocess
import tempfile
from pathlib import Path

from cluster import certificates
from isolation import isolate_network
from node import Node, check, contains, equal, main, run, test, text64, until
from peers import Certificates, Web

CA_BUNDLES = [
    "etc/ssl/certs/ca-certificates.crt",
    "etc/pki/tls/certs/ca-bundle.crt",
    "etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
    "etc/ssl/ca-bundle.pem",
    "etc/ssl/cert.pem",
]
# OpenSSL fails to initialize with this configuration.
FOREIGN_OPENSSL_CONFIG = """\
config_diagnostics = 1
openssl_conf = init
[init]
unknown_module = missing
"""
EMULATED_SECONDS = 120
# Their order depends on whether bytes are compared as signed numbers.
KEYS = ["a", "z", "%C3%A9", "%E2%82%AC", "%F0%9F%99%82"]
REPLICATED = ["/v1/kv/data/?recurse&stale", "/v1/catalog/service/web?stale",
              "/v1/config/service-splitter/web?stale"]


def build_tree(binary, architecture):
    return Path(binary).parents[3] / architecture


def write(path, text):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)


def script(path, *command):
    write(path, f'#!/bin/sh\nexec {shlex.join(map(str, command))} "$@"\n')
    path.chmod(0o755)
    return str(path)


def old_system(binary, home):
    """Returns a root directory with only glibc 2.28 and the build, and a
    command that runs praetor in it."""
    root, tree = home / "root", build_tree(binary, "x86_64")
    shutil.copytree(tree / "sysroot/lib64", root / "lib64", symlinks=True)
    shutil.copytree(tree / "dist", root / "opt/praetor")
    write(root / "etc/nsswitch.conf", "hosts: files\n")
    steps = []
    for shared in tempfile.gettempdir(), "/dev", "/proc":
        os.makedirs(f"{root}{shared}")
        steps += [shlex.join(["mount", "--rbind", shared, f"{root}{shared}"])]
    steps += ['exec /usr/sbin/chroot "$0" /opt/praetor/bin/praetor "$@"']
    user = [] if os.getuid() == 0 else ["--map-root-user"]
    return root, script(home / "old", "unshare", "--mount", *user,
                        "sh", "-ec", ";".join(steps), root)


def emulated(binary, home, page_bytes=None):
    tree = build_tree(binary, "aarch64")
    runner = [tree / "run"]
    if page_bytes:
        # With large pages, QEMU 7.2 crashes any program that loads the libdl of
        # glibc 2.28, so these servers use the cross compiler's glibc.
        runner = ["qemu-aarch64", "-cpu", "neoverse-n1", "-p", page_bytes,
                  "-L", "/usr/aarch64-linux-gnu"]
    return script(home / f"arm64-{page_bytes}", *runner,
                  tree / "dist/bin/praetor")


def until_ready(node):
    until(f"a leader at {node.address}", node.is_ready, EMULATED_SECONDS, 0.2)
    return node


def with_checks(**targets):
    return {"checks": [{"name": kind, kind: target, "interval": "1s"}
                       for kind, target in targets.items()]}


@test("a server runs with nothing but glibc 2.28, and keeps its data")
def old_server(binary, home):
    _, old = old_system(binary, home)
    node = Node(old, "-server", "-bootstrap", data_dir=home / "data",
                config={"enable_debug": True}).start()
    node.cli("kv", "put", "key", "value").ok()
    for profile in "heap", "threadcreate", "profile?seconds=1":
        node.http("GET", f"/debug/pprof/{profile}").ok()
    node.restart()
    equal(node.cli("kv", "get", "key").ok().out, "value\n")
    until("a DNS answer", lambda: node.dns("consul.service.consul").data("A"))
    contains(Path(f"/proc/{node.process.pid}/maps").read_text(), "libc-2.28")


@test("host names resolve as the system's nsswitch.conf says")
def host_names(binary, home):
    root, old = old_system(binary, home)
    with Web() as web:
        write(root / "etc/hosts", f"{web.target.split(':')[0]} check.test\n")
        target = f"check.test:{web.port}"
        node = Node(old, config=with_checks(http=f"http://{target}",
                                            tcp=target)).start()
        for kind in "http", "tcp":
            node.until_check(kind, "passing")
        command = ["kv", "put", f"-http-addr={target}", "key"]
        web.body = b"true"
        run(old, *command).ok()
        write(root / "etc/nsswitch.conf", "hosts: absent\n")
        contains(run(old, *command).err, "no such host")
        node.until_check("tcp", "critical")


@test("each distribution's CA store is found, and its openssl.cnf is ignored")
def ca_stores(binary, home):
    root, old = old_system(binary, home)
    for directory in "etc/ssl", "etc/pki/tls", "usr/lib/ssl":
        write(root / directory / "openssl.cnf", FOREIGN_OPENSSL_CONFIG)
    own = Certificates(home)
    hashed = subprocess.check_output(
        ["openssl", "x509", "-noout", "-hash", "-in", own.authority], text=True)
    with Web(own) as web:
        web.body = b"true"
        write(root / "etc/hosts", f"{web.target.split(':')[0]} check.test\n")
        url = f"https://check.test:{web.port}"
        command = ["kv", "put", f"-http-addr={url}", "key"]
        for path in *CA_BUNDLES, f"etc/ssl/certs/{hashed.strip()}.0":
            contains(run(old, *command).err, "certificate")
            write(root / path, own.authority.read_text())
            run(old, *command).ok()
            node = Node(old, config=with_checks(http=url)).start()
            node.until_check("http", "passing")
            node.kill()
            (root / path).unlink()


def write_state(node):
    for key in KEYS:
        node.put(f"/v1/kv/data/{key}?flags={2**64 - 1}", bytes(range(256)) * 9)
    node.put("/v1/catalog/register", {
        "Node": "external", "Address": "127.0.0.9",
        "Service": {"Service": "web", "Port": 65535, "Tags": ["\u00e9"]}})
    node.put("/v1/config", {"Kind": "proxy-defaults", "Name": "global",
                            "Config": {"protocol": "http"}})
    node.put("/v1/config", {
        "Kind": "service-splitter", "Name": "web",
        "Splits": [{"Weight": 33.33}, {"Weight": 66.67, "Service": "next"}]})


def state_of(node):
    return [node.http("GET", path).body for path in REPLICATED]


def until_state(node, wanted):
    until(f"the same state at {node.address}",
          lambda: state_of(node) == wanted, EMULATED_SECONDS, 0.2)


def mixed_cluster(first, others, home):
    """A leader sends its snapshot to two servers of the other architecture,
    which then take over. Returns the architecture of each server."""
    config = certificates(first, home / "tls")["server"] | {
        "encrypt": text64("k" * 32), "log_level": "INFO",
        "raft_snapshot_threshold": 20, "raft_snapshot_interval": "1s",
        "raft_trailing_logs": 5, "performance": {"raft_multiplier": 10},
        "autopilot": {"server_stabilization_time": "1s",
                      "last_contact_threshold": "5s", "min_quorum": 3}}

    def server(binary, name, flag):
        return until_ready(Node(binary, "-server", f"-node={name}", flag,
                                config=config, data_dir=home / name).launch())

    leader = server(first, "s0", "-bootstrap")
    write_state(leader)
    until("two snapshots", lambda: leader.put("/v1/kv/filler", b"x") and
          leader.log().count("wrote a snapshot") >= 2, EMULATED_SECONDS)
    wanted = state_of(leader)
    followers = [server(binary, f"s{number}", f"-retry-join={leader.address}")
                 for number, binary in enumerate(others, 1)]
    for node in followers:
        node.until_log("installed the leader's snapshot", EMULATED_SECONDS)
        until_state(node, wanted)
    until("three voters", lambda: [
        peer["Voter"] for peer in
        leader.get("/v1/operator/raft/configuration")["Servers"]
    ] == [True] * 3, EMULATED_SECONDS, 0.2)
    architectures = [node.get("/v1/agent/self")["Stats"]["runtime"]["arch"]
                     for node in (leader, *followers)]
    followers[0].put("/v1/kv/forwarded", b"x")
    archive = leader.http("GET", "/v1/snapshot").ok().body
    leader.kill()
    until("a write through the new leader", lambda: followers[0].http(
        "DELETE", "/v1/kv/data/?recurse", seconds=EMULATED_SECONDS
    ).status == 200, EMULATED_SECONDS, 0.2)
    followers[0].put("/v1/snapshot", archive, seconds=EMULATED_SECONDS)
    # The other architecture also reads the first server's data directory.
    leader.binary = others[0]
    until_ready(leader.launch())
    for node in leader, *followers:
        until_state(node, wanted)
    return architectures


@test("arm64 servers with 16 and 64 KiB pages take over from an x86-64 leader")
def from_x86(binary, home):
    others = [emulated(binary, home, kib << 10) for kib in (16, 64)]
    equal(mixed_cluster(binary, others, home), ["amd64", "arm64", "arm64"])


@test("x86-64 servers on two glibc versions take over from an arm64 leader")
def from_arm(binary, home):
    others = [binary, old_system(binary, home)[1]]
    equal(mixed_cluster(emulated(binary, home), others, home),
          ["arm64", "amd64", "amd64"])


@test("the arm64 build uses the processor's CRC instructions")
def crc_instructions(binary, home):
    trace = home / "instructions"
    node = Node(emulated(binary, home), "-server", "-bootstrap",
                data_dir=home / "data")
    # QEMU disassembles each block of code before it first runs it.
    node.environment |= {"QEMU_LOG": "in_asm", "QEMU_LOG_FILENAME": trace}
    until_ready(node.launch()).kill()
    check(b"crc32cx" in trace.read_bytes(), "no CRC instruction was executed")


if __name__ == "__main__":
    for variable in "SSL_CERT_FILE", "SSL_CERT_DIR", "OPENSSL_CONF":
        os.environ.pop(variable, None)
    isolate_network()
    main()

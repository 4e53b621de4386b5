#!/usr/bin/env python3
"""What needs no package manager: the tree for other systems, and the container
image."""

import json
import tarfile

from images import container_command, extract_image, running
from machine import enter
from node import check, contains, equal, main, Node, run, test, until
from packages import check_manual, need, pack

# The C library, which the tree for other systems leaves to them.
SYSTEM_LIBRARIES = ("libc.so", "libm.so", "libpthread.so", "ld-linux",
                    "linux-vdso")


@test("the tree for other systems brings its libraries along")
def unpacked(binary, home):
    need("patchelf")
    with tarfile.open(pack("tar", binary)) as archive:
        archive.extractall(home)
    tree, = home.iterdir()
    check_manual(tree)
    program = tree / "bin" / "praetor"
    for line in run("ldd", str(program)).ok().out.splitlines():
        check(str(tree) in line or line.split()[0].rpartition("/")[2]
              .startswith(SYSTEM_LIBRARIES), f"not in the tree: {line}")
    node = Node(str(program)).start()
    contains(node.cli("members").ok().out, node.address)


def unpack_image(kind, binary, home):
    root, settings = extract_image(pack(kind, binary), home)
    return root, settings["config"]


@test("the image runs an agent, and has the notices of its libraries")
def image(binary, home):
    root, config = unpack_image("image", binary, home)
    check(not (root / "bin/sh").exists(), "the default image has a shell")
    with running(root, config, {"datacenter": "east"},
                 config["Entrypoint"] + config["Cmd"]) as container:
        until("a member", lambda: "east" in enter(
            container, "/bin/consul", "members").out)


@test("the image with a shell runs a server and script checks without root")
def image_with_shell(binary, home):
    root, config = unpack_image("image-shell", binary, home)
    contains((root / "usr/share/doc/praetor/NOTICES").read_text(), "busybox")
    script = "id | curl -sT - http://127.0.0.1:8500/v1/kv/user"
    settings = {"server": True, "bootstrap": True, "bind_addr": "127.0.0.1",
                "enable_local_script_checks": True,
                "check": {"name": "user", "interval": "1s",
                          "args": ["/usr/bin/env", "sh", "-c", script]}}
    # The --user flag of systemd-nspawn needs getent, which the image lacks.
    # Without a pid file, the `kv get` below would count as a running daemon.
    command = ["/bin/start-stop-daemon", "-S", "-c", "praetor", "-p", "/none",
               "-x", *config["Entrypoint"], "agent"]
    with running(root, config, settings, command) as container:
        until("the check's result", lambda: "uid=100(praetor) gid=1000" in
              enter(container, "/bin/praetor", "kv", "get", "user").out)
    equal((root / "consul/data/node-id").stat().st_uid, 100, "the data's owner")


SERVER = {"server": True, "bootstrap": True}
LEADER_PROBE = ("curl -s http://127.0.0.1:8500/v1/status/leader | "
                "grep -E '\".+\"'")


def wait_for_leader(container):
    return until("a leader", lambda: enter(
        container, "/bin/sh", "-c", LEADER_PROBE).out)


@test("the entry script runs commands of praetor and other programs")
def entry_arguments(binary, home):
    root, config = unpack_image("image-shell", binary, home)
    command = container_command(root, config) + config["Entrypoint"]
    for arguments, code, expected in (
            (["version"], 0, "Praetor v"), (["--version"], 0, "Praetor v"),
            (["consul", "version"], 0, "Consul v"),
            (["watch", "-h"], 0, "praetor watch"),
            (["membres"], 127, "members"),
            (["sh", "-c", "id -u consul | jq '. + 1'; exit 3"], 3, "101"),
            (["stat", "-c%u:%g", "/consul/config"], 0, "100:1000")):
        got = run(*command, *arguments)
        contains(got.out + got.err, expected)
        equal(got.code, code, arguments)


@test("the server command of Consul's chart runs on a read-only root")
def chart_command(binary, home):
    root, config = unpack_image("image-shell", binary, home)
    (root / "consul/config/server.json").write_text(json.dumps(
        SERVER | {"data_dir": "/consul/data/own"}))
    # A first run lets systemd-nspawn create its mount points.
    run(*container_command(root, config), "/bin/true").ok()
    run("cp", "-a", root / "consul/data", home / "volume").ok()
    script = ("exec /usr/local/bin/docker-entrypoint.sh consul agent "
              "-advertise=127.0.0.1 -config-dir=/consul/config "
              "-hcl='node_name = \"pod\"'")
    command = ["--read-only", f"--bind={home}/volume:/consul/data",
               "/bin/setpriv", "--reuid=consul", "--regid=consul",
               "--clear-groups", "/bin/sh", "-ec", script]
    with running(root, config, {}, command,
                 CONSUL_DISABLE_PERM_MGMT="true") as container:
        wait_for_leader(container)
        contains(enter(container, "/bin/consul", "members").out, "pod")
    equal((home / "volume/own/node-id").stat().st_uid, 100, "the owner")


@test("the agent runs as root, until CONSUL_UID gives the data to a user")
def entry_variables(binary, home):
    root, config = unpack_image("image-shell", binary, home)
    (root / "settings").mkdir()
    (root / "settings/dns.hcl").write_text("ports { dns = 53 }")
    as_user = {"CONSUL_UID": "1234", "CONSUL_ALLOW_PRIVILEGED_PORTS": ""}
    for user, variables in ((0, {}), (1234, as_user)):
        with running(root, config, SERVER, [*config["Entrypoint"], "agent"],
                     CONSUL_DATA_DIR="/state", CONSUL_CONFIG_DIR="/settings",
                     CONSUL_BIND="-bind=127.0.0.2", **variables) as container:
            contains(wait_for_leader(container), "127.0.0.2")
            contains(enter(container, "/bin/netstat", "-lun").out, ":53 ")
            contains(enter(container, "/bin/cat", "/proc/1/status").out,
                     f"Uid:\t{user}\t")
        equal((root / "state/node-id").stat().st_uid, user, "the owner")


if __name__ == "__main__":
    main()

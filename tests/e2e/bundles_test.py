#!/usr/bin/env python3
"""What needs no package manager: the tree for other systems, and the container
image."""

import contextlib
import json
import subprocess
import tarfile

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
    """Returns the root directory and the configuration of an image."""
    need("systemd-nspawn")
    with tarfile.open(pack(kind, binary)) as archive:
        archive.extractall(home)
    manifest, = json.loads((home / "manifest.json").read_text())
    settings = json.loads((home / manifest["Config"]).read_text())
    root = home / "root"
    with tarfile.open(home / manifest["Layers"][0]) as layer:
        layer.extractall(root)
    unpacked_layer = run("sh", "-c", f"gzip -dc {home}/layer.tar | sha256sum")
    equal(settings["rootfs"]["diff_ids"],
          [f"sha256:{unpacked_layer.out.split()[0]}"], "the layer's checksum")
    contains((root / "usr/share/doc/praetor/NOTICES").read_text(), "glibc")
    check_manual(root / "usr")
    return root, settings["config"]


@contextlib.contextmanager
def running(root, config, local_config, command):
    container = subprocess.Popen(
        ["systemd-nspawn", "--quiet", "--private-network", "--register=no",
         "--keep-unit", f"--directory={root}",
         *(f"--setenv={one}" for one in config["Env"]),
         f"--setenv=CONSUL_LOCAL_CONFIG={json.dumps(local_config)}", *command],
        stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL)
    try:
        yield container
    finally:
        container.terminate()
        container.wait()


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


if __name__ == "__main__":
    main()

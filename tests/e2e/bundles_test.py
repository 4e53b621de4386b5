#!/usr/bin/env python3
"""What needs no package manager: the tree for other systems, and the container
image."""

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


@test("the image runs an agent, and has the notices of its libraries")
def image(binary, home):
    need("systemd-nspawn")
    with tarfile.open(pack("image", binary)) as archive:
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
    command = settings["config"]["Entrypoint"] + settings["config"]["Cmd"]
    container = subprocess.Popen(
        ["systemd-nspawn", "--quiet", "--private-network", "--register=no",
         "--keep-unit", f"--directory={root}",
         *(f"--setenv={one}" for one in settings["config"]["Env"]),
         '--setenv=CONSUL_LOCAL_CONFIG={"datacenter": "east"}', *command],
        stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL)
    try:
        until("a member", lambda: "east" in enter(
            container, "/bin/consul", "members").out)
    finally:
        container.terminate()
        container.wait()


if __name__ == "__main__":
    main()

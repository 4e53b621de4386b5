"""Unpacks container images and runs them with systemd-nspawn."""

import contextlib
import json
import subprocess
import tarfile

from node import contains, equal, run
from packages import check_manual, need


def extract_image(path, home):
    """Returns the root directory and the configuration of an image."""
    need("systemd-nspawn")
    with tarfile.open(path) as archive:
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
    return root, settings


def container_command(root, config, **variables):
    environment = [*config["Env"], *map("=".join, variables.items())]
    return ["systemd-nspawn", "--quiet", "--private-network", "--register=no",
            "--keep-unit", "--pipe", f"--directory={root}",
            *(f"--setenv={one}" for one in environment)]


@contextlib.contextmanager
def running(root, config, local_config, command, **variables):
    container = subprocess.Popen(
        container_command(root, config, **variables,
                          CONSUL_LOCAL_CONFIG=json.dumps(local_config))
        + command,
        stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
    try:
        yield container
    finally:
        container.terminate()
        container.wait()

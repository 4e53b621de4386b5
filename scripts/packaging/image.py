#!/usr/bin/env python3
"""Makes a container image: image.py ROOT NAME TIME OUTPUT.

Writes the archive that "docker load" and "podman load" read: a layer, which is
the tree below ROOT, what to run in it, and a manifest that names both. TIME
goes into all dates, so that the same tree gives the same image.
"""

import argparse
import datetime
import gzip
import hashlib
import io
import json
import os
import platform
import tarfile

MACHINES = {"x86_64": "amd64", "aarch64": "arm64"}
ENTRY_SCRIPT = "/usr/local/bin/docker-entrypoint.sh"
PORTS = ["8300/tcp", "8301/tcp", "8301/udp", "8302/tcp", "8302/udp",
         "8500/tcp", "8600/tcp", "8600/udp"]


def layer_of(root: str, time: int) -> bytes:
    def plain(entry: tarfile.TarInfo) -> tarfile.TarInfo:
        is_agents = f"{entry.name}/".startswith("./consul/")
        entry.uid, entry.gid = (100, 1000) if is_agents else (0, 0)
        entry.uname = entry.gname = ""
        entry.mtime = time
        return entry

    out = io.BytesIO()
    with tarfile.open(fileobj=out, mode="w") as archive:
        archive.add(root, ".", filter=plain)
    return out.getvalue()


def configuration(layer: bytes, options: argparse.Namespace) -> bytes:
    made = datetime.datetime.fromtimestamp(options.time, datetime.timezone.utc)
    has_script = os.path.exists(options.root + ENTRY_SCRIPT)
    return json.dumps({
        "created": made.strftime("%Y-%m-%dT%H:%M:%SZ"),
        "architecture": MACHINES.get(options.machine, options.machine),
        "os": "linux",
        "config": {
            "Entrypoint": [ENTRY_SCRIPT if has_script else "/bin/praetor"],
            "Cmd": ["agent", "-dev", "-client=0.0.0.0"],
            "Env": ["PATH=/usr/local/bin:/bin",
                    "PRAETOR_CONFIG_DIR=/consul/config",
                    "PRAETOR_DATA_DIR=/consul/data"],
            "ExposedPorts": {port: {} for port in PORTS},
            "Labels": dict(f"org.opencontainers.image.{one}".split("=", 1)
                           for one in options.label),
            "Volumes": {"/consul/data": {}},
        },
        "rootfs": {"type": "layers",
                   "diff_ids": [f"sha256:{hashlib.sha256(layer).hexdigest()}"]},
    }).encode()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("root")
    parser.add_argument("name")
    parser.add_argument("time", type=int)
    parser.add_argument("output")
    parser.add_argument("--machine", default=platform.machine())
    parser.add_argument("--label", action="append", default=[],
                        help="KEY=VALUE, below org.opencontainers.image")
    options = parser.parse_args()
    time = options.time
    layer = layer_of(options.root, time)
    config = configuration(layer, options)
    config_name = f"{hashlib.sha256(config).hexdigest()}.json"
    manifest = [{"Config": config_name, "RepoTags": [options.name],
                 "Layers": ["layer.tar"]}]
    files = {config_name: config,
             "layer.tar": gzip.compress(layer, 6, mtime=time),
             "manifest.json": json.dumps(manifest).encode()}
    with tarfile.open(options.output, "w") as archive:
        for path, content in files.items():
            entry = tarfile.TarInfo(path)
            entry.size = len(content)
            entry.mtime = time
            archive.addfile(entry, io.BytesIO(content))


if __name__ == "__main__":
    main()

"""images.py TOOLS DIRECTORY: packs the sandbox image, and an image with Envoy
and the test client of the gRPC services."""

import pathlib
import re
import shutil
import sys

from builds import succeed
from grpc_calls import build_dataplane
from proxies import envoy

PACKER = pathlib.Path(__file__).parents[2] / "scripts/packaging/image.py"


def pack(root, files):
    for name, source in files.items():
        target = root / name.lstrip("/")
        target.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(source, target)
    succeed(PACKER, root, f"localhost/{root.name}:test", 0, f"{root}.tar")


def main():
    tools, work = map(pathlib.Path, sys.argv[1:])
    shell = {"/bin/busybox": next(tools.glob("debian/**/bin/busybox"))}
    script = work / "sleep"
    script.write_text("#!/bin/busybox sh\nexec busybox sleep inf\n")
    script.chmod(0o755)
    # The packer makes this path the entry point.
    pack(work / "pause", shell | {"/bin/praetor": script})

    client = build_dataplane(work)
    libraries = re.findall(r"/\S+", succeed("ldd", envoy()))
    pack(work / "sidecar", shell | {path: path for path in libraries}
         | {"/bin/envoy": envoy(), "/bin/dataplane": client})


if __name__ == "__main__":
    main()

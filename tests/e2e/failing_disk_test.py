#!/usr/bin/env python3
"""A server on a device that takes writes and then cannot store them, as a thin
volume does whose pool has run out."""

import http.client
import os

from builds import need, succeed
from disks import mounted, small_disk, use_up
from node import Node, check, contains, equal, main, test

DEVICE_BYTES = 200 << 20
POOL = "24m"
# Some kernels' loop devices report a partly stored request as complete. A value
# of this size spans several requests, so that one of them fails as a whole.
VALUE_BYTES = 6 << 20


def is_acknowledged(node, value):
    try:
        return node.http("PUT", "/v1/kv/lost", value).status == 200
    except (OSError, http.client.HTTPException):
        return False


def segments(data):
    """None if the system refuses them, as it would to a restart."""
    try:
        return [one.read_bytes() for one in sorted(data.glob("raft/log/*.wal"))]
    except OSError:
        return None


@test("a server whose sync fails exits, and leaves nothing in the page cache "
      "that its disk lacks")
def exits(binary, home):
    need("mkfs.ext4")
    with small_disk(home / "pool", POOL) as pool:
        device = pool / "device"
        device.touch()
        os.truncate(device, DEVICE_BYTES)
        succeed("mkfs.ext4", "-q", "-b", "4096", "-O", "^has_journal", device)
        with mounted(home / "disk", "-o", "loop", device) as disk:
            node = Node(binary, "-server", "-bootstrap-expect=1",
                        config={"limits": {"kv_max_value_size": VALUE_BYTES}},
                        data_dir=disk / "data").start()
            node.put("/v1/kv/kept", "1")
            succeed("sync", "--file-system", disk)
            use_up(pool)
            check(not is_acknowledged(node, b"v" * VALUE_BYTES), "a lost write")
            equal(node.wait(), 1, "exit code")
            contains(node.log(), "Raft log storage failed")
            check("starting leave" not in node.log(), "it left the cluster")
            (pool / "other").unlink()
            cached = segments(disk / "data")
        # A mount namespace that another process has created meanwhile keeps
        # the file system alive. Mounting the same device would reuse its cache.
        image = home / "image"
        succeed("cp", "--sparse=always", device, image)
        with mounted(home / "disk", "-o", "loop", image) as disk:
            check(cached in (None, segments(disk / "data")),
                  "a restart would have read what is not on the disk")
            node = Node(binary, "-server", "-bootstrap-expect=1",
                        data_dir=disk / "data").start()
            equal(node.http("GET", "/v1/kv/kept?raw").ok().text, "1")


if __name__ == "__main__":
    main()

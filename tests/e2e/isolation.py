"""Moves a test into a network namespace that has only the loopback device."""

import fcntl
import functools
import os
import socket
import struct

from node import LIBC, Skipped

CLONE_NEWUSER, CLONE_NEWNET = 0x10000000, 0x40000000
SIOCSIFFLAGS, IFF_UP = 0x8914, 1
CLONE_NEWNS, MS_REC, MS_PRIVATE = 0x20000, 0x4000, 0x40000
ADMIN_DIRECTORY = "/var/lib/praetor/cluster"


def hide_installed_server():
    """The CLI uses its Unix socket by default."""
    path = ADMIN_DIRECTORY.encode()
    if os.path.isdir(path) and (
            LIBC.unshare(CLONE_NEWNS)
            or LIBC.mount(None, b"/", None, MS_REC | MS_PRIVATE, None)
            or LIBC.mount(b"tmpfs", path, b"tmpfs", 0, None)):
        raise Skipped(f"this user cannot hide {ADMIN_DIRECTORY}")


@functools.cache
def isolate_network():
    user, group = os.getuid(), os.getgid()
    if LIBC.unshare(CLONE_NEWNET) != 0:
        if LIBC.unshare(CLONE_NEWUSER | CLONE_NEWNET) != 0:
            raise Skipped("this user cannot create a network namespace")
        for name, text in (("setgroups", "deny"),
                           ("uid_map", f"{user} {user} 1"),
                           ("gid_map", f"{group} {group} 1")):
            with open(f"/proc/self/{name}", "w") as file:
                file.write(text)
    hide_installed_server()
    with socket.socket() as control:
        fcntl.ioctl(control, SIOCSIFFLAGS, struct.pack("16sH22x", b"lo",
                                                       IFF_UP))

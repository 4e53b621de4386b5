"""Small file systems for tests that fill a disk."""

import contextlib

from builds import do
from node import Skipped, kill_all, until


@contextlib.contextmanager
def mounted(folder, *what, unmount=("umount",)):
    """Mounts `what` at the folder. All agents are killed before it goes."""
    folder.mkdir(exist_ok=True)
    code, said = do("mount", *what, folder)
    if code != 0:
        raise Skipped(f"a file system of its own is refused: {said.strip()}")
    try:
        yield folder
    finally:
        kill_all()
        # The kernel releases the file behind a loop device asynchronously.
        until(f"{folder} is unmounted", lambda: do(*unmount, folder)[0] == 0)


def small_disk(folder, size):
    # Another test's mount namespace may keep a loop device on it for minutes.
    return mounted(folder, "-t", "tmpfs", "-o", f"size={size}", "none",
                   unmount=("umount", "--lazy"))


def use_up(disk):
    """Takes all room that is left, by the file "other"."""
    with (contextlib.suppress(OSError),
          open(disk / "other", "wb", buffering=0) as file):
        while file.write(b"x" * 512):
            pass

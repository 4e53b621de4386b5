#!/usr/bin/env python3
"""`praetor lock` never leaves its command running without the lock."""

import contextlib
import signal
import subprocess

from node import DEADLINE, Node, clean_environment, equal, main, test


@contextlib.contextmanager
def holding(node, *args):
    """Runs `lock` with a command that prints a line and then reads stdin."""
    with subprocess.Popen(
            [node.binary, "lock", f"-http-addr={node.address}:8500",
             "-pass-stdin", *args], env=clean_environment(SHELL="/bin/sh"),
            stdin=subprocess.PIPE, stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL) as lock:
        try:
            lock.stdout.readline()
            yield lock
        finally:
            lock.kill()


def until_commands_exit(lock):
    """The output ends when every process that inherited it has exited."""
    subprocess.run(["cat"], stdin=lock.stdout, check=True, timeout=DEADLINE)


@test("lock stops the programs that its shell has started")
def descendants(binary):
    node = Node(binary).start()
    with holding(node, "a", "(echo; exec cat); true") as lock:
        lock.terminate()
        equal(lock.wait(DEADLINE), 0, "the exit code")
        until_commands_exit(lock)
    with holding(node, "b", "echo; exec cat") as lock:
        lock.send_signal(signal.SIGKILL)
        until_commands_exit(lock)


main()

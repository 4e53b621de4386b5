#!/usr/bin/env python3
"""`praetor lock` never leaves its command running without the lock."""

import contextlib
import fcntl
import os
import signal
import subprocess
import termios

from node import DEADLINE, Node, clean_environment, equal, main, test


@contextlib.contextmanager
def holding(node, *args, **options):
    """Runs `lock` with a command that prints a line and then reads stdin."""
    with subprocess.Popen(
            [node.binary, "lock", f"-http-addr={node.address}:8500",
             "-pass-stdin", *args], env=clean_environment(SHELL="/bin/sh"),
            stdin=subprocess.PIPE, stdout=subprocess.PIPE,
            stderr=subprocess.DEVNULL, **options) as lock:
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


@test("the whole process group of the command ends after SIGKILL of lock")
def killed(binary):
    node = Node(binary).start()
    # The first cat has lost its parent, and the second ignores SIGTERM.
    command = "exec 3<&0; (cat <&3 &); (trap '' TERM; echo; cat); true"
    with holding(node, "a", command, start_new_session=True) as lock:
        lock.kill()
        until_commands_exit(lock)
    with holding(node, "b", "echo; cat; true", start_new_session=True) as lock:
        os.killpg(lock.pid, signal.SIGKILL)
        until_commands_exit(lock)


@test("a command can read the terminal, and ends after SIGKILL of lock")
def terminal(binary):
    node = Node(binary).start()
    keyboard, device = os.openpty()
    os.write(keyboard, b"typed\n")
    command = "trap '' HUP; read line </dev/tty; (echo; exec cat); true"
    with holding(node, "a", command, start_new_session=True, preexec_fn=lambda:
                 fcntl.ioctl(device, termios.TIOCSCTTY, 0)) as lock:
        lock.kill()
        until_commands_exit(lock)
    os.close(keyboard)
    os.close(device)


@test("lock kills its command when the agent freezes")
def frozen_agent(binary):
    node = Node(binary).start()
    stubborn = "trap '' TERM; echo; cat; true"
    with (holding(node, "-name=lock", "a", stubborn) as lock,
          holding(node, "-name=slot", "-n=2", "b", stubborn) as slot):
        equal({session["Name"]: bool(session["NodeChecks"])
               for session in node.get("/v1/session/list")},
              {"lock": True, "slot": False}, "the sessions with node checks")
        node.send(signal.SIGSTOP)
        for holder in (lock, slot):
            equal(holder.wait(60), 1, "the exit code")
            until_commands_exit(holder)


@test("lock fails and releases the lock if its command cannot start")
def cannot_start(binary, home):
    node = Node(binary).start()
    for flags, code in ([], 1), (["-child-exit-code"], 2):
        equal(node.cli("lock", "-shell=false", *flags, "a",
                       str(home / "missing")).code, code)
        equal(node.http("GET", "/v1/kv/a/.lock").status, 404)
    equal(node.cli("lock", "a", "exit 127").code, 0, "a command that ran")


main()

#!/usr/bin/env python3
"""Every command has working examples, prints the reason of a failed request,
and is in the generated reference and man pages."""

import contextlib
import http.server
import pathlib
import re
import shlex
import subprocess
import sys
import threading

from cli_support import all_help
from node import (
    Node,
    check,
    clean_environment,
    contains,
    equal,
    main,
    random_address,
    run,
    test,
    until,
)

SOURCES = pathlib.Path(__file__).resolve().parents[2]
PACKAGING = SOURCES / "scripts/packaging"
REASON = "No path to datacenter"

# The files that the examples read.
FILES = {"web-policy.hcl": 'service "web" { policy = "write" }',
         "web-defaults.hcl": 'Kind = "service-defaults"\nName = "web"',
         "app.hcl": 'service "{{.Name}}" { policy = "write" }',
         "web.hcl": 'service { name = "web" }',
         "legacy-rules.hcl": 'key "" { policy = "read" }',
         "app.json": '[{"key": "app/limit", "value": "MjU="}]',
         "ca.pem": "ca", "ca-key.pem": "key", "join.token": "id",
         "jwt.json": "{}", "ca.json": "{}", "config.json": "{}",
         "agent-token.txt": "secret", "token.txt": "secret", "jwt.txt": "jwt",
         "consul.token": "secret", "backup.snap": "snapshot"}


def examples(text):
    """The arguments of each example, without shell redirections."""
    section = text.partition("\nExample:\n")[2].replace("\\\n", "")
    return [shlex.split(re.sub(r" (> .*|&)$", "", line))
            for line in re.findall(r" \$ praetor (.*)", section)]


def leaf_examples(binary):
    for path, text in all_help(binary).items():
        if "\nSubcommands:\n" not in text:
            yield from ((path, words, text) for words in examples(text))


@test("the help of every command and group ends with an example of it")
def every_command_has_an_example(binary):
    check(len(all_help(binary)) > 100, "the subcommands were not found")
    for path, text in all_help(binary).items():
        check(examples(text), f"{' '.join(path)} has no example")
        for words in examples(text):
            equal(tuple(words[:len(path)]), path, "the command of an example")


@test("the flags of every example parse")
def example_flags_parse(binary):
    # An unknown flag after the others stops the command before it acts, and is
    # reported only if the flags before it were accepted.
    for command, words, _ in leaf_examples(binary):
        is_lab_verb = command == ("lab",) and not words[1].startswith("-")
        path = tuple(words[:2]) if is_lab_verb else command
        flags = [word for word in words[len(path):] if word.startswith("-")]
        equal(words[len(path):][:len(flags)], flags, "the leading flags")
        result = run(binary, *path, *flags, "-no-such-flag")
        check("not defined: -no-such-flag\n" in result.err,
              f"{words}: {result.err}")


class FailingAgent(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.send_response(500)
        self.send_header("Content-Length", str(len(REASON)))
        with contextlib.suppress(ConnectionError):  # the command was stopped
            self.end_headers()
            self.wfile.write(REASON.encode())

    do_PUT = do_POST = do_DELETE = do_GET

    def log_message(self, *_):
        pass


@contextlib.contextmanager
def failing_agent():
    address = (random_address(), 0)
    with http.server.ThreadingHTTPServer(address, FailingAgent) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield "{}:{}".format(*server.server_address)
        finally:
            server.shutdown()


def expect_reason(binary, words, home, address):
    """Some commands retry forever, so this does not wait for the exit."""
    output = home / "output"
    with output.open("w") as sink:
        process = subprocess.Popen(
            [binary, *words], cwd=home, stdin=subprocess.DEVNULL, stdout=sink,
            stderr=sink, env=clean_environment(CONSUL_HTTP_ADDR=address))
    try:
        until(f"the error of {words}", lambda: process.poll() is not None
              or REASON in output.read_text(), every=0.01)
        contains(output.read_text(), REASON, f"the output of {words}")
    finally:
        process.kill()
        process.wait()


@test("every example that sends a request prints the server's error message")
def errors_keep_their_reason(binary, home):
    for name, text in FILES.items():
        (home / name).write_text(text)
    with failing_agent() as address:
        for path, words, text in leaf_examples(binary):
            if path == ("migrate", "host"):  # it acts on this machine's units
                continue
            if path[0] == "kubernetes":  # they use the admin socket of a pod
                continue
            if "-http-addr" in text and path != ("acl", "translate-rules"):
                if path == ("connect", "envoy"):  # do not start an Envoy
                    words.append("-bootstrap")
                expect_reason(binary, words, home, address)


@test("debug and lock print the errors of their later steps")
def later_errors(binary, home):
    node = Node(binary).start()
    (home / "file").touch()
    result = node.cli("debug", "-capture=agent", f"-output={home}/file/debug")
    contains(result.err, "debug.tar.gz: not a directory")
    with subprocess.Popen(
            [binary, "lock", "-monitor-retry=0", "-shell=false", "a",
             "sh", "-c", "echo held; exec sleep 60"],
            text=True, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
            env=clean_environment(
                CONSUL_HTTP_ADDR=f"{node.address}:8500")) as holder:
        equal(holder.stdout.readline(), "held\n", "the child's output")
        node.kill()
        contains(holder.stderr.read(), "Failed to monitor the lock: Get ")


@test("a mistyped command or flag gets a suggestion instead of the usage")
def typos(binary):
    for typed, code, suggestion in (
            ("membres", 127, "praetor members"),
            ("kv gte a", 1, "praetor kv get"),
            ("kv get -recurs a", 1, "-recurse"),
            ("intention check -tokne=a web db", 2, "-token"),
            ("agent -dev -retry-jion=a", 1, "-retry-join"),
            ("sim --sede 7", 1, "-seed"),
            ("sim --shirnk", 1, "-shrink"),
            ("lab -server=3", 1, "-servers"),
            ("lab ndoes", 1, "praetor lab nodes"),
            ("lab watch -kinds=votes", 1, "-kind")):
        result = run(binary, *typed.split())
        equal((result.code, result.out), (code, ""), typed)
        contains(result.err, f"\nDid you mean {suggestion}?\n", typed)
        check(len(result.err.splitlines()) <= 3, result.err)


@test("docs/reference/cli.md is up to date")
def reference_is_current(binary):
    generated = run(sys.executable, PACKAGING / "cli_reference.py", binary,
                    "--print").ok().out
    check(generated == (SOURCES / "docs/reference/cli.md").read_text(),
          f"run scripts/packaging/cli_reference.py {binary}")


@test("the man pages show the examples line by line")
def man_pages(binary, home):
    run(sys.executable, PACKAGING / "manual.py", binary, home, DESTDIR="").ok()
    contains((home / "man1/praetor-kv.1").read_text(),
             ".nf\n  $ praetor kv get app/limit\n"
             "  $ praetor kv get \\-recurse app/\n.fi\n")


if __name__ == "__main__":
    main()

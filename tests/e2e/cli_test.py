#!/usr/bin/env python3
"""The command line without an agent: its output and its exit codes, and the
errors of an agent that cannot start."""

import base64
import json
import pathlib
import socket
import subprocess
import threading

from consul_archives import write_consul_archive
from node import (check, contains, equal, main, Node, random_address, run,
                  test)

GROUPS = ["kv", "catalog", "services", "operator", "operator raft",
          "snapshot", "intention", "acl", "tls"]

COMMANDS = ["agent", "catalog datacenters", "catalog nodes",
            "catalog services", "event", "exec", "force-leave", "info",
            "join", "keygen", "keyring", "kv delete", "kv export", "kv get",
            "kv import", "kv put", "leave", "lock", "maint", "members",
            "monitor", "operator raft list-peers", "reload", "rtt",
            "services deregister", "services register", "snapshot save",
            "snapshot restore", "validate", "version", "watch"]


@test("without a command the list of commands is printed and the code is 127")
def no_command(binary):
    got = run(binary)
    equal(got.code, 127, "exit code")
    equal(got.out, "", "standard output")
    contains(got.err, "Usage: praetor [--version] [--help] <command> [<args>]")
    for name in ("agent", "kv", "members", "watch"):
        contains(got.err, f"\n    {name} ")


@test("an unknown command is named and the code is 127")
def unknown_command(binary):
    got = run(binary, "bogus")
    equal((got.code, got.out), (127, ""), "exit code and output")
    contains(got.err, "Unknown command: bogus\n")


@test("help that is asked for goes to standard output and is no failure")
def top_help(binary):
    for flag in ("-h", "-help", "--help"):
        got = run(binary, flag)
        equal((got.code, got.err), (0, ""), f"{flag}: code and error output")
        contains(got.out, "Available commands are:")


@test("the version is printed by the command and by its flags alike")
def version(binary):
    wanted = run(binary, "version").ok().out
    check(wanted.startswith("Praetor v"), f"the version is {wanted!r}")
    contains(wanted, "Protocol 2 spoken by default")
    for flag in ("-v", "-version", "--version"):
        equal(run(binary, flag).ok().out, wanted, flag)


def named_consul(binary, home):
    """The same program under the name that scripts of Consul's users call."""
    link = home / "consul"
    link.symlink_to(pathlib.Path(binary).resolve())
    return str(link)


@test("called by the name consul, the program presents itself as Consul does")
def by_the_name_of_consul(binary, home):
    consul = named_consul(binary, home)
    said = run(consul, "version").ok().out
    check(said.startswith("Consul v1.22.0\nProtocol 2 spoken"), said)
    about = json.loads(run(consul, "version", "-format=json").ok().out)
    equal(about["Version"], "1.22.0", "the version in JSON")
    contains(run(consul).err, "Usage: consul [--version] [--help] <command>")
    contains(run(consul, "kv", "-h").out, "Usage: consul kv <subcommand>")
    contains(run(consul, "kv", "get", "-h").out, "Usage: consul kv get ")
    said = run(consul, "agent", "-zz").err
    check(said.startswith("flag provided but not defined: -zz\n"
                          "Run 'consul agent -h'"), said)
    node = Node(consul).start()
    node.until_log("==> Consul agent running!\n")
    for line in ("==> Starting Consul agent...\n",
                 "           Version: '1.22.0'\n"):
        contains(node.log(), line)


@test("a shell completes commands and flags")
def completion(binary):
    def choices(line):
        got = run(binary, "x", "y", COMP_LINE=line, COMP_POINT=str(len(line)))
        return got.ok().out.split()
    equal(choices("praetor kv p"), ["put"], "a command")
    equal(choices("praetor members -se"), ["-segment"], "a flag")


@test("praetor tells the release of Consul that it speaks for, too")
def hint_of_the_release(binary):
    lines = run(binary, "version").ok().out.splitlines()
    equal(lines[1], "Consul v1.22.0", "the second line")


@test("an import with a fault names it and writes nothing")
def faulty_import(binary, home):
    node = Node(binary).start()
    got = node.cli("kv", "import", json.dumps([
        {"key": "a", "value": "NQ=="}, {"key": "b", "flags": "42"}]))
    equal(got.code, 1, "exit code")
    contains(got.err, 'entry 2 (key "b"): the field "flags" is the string')
    equal(node.cli("kv", "get", "-keys").ok().out, "", "keys")
    # PowerShell's ">" writes UTF-16, with a mark and its own line ends.
    saved = home / "keys.json"
    saved.write_text('[\n{"KEY": "\u00fc", "Flags": 42, "Value": "NQ=="}]\n',
                     encoding="utf-16", newline="\r\n")
    node.cli("kv", "import", f"@{saved}").ok()
    contains(node.cli("kv", "get", "-detailed", "\u00fc").ok().out,
             "Flags            42")


@test("an archive of a later Consul is restored, and what is left out is named")
def later_archive(binary, home):
    archive = str(home / "later.snap")
    write_consul_archive(archive, [
        (32, {"Service": {"Name": "web"}, "IP": "240.0.0.1"}),
        (34, {"Kind": "typical", "Name": "web"}),
        (99, {"What": "nobody knows yet"}),
        (2, {"Key": "kept", "Value": "yes", "ModifyIndex": 50})])
    contains(run(binary, "snapshot", "inspect", archive).ok().out, "2-90-1")
    node = Node(binary).start()
    got = node.cli("snapshot", "restore", archive)
    equal((got.code, got.out), (0, "Restored snapshot\n"), "code and output")
    contains(got.err, "records of kind 99 (1), virtual IPs of services (1)")
    equal(node.cli("kv", "get", "kept").ok().out, "yes\n", "the key")


@test("a name with a line break forges no row")
def forged_row(binary):
    node = Node(binary).start()
    node.put("/v1/catalog/register",
             {"Node": "a\nb  \x1b[31m", "Address": "10.0.0.9"})
    rows = node.cli("catalog", "nodes").ok().out.splitlines()
    equal(len(rows), 3, "rows")
    contains(rows[1], "a\\nb  \\x1b[31m")


@test("a group without its subcommand lists them and fails; with -h it works")
def groups(binary):
    for name in GROUPS:
        got = run(binary, *name.split())
        equal((got.code, got.out), (1, ""), f"{name}: code and output")
        contains(got.err, f"Usage: praetor {name} <subcommand>")
        asked = run(binary, *name.split(), "-h")
        equal((asked.code, asked.err), (0, ""), f"{name} -h")
        equal(asked.out, got.err, f"the help of {name}")


@test("every command explains itself with -h and refuses an unknown flag")
def each_command(binary):
    for name in COMMANDS:
        got = run(binary, *name.split(), "-h")
        equal(got.code, 0, f"{name} -h")
        contains(got.out + got.err, "praetor " + name, f"the help of {name}")
        refused = run(binary, *name.split(), "-no-such-flag")
        equal(refused.code, 1, f"{name} -no-such-flag")
        contains(refused.err, "flag provided but not defined: -no-such-flag",
                 name)


@test("nobody listening is said in one line, with the address, and code 1")
def connection_refused(binary):
    address = f"{random_address()}:8500"
    flag = f"-http-addr={address}"
    for words in (["kv", "get", flag, "x"], ["members", flag], ["info", flag],
                  ["catalog", "services", flag], ["reload", flag],
                  ["leave", flag], ["maint", flag]):
        got = run(binary, *words)
        equal((got.code, got.out), (1, ""), f"{words[0]}: code and output")
        contains(got.err, f"dial tcp {address}: connect: connection refused")
        equal(got.err.count("\n"), 1, f"{words[0]}: lines")


@test("the address is taken from the environment, and a flag beats it")
def environment(binary):
    one, other = (f"{random_address()}:8500" for _ in range(2))
    for name in ("PRAETOR_HTTP_ADDR", "CONSUL_HTTP_ADDR"):
        contains(run(binary, "members", **{name: one}).err, f"tcp {one}:",
                 name)
        contains(run(binary, "members", f"-http-addr={other}",
                     **{name: one}).err, f"tcp {other}:", name)


@test("a server that speaks no HTTP is an error and not a crash")
def no_http(binary):
    with socket.create_server((random_address(), 0)) as server:
        server.settimeout(30)
        host, port = server.getsockname()
        def serve():
            client, _ = server.accept()
            with client:
                client.recv(4096)
                client.sendall(b"\0\1\2\3 this is no HTTP\r\n\r\n")

        other = threading.Thread(target=serve)
        other.start()
        got = run(binary, "kv", "get", f"-http-addr={host}:{port}", "x")
        other.join()
    equal((got.code, got.out), (1, ""), "exit code and output")
    check(got.err.startswith("Error querying Consul agent: "), got.err)


@test("wrong arguments are refused before anybody is asked")
def arguments(binary):
    for words, said in (
            (["kv", "get"], "Error! Missing KEY argument"),
            (["kv", "put"], "Error! Missing KEY argument"),
            (["kv", "delete"], "Error! Missing KEY argument"),
            (["kv", "delete", "-cas", "x"],
             "Must specify -modify-index with -cas!"),
            (["kv", "put", "/x", "y"], "Key must not begin with a '/'"),
            (["kv", "get", "a", "b", "c"], "Too many arguments"),
            (["members", "-status=("], "Failed to compile status regexp")):
        got = run(binary, *words, CONSUL_HTTP_ADDR="127.0.0.1:1")
        equal((got.code, got.out), (1, ""), f"{words}: code and output")
        contains(got.err, said)


@test("keygen draws 32 bytes, others each time")
def keygen(binary):
    keys = {run(binary, "keygen").ok().out.strip() for _ in range(3)}
    equal(len(keys), 3, "different keys")
    equal({len(base64.b64decode(key)) for key in keys}, {32}, "sizes")


@test("validate accepts good files and names what is wrong in others")
def validate(binary, home):
    good = home / "good.json"
    good.write_text(json.dumps({
        "data_dir": str(home), "service": {"name": "web", "port": 80}}))
    equal(run(binary, "validate", str(home)).ok().out,
          "Configuration is valid!\n", "output")
    equal(run(binary, "validate", "-quiet", str(home)).ok().out, "", "-quiet")
    good.unlink()
    for text, said in (('{"bogus": 1}', "invalid config key bogus"),
                       ('{"server":', "unexpected end of JSON input"),
                       ('{"data_dir": "/x", "ports": {"dns": 70000}}',
                        "port"),
                       ('{"data_dir": "/x", "datacenter": "a b"}',
                        "datacenter")):
        (home / "bad.json").write_text(text)
        got = run(binary, "validate", str(home))
        equal(got.code, 1, f"exit code for {text}")
        contains(got.out + got.err, "Config validation failed")
        contains((got.out + got.err).lower(), said.lower())


@test("validate without a path, or with one that is not there, fails")
def validate_nothing(binary, home):
    equal(run(binary, "validate").code, 1, "exit code without a path")
    missing = str(home / "missing")
    got = run(binary, "validate", missing)
    equal(got.code, 1, "exit code")
    contains(got.out + got.err, missing)


def start_and_fail(binary, *flags, config=None):
    """Starts an agent that must end by itself; returns its code and log."""
    node = Node(binary, *flags, config=config, data_dir=None)
    if not any(flag == "-dev" for flag in flags):
        node.flags.remove("-dev")
    node.launch()
    try:
        return node.wait(), node.log()
    except subprocess.TimeoutExpired:
        raise AssertionError("the agent runs instead of refusing "
                             f"{config or flags}") from None


def check_refused(binary, text, said):
    code, log = start_and_fail(binary, "-dev", config=text)
    equal(code, 1, f"exit code for {text}")
    contains(log, said, f"what it says about {text}")
    check("Praetor agent running" not in log, f"{text} was taken")


@test("an agent whose configuration is broken prints the error and exits 1")
def broken_configuration(binary):
    for text, said in (('{"bogus": 1}', "invalid config key bogus"),
                       ('{"server":', "unexpected end of JSON input"),
                       ('{"log_level": "LOUD"}', "Invalid log level: LOUD"),
                       ('{"node_id": "x"}', "uuid string is wrong length")):
        check_refused(binary, text, said)


@test("a service without a name in a file ends the start with an error")
def nameless_service(binary):
    check_refused(binary, '{"service": {"port": 80}}', "Service name missing")


@test("a check without a name in a file ends the start with an error")
def nameless_check(binary):
    check_refused(binary, '{"check": {"ttl": "10s"}}', "CheckID missing")


@test("a check without an interval in a file ends the start with an error")
def check_without_interval(binary):
    check_refused(
        binary, '{"service": {"name": "a", "check": {"http": "x"}}}',
        "Interval must be > 0 for Script, HTTP, or TCP checks")


@test("an agent without -dev asks for a data directory")
def no_data_directory(binary):
    code, log = start_and_fail(binary)
    equal(code, 1, "exit code")
    contains(log, "==> data_dir cannot be empty")


@test("an agent refuses what this version cannot do instead of starting")
def unsupported_agent(binary, home):
    for flags, said in (
            (["-dev", "-hcl=acl { enabled = true default_policy = 'x' }"
              .replace("'", '"')], "Unsupported default ACL policy: x"),
            ([f"-data-dir={home}", "-encrypt=AAAA"],
             "key size must be 16, 24 or 32 bytes"),
            ):
        code, log = start_and_fail(binary, *flags)
        equal(code, 1, f"exit code of {flags}")
        contains(log, said, f"what {flags} prints")


@test("an agent refuses an unknown flag and a stray word")
def agent_flags(binary):
    code, log = start_and_fail(binary, "-dev", "-no-such-flag")
    equal(code, 1, "exit code")
    contains(log, "flag provided but not defined: -no-such-flag")
    code, log = start_and_fail(binary, "-dev", "stray")
    equal(code, 1, "exit code")
    contains(log, "stray")


@test("an agent that may not listen where it is told says where and why")
def address_not_here(binary):
    code, log = start_and_fail(binary, "-dev", "-client=192.0.2.1")
    equal(code, 1, "exit code")
    contains(log, "192.0.2.1:")
    contains(log, "cannot assign requested address")


if __name__ == "__main__":
    main()

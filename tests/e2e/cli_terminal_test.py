#!/usr/bin/env python3
"""What commands print on a terminal, and the list of a service's instances."""

import contextlib
import json
import os
import pty
import subprocess
import termios

from cli_support import json_server
from node import (DEADLINE, Node, check, clean_environment, contains, equal,
                  main, random_address, run, test, until)

HOSTILE = "x\x1b[2J\x9b\u202e\u2066\ry\nFORGED"


def on_terminal(node, *words, width=80):
    screen, device = pty.openpty()
    termios.tcsetwinsize(device, (24, width))
    environment = clean_environment(PRAETOR_HTTP_ADDR=f"{node.address}:8500")
    output = b""
    with subprocess.Popen(["timeout", str(DEADLINE), node.binary, *words],
                          stdin=subprocess.DEVNULL, stdout=device,
                          stderr=device, env=environment):
        os.close(device)
        with contextlib.suppress(OSError):  # the command has exited
            while chunk := os.read(screen, 65536):
                output += chunk
    os.close(screen)
    return output.decode().replace("\r\n", "\n")


def register(node, host, *checks, **service):
    node.put("/v1/catalog/register", {
        "Node": host, "Address": "10.0.0.1", "NodeMeta": {"note": HOSTILE},
        "Service": {"Service": "web", "Port": 80, **service},
        "Checks": [{"Name": "probe", **fields} for fields in checks]})


@test("stored text cannot control a terminal, and pipes get exact values")
def hostile_text(binary):
    node = Node(binary, config={"acl": {
        "enabled": True,
        "tokens": {"initial_management": "root", "default": "root"}}}).start()
    until("ACLs", lambda: node.cli("kv", "put", "a", HOSTILE).code == 0)
    register(node, "h", {"Status": "critical", "Output": HOSTILE},
             Tags=[HOSTILE])
    node.put("/v1/acl/policy", {"Name": "p", "Description": HOSTILE,
                                "Rules": "# \x1b[2J\u202e"})
    node.put("/v1/acl/token", {"Description": HOSTILE})
    node.cli("maint", "-enable", f"-reason={HOSTILE}").ok()
    node.cli("intention", "create", f"-meta=a={HOSTILE}", "a", "b").ok()
    for command in ("kv get a", "kv get -recurse", "kv get -recurse -detailed",
                    "catalog services -tags",
                    "catalog nodes -detailed", "catalog instances web", "maint",
                    "acl policy read -name=p", "acl token list", "doctor",
                    "intention get a b", "watch -type=checks"):
        text = on_terminal(node, *command.split())
        contains(text, "\\u202e", command)
        check(not set(text) & set("\x1b\x9b\u202e\u2066\r"), ascii(text))
        check(command == "kv get a" or "\nFORGED" not in text, text)
    contains(node.cli("kv", "get", "a").out, "\x1b[2J\x9b\u202e")
    contains(node.cli("catalog", "services", "-tags").out, "\\u202e\\u2066")


@test("doctor wraps its findings on a terminal only")
def wrapping(binary):
    node = Node(binary).start()
    register(node, "h", {"Status": "critical", "Output": "disk full " * 9})
    piped = node.cli("doctor").out
    check(max(map(len, piped.splitlines())) > 80, piped)
    for width in 50, 80:
        text = on_terminal(node, "doctor", width=width)
        check(max(map(len, text.splitlines())) <= width, text)
        contains(" ".join(text.split()), "disk full " * 5)


@test("a flag after an argument is reported without its value")
def late_flag(binary):
    node = Node(binary).start()
    contains(on_terminal(node, "kv", "get", "a", "-recurse"),
             "-recurse was read as an argument")
    refusal = node.cli("kv", "put", "a", "-token=secret").err
    contains(refusal, "-token must precede the first argument")
    equal("secret" in refusal, False, refusal)
    equal(node.cli("kv", "put", "--", "a", "-token=secret").ok().err, "")


@test("catalog instances lists each instance with its worst check")
def instances(binary):
    node = Node(binary).start()
    warning = {"Status": "warning", "Output": "slow\n", "ServiceID": "web"}
    register(node, "a", Tags=["v2"], Address="fd00::1")
    register(node, "b", warning)
    register(node, "c", warning, {"Name": "disk", "Status": "critical"})
    register(node, "d", {"CheckID": "_node_maintenance", "Status": "critical",
                         "Name": "Maintenance", "Notes": "kernel"})
    equal(node.cli("catalog", "instances", "web").ok().out, """\
Node  ID   Address       Health       Reason
a     web  [fd00::1]:80  passing      -
b     web  10.0.0.1:80   warning      probe: slow
c     web  10.0.0.1:80   critical     disk
d     web  10.0.0.1:80   maintenance  Maintenance: kernel
""")
    for flag, health in ("-tag=v2", "passing"), ("-filter=Node.Node==c",
                                                 "critical"):
        found = node.cli("catalog", "instances", "-format=json", flag, "web")
        equal([entry["Health"] for entry in json.loads(found.out)], [health])
    contains(node.cli("catalog", "instances", "db").ok().err,
             'No instances of "db"')


@test("catalog instances shows the true health of an instance that is held")
def held(binary):
    address = random_address()
    instance = {"HeldByFloor": True,
                "Checks": [{"Name": "probe", "Status": "critical"}]}
    with json_server(address, {"/v1/health/service/web": [instance]}) as port:
        contains(run(binary, "catalog", "instances",
                     f"-http-addr={address}:{port}", "web").ok().out,
                 "critical  (held by the floor) probe")


main()

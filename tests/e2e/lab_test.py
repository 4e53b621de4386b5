#!/usr/bin/env python3
"""The command `praetor lab`: its faults as a program meets them, its stories,
and the files for four languages."""

import contextlib
import http.client
import json
import os
import pathlib
import signal
import socket
import subprocess
import sys
import time
import unittest.mock

from builds import need, succeed
from node import (
    DEADLINE,
    Answer,
    check,
    contains,
    dns_decode,
    dns_question,
    equal,
    main,
    run,
    test,
    until,
)

ROOT = pathlib.Path(__file__).resolve().parent.parent.parent
LANGUAGES = ROOT / "scripts" / "lab"
STORIES = sorted((ROOT / "tests" / "sim" / "scripts").glob("*.sim"))
sys.path.insert(0, str(LANGUAGES / "python"))
sys.dont_write_bytecode = True


def start(binary, *flags):
    from praetor_lab import Lab
    os.environ["PRAETOR_BIN"] = binary
    return Lab(*flags)


def start_in(folder, binary, *flags):
    with unittest.mock.patch.dict(os.environ, TMPDIR=str(folder)):
        return start(binary, *flags)


def writer_of(log):
    """The process whose output is that file."""
    for one in pathlib.Path("/proc").iterdir():
        with contextlib.suppress(OSError, ValueError):
            if (one / "fd" / "1").samefile(log):
                return int(one.name)
    raise AssertionError(f"nobody writes {log}")


def in_both(sentence):
    """A test of both kinds of labs; it gets the flags that choose one."""
    def keep(function):
        test(f"{sentence}, in one process")(lambda binary: function(binary))
        test(f"{sentence}, among real agents")(
            lambda binary: function(binary, "-processes"))

    return keep


def ask(address, method, path, body=None, **options):
    """An answer, or None from a node that refuses or stays silent."""
    client = http.client.HTTPConnection(
        address, timeout=options.get("seconds", DEADLINE))
    try:
        client.request(method, path, body, options.get("headers", {}))
        got = client.getresponse()
        return Answer(got.status, got.headers, got.read())
    except (OSError, http.client.HTTPException):
        return None
    finally:
        client.close()


def value_at(address, path):
    got = ask(address, "GET", f"/v1/kv/{path}")
    return got and got.text


def addresses_of(node, name):
    host, port = node["DNS"].split(":")
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as client:
        client.settimeout(DEADLINE)
        client.sendto(dns_question(name), (host, int(port)))
        return dns_decode(client.recv(65536)).data("A")


def refusal_of(lab, *steps):
    got = ask(lab.control, "POST", "/v1/lab/steps", "\n".join(steps))
    return got.status, got.text


def split_and_heal(lab):
    old = lab.address("leader")
    ask(old, "PUT", "/v1/kv/x", "1").ok()
    lab.do("remember leader as old", "isolate old",
           "expect within 30s leader is not old")
    ask(lab.address("leader"), "PUT", "/v1/kv/x", "2").ok()
    equal(value_at(old, "x?raw&stale"), "1", "what the old leader knows")
    lab.do("heal")
    until("the old leader follows", lambda: value_at(old, "x?raw&stale") == "2")


def pause_and_crash(lab):
    client = lab.address("d")
    ask(client, "PUT", "/v1/kv/y", "kept").ok()
    lab.do("pause d")
    equal(ask(client, "GET", "/v1/agent/self", seconds=0.3), None, "paused")
    lab.do("resume d", "crash a", "crash b", "crash c")
    equal([one["State"] for one in lab.nodes()], ["down"] * 3 + ["up"])
    equal(ask(lab.address("a"), "GET", "/v1/agent/self"), None, "crashed")
    lab.do("restart a", "restart b", "restart c", "wait leader 30s")
    until("the value is back", lambda: value_at(client, "y?raw") == "kept")


@test("a program sees a split, a pause and crashes in a simulated lab")
def simulated_faults(binary):
    with start(binary, "-clients=1") as lab:
        split_and_heal(lab)
        pause_and_crash(lab)


@test("a program sees the same among real agents, which end with the lab")
def real_faults(binary, home):
    with start_in(home, binary, "-clients=1", "-processes") as lab:
        split_and_heal(lab)
        pause_and_crash(lab)
    equal(list(home.iterdir()), [], "what the lab has left")


@test("a real leader that gets no processor for a moment stays the leader")
def stalled(binary, home):
    with start_in(home, binary, "-processes") as lab:
        lab.do("transfer to a", "expect within 5s leader is a")
        term = lab.nodes()[0]["Term"]
        leader = writer_of(next(home.glob("*/a.log")))
        os.kill(leader, signal.SIGSTOP)
        time.sleep(0.6)  # longer than any election timeout
        os.kill(leader, signal.SIGCONT)
        lab.do("put x 1")
        equal({one["Term"] for one in lab.nodes()}, {term}, "the terms")


@in_both("a clock's leap ends its own node's check, and time ends the other")
def clocks(binary, *kind):
    def status_at(node):
        return ask(lab.address(node), "GET",
                   "/v1/agent/checks").ok().json()["job"]["Status"]

    with start(binary, "-servers=1", "-clients=2", *kind) as lab:
        for node, ttl in (("b", "1h"), ("c", "1m")):
            ask(lab.address(node), "PUT", "/v1/agent/check/register",
                json.dumps({"Name": "job", "TTL": ttl,
                            "Status": "passing"})).ok()
        lab.do("clock b +61m")
        until("the end of b's check", lambda: status_at("b") == "critical")
        equal(status_at("c"), "passing", "the check of c")
        lab.do("skip 61s")
        until("the end of c's check", lambda: status_at("c") == "critical")


@in_both("keys end by the lab's hastened time")
def hastened(binary, *kind):
    with start(binary, "-speed=20", *kind) as lab:
        ask(lab.address("b"), "PUT", "/v1/kv/x?ttl=100s", "1").ok()
        lab.do("wait 100s", "expect within 10s get x = nothing")


@in_both("a server whose log has rotted stays down")
def rots(binary, *kind):
    with start(binary, "-servers=1", *kind) as lab:
        lab.do("repeat 30", "put x " + "v" * 1000, "end", "crash a",
               "disk a rot", "restart a", "expect within 10s a is down")


@in_both("servers come back after all of them were down for a minute")
def outage(binary, *kind):
    with start(binary, *kind) as lab:
        lab.do("put x 1", "crash a", "crash b", "crash c", "skip 1m",
               "restart a", "restart b", "wait leader 30s",
               "expect within 10s get x = 1")


@test("a service leaves DNS when its check runs out, or its node is cut off")
def discovery(binary):
    with start(binary, "-clients=2") as lab:
        for node, ttl in (("d", "1h"), ("e", "10m")):
            ask(lab.address(node), "PUT", "/v1/agent/service/register",
                json.dumps({"Name": "web", "Port": 80, "Check": {
                    "TTL": ttl, "Status": "passing"}})).ok()
        server = lab.nodes()[0]
        for steps, count in ((["skip 5s"], 2), (["skip 11m"], 1),
                             (["isolate d", "skip 1m"], 0),
                             (["heal", "skip 3m"], 1)):
            lab.do(*steps)
            equal(len(addresses_of(server, "web.service.consul")), count,
                  f"addresses after {steps}")


@test("a client agent leaves a server that is cut off from the other servers")
def leaderless_server(binary):
    with start(binary, "-clients=9", "-speed=20") as lab:
        clients = [one["HTTP"] for one in lab.nodes()[3:]]
        lab.do("cut a | b c", "wait 5s")
        for one in clients:
            check(any(ask(one, "PUT", "/v1/kv/x", "1").status == 200
                      for _ in range(3)), f"{one} fails again and again")


@test("the next two appends from one node to another are lost, and no others")
def single_messages(binary):
    with start(binary) as lab:
        other = next(one["Name"] for one in lab.nodes()
                     if one["Role"] == "server")
        watch = http.client.HTTPConnection(lab.control, timeout=DEADLINE)
        watch.request("GET", f"/v1/lab/messages?kind=appends&to={other}")
        lines = watch.getresponse()
        lab.do(f"drop next 2 appends from leader to {other}", "put x 1",
               f"expect within 10s get x = 1 stale on {other}")
        seen = [lines.readline().decode() for _ in range(3)]
        equal([one.endswith(": lost\n") for one in seen], [True, True, False],
              f"lost of {seen}")
        watch.close()


@in_both("full disks refuse writes, and slow ones make them wait")
def disks(binary, *kind):
    with start(binary, "-servers=1", *kind) as lab:
        node = lab.address("a")
        lab.do("disk a slow 2s")
        equal(ask(node, "PUT", "/v1/kv/x", "1", seconds=0.3), None, "slow")
        lab.do("disk a ok", "skip 5s", "disk a full")
        equal(ask(node, "PUT", "/v1/kv/x", "2" * 9000).status, 500, "full")
        lab.do("disk a ok", "skip 30s", "expect within 10s put x 3")


@in_both("every story that is shipped ends well")
def stories(binary, *kind):
    for one in STORIES:
        contains(run(binary, "lab", "-speed=20", *kind, f"-script={one}",
                     seconds=120).ok().out, "passed", str(one))


@test("every route of the API is answered by a server and by a client agent")
def routes(binary):
    paths = json.loads(run(binary, "openapi").ok().out)["paths"]
    with start(binary, "-clients=1") as lab:
        for node in ("a", "d"):
            for path, methods in paths.items():
                if path == "/v1/agent/leave":
                    continue
                for method in set(methods) & {"get", "put", "post", "delete"}:
                    ask(lab.address(node), method.upper(),
                        path.replace("{", "").replace("}", ""), "{}",
                        seconds=0.5)
        ask(lab.address("d"), "PUT", "/v1/kv/x", "1").ok()


@test("the command line gives faults, and mistakes are named")
def command_line(binary):
    with start(binary) as lab, start(binary) as second:
        check(lab.control != second.control, "two labs share an address")
        here = {"PRAETOR_LAB_ADDR": lab.control}
        run(binary, "lab", "do", "crash", "c", **here).ok()
        contains(run(binary, "lab", "nodes", **here).ok().out, "down")
        wrong = run(binary, "lab", "do", "crash", "z", **here)
        equal(wrong.code, 1, "exit code")
        contains(wrong.err, "a to c")
        equal(refusal_of(lab, "nodes 5")[0], 400, "a step that sets up")
        equal(refusal_of(lab, "expect c is up")[0], 409, "a wrong expectation")
        equal(ask(lab.control, "POST", "/v1/lab/steps", "crash a", headers={
            "Origin": "http://elsewhere.example"}).status, 403, "another site")
    for flag, why in (("-servers=0", "from 1 to 9"), ("-speed=0", "0.01"),
                      ("-clients=99", "at most 26")):
        contains(run(binary, "lab", flag).err, why)
    contains(run(binary, "lab", "agent", "-dev").err, "internal command")


@test("a lab ends with the program that started it")
def ends_alone(binary):
    done = subprocess.run([binary, "lab", "-until-eof"], input=b"", check=True,
                          stdout=subprocess.DEVNULL, timeout=DEADLINE)
    equal(done.returncode, 0, "exit code")


def finds_two_holders(binary, language, *command):
    told = succeed(*command, cwd=LANGUAGES / language, PRAETOR_BIN=binary)
    equal(told.splitlines()[-2:],
          ["without the fencing number the first worker writes last",
           "with the fencing number the second worker writes last"])


@test("Python finds two holders of a lock")
def in_python(binary):
    finds_two_holders(binary, "python", sys.executable, "-B", "fencing.py")


@test("JavaScript finds two holders of a lock", extended=True)
def in_javascript(binary):
    need("node")
    finds_two_holders(binary, "javascript", "node", "fencing.mjs")


@test("Go finds two holders of a lock", extended=True)
def in_go(binary):
    need("go")
    finds_two_holders(binary, "go", "go", "run", "./fencing")


@test("Java finds two holders of a lock", extended=True)
def in_java(binary, home):
    need("javac", "java")
    succeed("javac", "-Xlint:all", "-d", home, *LANGUAGES.glob("java/*.java"))
    finds_two_holders(binary, "java", "java", "-cp", home, "Fencing")


if __name__ == "__main__":
    main()

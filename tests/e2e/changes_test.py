#!/usr/bin/env python3
"""What has changed, and the way back: `praetor changes`, and `praetor kv`
with history, diff and restore."""

import contextlib
import itertools
import json
import re
import subprocess
import threading

from cluster import Cluster
from node import (check, clean_environment, contains, equal, main, Node, test,
                  text64, until)

RULES = {"acl": {"enabled": True, "default_policy": "deny",
                 "tokens": {"master": "root"}}}
KEYS = 1000


def index_of(node, key):
    return node.get(f"/v1/kv/{key}")[0]["ModifyIndex"]


def tree(node, query=""):
    """Returns the keys below app/ with their values and indexes."""
    return {one["Key"]: (one["Value"], one["ModifyIndex"])
            for one in node.get(f"/v1/kv/app/?recurse{query}")}


def make_tree(node):
    """Writes the keys; returns the index of the last one."""
    all = [{"KV": {"Verb": "set", "Key": f"app/{number:04}",
                   "Value": text64(f"first {number}")}}
           for number in range(KEYS)]
    for first in range(0, KEYS, 64):
        node.put("/v1/txn", all[first:first + 64])
    return index_of(node, f"app/{KEYS - 1:04}")


class Writers:
    """Clients that write keys of the tree, new ones too, without a pause.
    Every value is written once, and `done` has those that were confirmed."""

    def __init__(self, node, count=4):
        self.node = node
        self.done = []
        self.is_over = threading.Event()
        self.threads = [threading.Thread(target=self.write, args=(number,))
                        for number in range(count)]

    def write(self, writer):
        for number in itertools.count():
            if self.is_over.is_set():
                return
            # Every tenth key is new.
            key = (f"app/new-{writer}-{number}" if number % 10 == 9 else
                   f"app/{(writer * 251 + number * 7) % KEYS:04}")
            value = f"writer {writer}, write {number}"
            if self.node.put(f"/v1/kv/{key}", value).json():
                self.done.append((key, value))

    def wait_for(self, more):
        wanted = len(self.done) + more
        until(f"{more} more writes", lambda: len(self.done) >= wanted, 60)

    def __enter__(self):
        for one in self.threads:
            one.start()
        return self

    def __exit__(self, *_):
        self.is_over.set()
        for one in self.threads:
            one.join()


def remembered(node, since):
    """All changes of the tree after an index, page by page."""
    while True:
        answer = node.http("GET", f"/v1/changes?since={since}&prefix=app/")
        page = answer.ok().json()
        yield from page
        if not page:
            return
        since = answer.index


@test("1,000 keys are restored while writers go on: all of them, at one index, "
      "and what gave way is named")
def restore_tree(binary, home):
    node = Node(binary, "-server", "-bootstrap-expect=1",
                data_dir=home).start()
    then = make_tree(node)
    first = {key: value for key, (value, _) in tree(node).items()}
    equal(len(first), KEYS, "keys")
    with Writers(node) as writers:
        writers.wait_for(200)
        for _ in range(3):
            got = node.cli("kv", "restore", f"-at={then}", "-recurse",
                           "app/", seconds=60).ok()
            writers.wait_for(40)
            at = int(re.search(r"at index (\d+)$", got.out.strip()).group(1))
            found = tree(node, f"&at={at}")
            equal({key: value for key, (value, _) in found.items()}, first,
                  "the tree at the index of the restore")
            before = tree(node, f"&at={at - 1}")
            gave_way = {f"{key}@{index}" for key, (value, index)
                        in before.items() if first.get(key) != value}
            named = set(re.findall(r"^(?:Restored|Deleted) (\S+@\d+)$",
                                   got.out, re.M))
            equal(named, gave_way, "the versions that gave way")
    told = {(one["Name"], one["After"]["Value"])
            for one in remembered(node, then) if one["After"]}
    lost = [one for one in writers.done
            if (one[0], text64(one[1])) not in told]
    equal(lost, [], "confirmed writes that nobody remembers")


@test("a restore can be tried out, made only if nothing changed, and leaves "
      "locks alone")
def restore_choices(binary):
    node = Node(binary).start()
    for key in ("a/x", "a/lock"):
        node.put(f"/v1/kv/{key}", "1")
    then = index_of(node, "a/lock")
    node.put("/v1/kv/a/x", "2")
    old = index_of(node, "a/x")
    node.put("/v1/kv/a/y", "2")
    back = ("kv", "restore", f"-at={then}", "-recurse")
    tried = node.cli(*back, "-dry-run", "a/").ok().out
    contains(tried, f"Would restore a/x@{old}\nWould delete a/y@")
    equal(node.get("/v1/kv/a/x?raw&recurse")[0]["Value"], text64("2"))
    options = re.search(r"-cas -modify-index=\d+", tried).group().split()
    node.put("/v1/kv/a/y", "3")
    refused = node.cli(*back, *options, "a/")
    equal(refused.code, 1, "exit code")
    contains(refused.err, 'the prefix "a/" changed at index')
    session = node.put("/v1/session/create", {}).json()["ID"]
    node.put(f"/v1/kv/a/lock?acquire={session}", "held")
    refused = node.cli(*back, "a/")
    equal(refused.code, 1, "exit code")
    contains(refused.err, f'key "a/lock" is locked by session {session}')
    done = node.cli(*back, "-keep-locked", "a/").ok().out
    contains(done, "Skipped locked key: a/lock\n")
    equal([(one["Key"], one["Value"]) for one in node.get("/v1/kv/?recurse")],
          [("a/lock", text64("held")), ("a/x", text64("1"))])
    contains(node.cli(*back, "-keep-locked", "a/").ok().out, "a/lock")
    contains(node.cli("kv", "restore", f"-at={then}", "a/x").ok().out,
             "Nothing differs")
    equal(node.http("PUT", "/v1/kv-restore/a/x?at=999999").status, 400)


@test("a tree beyond one entry of the log is refused with its limit")
def too_large(binary):
    node = Node(binary).start()
    node.put("/v1/kv/first", "1")
    then = index_of(node, "first")
    for number in range(20):
        node.put(f"/v1/kv/big/{number}", "x" * 500_000)
    full = index_of(node, "big/19")
    # To delete them takes little room, to bring them back too much.
    node.cli("kv", "restore", f"-at={then}", "-recurse", "big/").ok()
    equal(node.http("GET", "/v1/kv/big/?recurse").status, 404)
    refused = node.http("PUT", f"/v1/kv-restore/big/?at={full}&recurse")
    equal(refused.status, 413, refused.text)
    contains(refused.text, "8388608 bytes for one Raft log entry")
    node.cli("kv", "restore", f"-at={full}", "-recurse", "big/1").ok()
    equal(len(node.get("/v1/kv/big/?keys")), 11, "keys")


@test("versions of a key are listed, compared and restored")
def versions(binary):
    node = Node(binary, "-node=n1").start()
    indexes = []
    for value in ("a\nb\n", "a\nc\n"):
        node.put("/v1/kv/conf", value)
        indexes.append(index_of(node, "conf"))
    node.http("DELETE", "/v1/kv/conf").ok()
    listed = node.cli("kv", "history", "conf").ok().out.splitlines()
    equal([line.split()[0] for line in listed[:3]],
          ["Index", *map(str, indexes)])
    contains(listed[2], f"4 bytes    127.0.0.1 at n1")
    contains(listed[3], "(deleted)")
    got = node.cli("kv", "diff", *(f"conf@{index}" for index in indexes))
    equal((got.code, got.out),
          (1, f"--- conf@{indexes[0]}\n+++ conf@{indexes[1]}\n"
              "@@ -1,2 +1,2 @@\n a\n-b\n+c\n"))
    got = node.cli("kv", "diff", f"conf@{indexes[0]}", "conf")
    contains(got.out, "+++ /dev/null\n@@ -1,2 +0,0 @@\n")
    node.cli("kv", "restore", f"-at={indexes[0]}", "conf").ok()
    got = node.cli("kv", "diff", f"conf@{indexes[0]}", "conf")
    equal((got.code, got.out), (0, ""))
    equal(node.cli("kv", "diff", "nix", "nix@5").code, 2, "exit code")
    node.put("/v1/kv/new/conf", "a\nb\n")
    node.put("/v1/kv/new/more", "x")
    node.put("/v1/kv/old/conf", "a\nb\n")
    got = node.cli("kv", "diff", "-recurse", "old/", "new/")
    equal(got.out, "--- /dev/null\n+++ new/more\n@@ -0,0 +1 @@\n+x\n")


@test("changes are shown by line: when, what, from which value, and for whom")
def lines(binary):
    node = Node(binary, "-node=n1").start()
    node.put("/v1/kv/app/x", "25")
    node.put("/v1/kv/app/x", "30")
    node.put("/v1/txn", [{"KV": {"Verb": "set", "Key": "app/\x1b[2J",
                                 "Value": text64("1")}}])
    node.put("/v1/agent/service/register", {
        "Name": "web", "Port": 80, "Check": {"TTL": "1h",
                                             "Status": "passing"}})
    node.put("/v1/agent/check/fail/service:web")
    node.until_check("service:web", "critical")
    out = node.cli("changes").ok().out
    by = "by 127.0.0.1 at n1\n"
    contains(out, f'  key      app/x  "25" -> "30"  {by}')
    contains(out, '  key      app/\\x1b[2J  "1"')
    contains(out, "  service  n1/web  created, web at :80")
    contains(out, "  check    n1/service:web  passing -> critical")
    equal(len(node.cli("changes", "app/").ok().out.splitlines()), 3, "lines")
    last = index_of(node, "app/x")
    shown = node.cli("changes", "-format=json", f"-since={last - 1}",
                     "-kind=key", "app/x").ok().out.splitlines()
    equal([json.loads(one)["Index"] for one in shown], [last])
    contains(node.cli("changes", "-kind=nix").err, 'Invalid kind "nix"')
    contains(node.cli("changes", "-since=soon").err, 'Invalid -since "soon"')


@contextlib.contextmanager
def following(node, home, *args):
    """Runs `praetor changes -follow`; gives its output and errors so far."""
    paths = home / "follow.out", home / "follow.err"
    with open(paths[0], "wb") as out, open(paths[1], "wb") as err:
        process = subprocess.Popen(
            [node.binary, "changes", "-follow", *args], stdout=out, stderr=err,
            env=clean_environment(
                PRAETOR_HTTP_ADDR=f"{node.address}:8500"))
    try:
        yield lambda: tuple(path.read_text() for path in paths)
    finally:
        process.kill()
        process.wait()


@test("who follows changes hears of each once, in order, also when the leader "
      "dies and the agent is restarted")
def follow(binary, home):
    all = Cluster(binary, home)
    lost = all.leader()
    asked = all.others(lost)[0]
    numbers = itertools.count()
    written = []

    def write(count=5):
        for _ in range(count):
            key = f"app/{next(numbers)}"
            until(f"{key} is written", lambda: is_written(asked, key))
            written.append(key)

    def is_written(node, key):
        # A write that failed may have happened, so it asks first.
        try:
            return (node.http("GET", f"/v1/kv/{key}").status == 200
                    or node.http("PUT", f"/v1/kv/{key}?cas=0", "x").status
                    == 200)
        except OSError:
            return False

    def heard():
        return [line.split()[3] for line in said()[0].splitlines()]

    with following(asked, home, "app/") as said:
        write()
        until("the first changes", lambda: heard() == written)
        lost.kill()
        write()
        until("those after the leader's end", lambda: heard() == written)
        lost.start()
        asked.kill()
        until("the loss", lambda: "retrying" in said()[1])
        asked.start()
        write()
        until("those after a restart", lambda: heard() == written)
        equal(said()[1].count("retrying"),
              said()[1].count("Reconnected"), said()[1])


@test("who follows is told when changes were missed")
def missed(binary, home):
    node = Node(binary, config={"journal": {"max_bytes": 1 << 20,
                                            "key_versions": 0}}).start()
    for number in range(2500):
        node.put(f"/v1/kv/{number}", "x" * 400)
    node.http("DELETE", "/v1/kv/?recurse").ok()
    for number in range(500):
        node.put("/v1/kv/app", "y" * 4000 + str(number))
    refused = node.cli("changes", "-since=5")
    equal(refused.code, 1, "exit code")
    contains(refused.err, "does not reach back")
    with following(node, home, "-since=5") as said:
        until("the gap", lambda: "Some changes were missed" in said()[1])
        until("the rest", lambda: said()[0].count("  app  ") > 10)


@test("tokens restore what they may write, and hear of what they may read")
def access(binary, home):
    node = Node(binary, "-server", "-bootstrap-expect=1", "-node=n1",
                config=RULES, data_dir=home).start()
    root = {"X-Consul-Token": "root"}

    def token(name, rules):
        node.put("/v1/acl/policy", {"Name": name, "Rules": rules},
                 headers=root)
        return node.put("/v1/acl/token", {"Policies": [{"Name": name}]},
                        headers=root).json()

    whole = token("whole", 'key_prefix "app/" { policy = "write" }')
    part = token("part", 'key "app/x" { policy = "write" }'
                         'key_prefix "app/" { policy = "read" }')
    for key in ("app/x", "app/y", "other"):
        node.put(f"/v1/kv/{key}", "1", headers=root)
    then = node.get("/v1/kv/other", headers=root)[0]["ModifyIndex"]
    for key in ("app/x", "app/y", "other"):
        node.put(f"/v1/kv/{key}", "2", headers=root)

    def restore(who, *args):
        return node.cli("kv", "restore", f"-at={then}",
                        f"-token={who['SecretID']}", *args)

    contains(restore(part, "-recurse", "app/").err, "Permission denied")
    contains(restore(part, "-dry-run", "app/y").err, "Permission denied")
    contains(restore(whole, "other").err, "Permission denied")
    restore(part, "app/x").ok()
    contains(restore(whole, "-recurse", "app/").ok().out, "1 keys")
    told = node.cli("changes", "-kind=key",
                    f"-token={whole['SecretID']}").ok().out
    contains(told, f'  app/x  "2" -> "1"  by token {part["AccessorID"]}, ')
    check("other" not in told, told)
    check("SecretID" not in told and "root" not in told, told)


main()

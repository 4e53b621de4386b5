#!/usr/bin/env python3
"""The change history during an incident: check output, authors, restores, and
the memory that a full history takes."""

import base64
import os

from journal_tokens import READS_APP, ROOT, Token, server_and_client
from node import Node, check, contains, equal, main, test, until


@test("check output is hidden from listings, and subscribers still get it")
def check_output(binary):
    node = Node(binary, config={"journal": {"max_bytes": 1 << 20}}).start()

    def report(output):
        node.put("/v1/catalog/register", {
            "Node": "db", "Address": "127.0.0.9", "Service": {"Service": "sql"},
            "Check": {"Name": "lag", "ServiceID": "sql", "Output": output}})

    def outputs(query):
        return [change["After"]["Output"] for change in node.get(
            f"/v1/changes?kind=check&node=db&{query}")]

    report("first")
    index = node.http("GET", "/v1/changes").index
    for number in range(300):
        report(f"{number:4000}")
    report("last")
    for query in ("since=0", "since=1d12h", "last=1",
                  "since=1&wait=1s&check-output=false",
                  f"check-output&last=1&before={index + 1}"):
        equal(outputs(query), ["first"], query)
    for query in (f"since={index}", "since=0&wait=1s", "last=1&check-output"):
        equal(outputs(query)[-1], "last", query)
    delta = node.get(f"/v1/health/service/sql?delta&index={index}")
    equal((delta["Complete"], len(delta["Changed"])), (False, 1))
    for query in ("check-output=x", "before=x", "since=d", "since=999999d"):
        equal(node.http("GET", f"/v1/changes?{query}").status, 400, query)
    command = ("changes", "-since=1d", "-kind=check", "-node=db")
    equal(len(node.cli(*command).ok().out.splitlines()), 1)
    contains(node.cli(*command, "-check-output").ok().out, "Output")


@test("a delta finds the changes of a service in the compressed history")
def compressed_delta(binary):
    node = Node(binary).start()

    def register(name, address="127.0.0.9"):
        node.put("/v1/catalog/register", {
            "Node": name, "Address": address, "Service": {"Service": "web"}})

    def write_keys(batches):
        for batch in batches:
            node.put("/v1/txn", [{"KV": {"Verb": "set", "Key": f"{batch}/{i}"}}
                                 for i in range(64)])

    for name in ("same", "Moved", "gone"):
        register(name)
    index = node.http("GET", "/v1/changes").index
    write_keys(range(10))
    register("Moved", "127.0.0.8")
    node.put("/v1/catalog/deregister", {"Node": "gone"})
    write_keys(range(10, 90))
    delta = node.get(f"/v1/health/service/web?delta&index={index}")
    equal([entry["Node"]["Node"] for entry in delta["Changed"]], ["Moved"])
    equal([entry["Node"] for entry in delta["Removed"]], ["gone"])


@test("restores have authors and dry runs, and reject mistyped names")
def restores(binary, home):
    server, client = server_and_client(binary, home)
    token = Token(server, 'acl = "write" key_prefix "" { policy = "write" }',
                  Description="night shift")
    as_author = "-token=" + token.header["X-Consul-Token"]
    archive = home / "backup.snap"

    def restore(*flags):
        return client.cli("snapshot", "restore", as_author, *flags, archive)

    def history(headers=ROOT):
        return client.get("/v1/kv/app/a?history", headers=headers)

    client.put("/v1/kv/app/a", "old", headers=ROOT)
    client.cli("snapshot", "save", as_author, archive).ok()
    client.put("/v1/kv/app/a", "new", headers=ROOT)
    contains(restore("-only=kv/app/", "-dry-run").ok().out,
             "Would restore kv/app/: 1 written")
    contains(restore("-dry-run").ok().out, "Would overwrite key app/a")
    for query in ("dry-run", "only=kv/app/"):
        equal(client.http("PUT", f"/v1/snapshot?{query}", archive.read_bytes(),
                          ROOT).status, 400)
    for part in ("kv/apq/", "service/wbe"):
        failed = restore("-only=kv/app/", f"-only={part}")
        equal(failed.code, 1)
        contains(failed.err, part)
    equal(len(history()), 2)

    kv_restore = ("kv", "restore", as_author, f"-at={history()[0]['Index']}")
    for name in (["app/b"], ["-recurse", "apq/"]):
        failed = client.cli(*kv_restore, *name)
        equal(failed.code, 1)
        contains(failed.err, "did not exist")
    client.put("/v1/kv/app/b", "later", headers=ROOT)
    contains(client.cli(*kv_restore, "app/b").ok().out, "Deleted")
    contains(client.cli(*kv_restore, "app/b").ok().out, "Nothing differs")

    restore().ok()
    change, = client.get("/v1/changes?kind=restore", headers=ROOT)
    equal(change["By"]["Description"], "night shift")
    client.put("/v1/kv/app/a", "new", headers=ROOT)
    restore("-only=kv/app/").ok()
    token.delete()
    contains(client.cli("changes", "-token=root", "app/").ok().out,
             f'"new" -> "old"  by "night shift" (token {token.accessor})')
    reader = Token(server, READS_APP).header
    for changes in (history(reader), client.get("/v1/changes", headers=reader)):
        check("night shift" not in str(changes), "shown without acl:read")


@test("the versions of keys survive a restore into an empty cluster")
def key_history(binary, home):
    source = Node(binary).start()
    for number in range(12):
        source.put("/v1/kv/a", str(number))

    def versions(node):
        return [{**version, "Before": None, "Action": None}
                for version in node.get("/v1/kv/a?history")]

    expected = versions(source)[-10:]
    archive = source.http("GET", "/v1/snapshot").ok().body
    target = Node(binary, "-server", "-bootstrap", data_dir=home).start()
    target.put("/v1/snapshot", archive)
    equal(versions(target), expected)
    target.restart()
    target.cli("kv", "restore", f"-at={expected[0]['Index']}", "a").ok()
    equal(target.cli("kv", "get", "a").out, "2\n")
    disabled = Node(binary, config={"journal": {"enabled": False}}).start()
    disabled.put("/v1/snapshot", archive)
    equal(disabled.http("GET", "/v1/changes").status, 410)


@test("an hour of changes at 100 per second fits into 64 MiB", extended=True)
def memory(binary):
    node = Node(binary).start()
    idle = node.rss()
    batch, retained = 64, 360_000

    def operation(number):
        value = f'{{"release": "{os.urandom(20).hex()}"}}'.ljust(100)
        return {"KV": {"Verb": "set", "Key": f"app/{number % 5000}",
                       "Value": base64.b64encode(value.encode()).decode()}}

    for first in range(0, 500_000, batch):
        node.put("/v1/txn", [operation(first + i) for i in range(batch)])
    newest = node.http("GET", "/v1/changes?last=1").index
    node.get(f"/v1/changes?since={newest - retained // batch}")
    equal(node.http("GET", "/v1/changes?since=0").status, 410)
    until("less than 64 MiB", lambda: node.rss() - idle < 64 << 20)


main()

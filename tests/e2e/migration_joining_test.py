#!/usr/bin/env python3
"""Consul's hosts must be able to join the new servers, and to stay joined."""

import os

from cluster import certificates
from migrating import GOSSIP_KEY, Migration
from node import Node, Skipped, check, contains, equal, main, run, test, until


@test("migrate start warns of servers that Consul's hosts cannot join")
def unjoinable(binary, home):
    tls = certificates(binary, home / "ours")["server"]
    foreign = certificates(binary, home / "theirs")["server"]
    sides = Migration(binary, home, acls=False, config=tls)
    address = f"{sides.consul.address}:8500"
    key = {"encrypt": GOSSIP_KEY}
    for cause, config in {
            "only Consul has a gossip key": tls,
            "gossip keys (encrypt) differ":
                tls | {"encrypt": run(binary, "keygen").out.strip()},
            "has no certificate": key,
            "has not signed": key | foreign}.items():
        server = Node(binary, "-server", "-bootstrap", "-node=new",
                      config=config, data_dir=home / cause).start()
        result = server.cli("migrate", "start", address).ok()
        contains(result.out, cause)
        output = result.out + result.err
        check(GOSSIP_KEY not in output, output)
        server.cli("migrate", "finish").ok()
        server.kill()
    check("not join" not in sides.migrate("start", address).ok().out,
          "a warning about matching servers")


@test("a moved host rejoins until its retry_join is changed")
def stale_addresses(binary, home):
    sides = Migration(binary, home, hosts=1, acls=False).start()
    host, = sides.hosts
    sides.move(host, binary)
    sides.migrate("cutover").ok()
    contains(sides.migrate("finish").ok().out, "retry_join")
    host.stop()
    sides.await_host(host.launch())
    host.stop()
    other = Node(binary, "-node=other", f"-encrypt={GOSSIP_KEY}").start()
    host.define("z", {"retry_join": [other.address]})
    sides.await_host(host.launch(), other)
    equal(len(host.get("/v1/agent/members")), 2)


@test("doctor warns if Consul's user cannot read the agent's files")
def other_user(binary, home):
    if os.geteuid() != 0:
        raise Skipped("only root can change the owner of a file")
    members = home / "serf/local.snapshot"
    members.parent.mkdir()
    members.touch()
    os.chown(members, 65534, 65534)
    server = Node(binary, "-node=s").start()
    Node(binary, "-node=c", f"-retry-join={server.address}",
         data_dir=home).start().until_log("belongs to user 65534")
    until("a finding", lambda: "data-dir-owner" in server.cli("doctor").out)


if __name__ == "__main__":
    main()

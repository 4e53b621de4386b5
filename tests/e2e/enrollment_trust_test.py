#!/usr/bin/env python3
"""An enrolled cluster depends on neither gossip nor clocks, and recovers from
any of its backups."""

import signal
import ssl

from builds import need
from enrolled import API, FAST, Host
from node import Node, check, contains, equal, main, run, test, until

YEAR = 365 * 86400
CLOCK = r"""
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
int clock_gettime(clockid_t id, struct timespec* now) {
  int code = syscall(SYS_clock_gettime, id, now);
  char shift[32] = "";
  if (id == CLOCK_REALTIME && readlink(LINK, shift, sizeof shift - 1) > 0)
    now->tv_sec += atol(shift);
  return code;
}
time_t time(time_t* out) {
  struct timespec now;
  clock_gettime(CLOCK_REALTIME, &now);
  return out ? *out = now.tv_sec : now.tv_sec;
}
"""


def shift_clock(host, seconds):
    """The first call must precede the start. Later ones apply at once."""
    link, library = host.home / "shift", host.home / "clock.so"
    if not library.exists():
        need("cc")
        run("cc", "-shared", "-fPIC", f'-DLINK="{link}"', "-o", library, "-xc",
            "-", stdin=CLOCK).ok()
        host.environment["LD_PRELOAD"] = str(library)
    link.unlink(missing_ok=True)
    link.symlink_to(str(seconds))
    return host


def admin(server, *words):
    return run(server.binary, *words, PRAETOR_DATA_DIR=str(server.data_dir))


def read(server, path, via=None):
    return server.admin("GET", path, via=via).ok().json()


def roles(server, via=None):
    return {member["Name"]: member["Tags"]["role"]
            for member in read(server, "/v1/agent/members", via)
            if member["Status"] == 1}


def nodes(server):
    return {node["Node"] for node in read(server, "/v1/catalog/nodes")}


def register_shop(server, client):
    token = server.admin("PUT", "/v1/acl/token", {
        "ServiceIdentities": [{"ServiceName": "shop"}]}).json()["SecretID"]
    client.http("PUT", "/v1/agent/service/register", {"Name": "shop"},
                {"X-Consul-Token": token}).ok()
    until("the service", lambda: read(server, "/v1/catalog/service/shop"))


def restore_into_new_server(lost, backup):
    server = Host(lost.binary, f"after-{lost.process.pid}")
    lost.kill()
    server.address = lost.address
    server.start().new_token()
    server.admin("PUT", "/v1/snapshot", backup).ok()
    return server


@test("the gossip key makes a member neither a server nor a catalog node")
def gossip_key(binary, home):
    server = Host(binary, "server").start()
    client, stopped = server.add("web"), server.add("stopped")
    until("all nodes", lambda: len(nodes(server)) == 3)
    stopped.stop(signal.SIGINT)
    until("the departure", lambda: "stopped" not in nodes(server))
    key, = read(server, "/v1/operator/keyring")[0]["Keys"]
    join = f"-retry-join={server.address}"
    for name, *flags in (("extra", "-server", join), ("stopped", join),
                         ("far", "-server", "-datacenter=dc2",
                          f"-retry-join-wan={server.address}")):
        Node(binary, f"-node={name}", f"-encrypt={key}", *flags, config=FAST,
             data_dir=home / name).launch()
    until("a finding", lambda: "extra, stopped" in admin(server, "doctor").out,
          60, every=1)
    until("the other datacenter's server", lambda: "far.dc2" in server.admin(
        "GET", "/v1/agent/members?wan=1").text)
    for via in server, client:
        until("all members", lambda via=via: len(roles(server, via)) == 4)
        equal(roles(server, via), {"server": "consul", "web": "node",
                                   "extra": "node", "stopped": "node"})
    equal(nodes(server), {"server", "web"})
    equal(read(server, "/v1/catalog/datacenters"), ["dc1"])
    admin(server, "cluster", "rotate-gossip-key").ok()
    until("they are locked out", lambda: len(roles(server)) == 2, 60)


@test("doctor reports a revoked server that still has the gossip key")
def revoked_member(binary, home):
    server = Host(binary, "server").start()
    revoked = server.add("revoked", "server")
    server.until_voters(2)
    admin(server, "cluster", "revoke", "revoked").ok()
    revoked.kill()
    until("its removal", lambda: "revoked" not in roles(server), 60)
    key, = read(server, "/v1/operator/keyring?local-only=true")[0]["Keys"]
    Node(binary, "-node=revoked", "-server", f"-encrypt={key}", config=FAST | {
        "retry_join": [server.address], "retry_interval": "1s"},
        data_dir=home).launch()
    until("a finding", lambda: "not enrolled, as seen on server: revoked"
          in admin(server, "doctor").out, 60, every=1)
    equal(nodes(server), {"server"})


@test("no restore returns the services or the locks of a revoked host")
def revoked_client(binary):
    server = Host(binary, "server").start()
    client = server.add("web")
    register_shop(server, client)
    session = server.admin("PUT", "/v1/session/create", {
        "Node": "web", "NodeChecks": []}).ok().json()["ID"]
    check(server.admin("PUT", f"/v1/kv/lock?acquire={session}").json(), "lock")
    backup = server.admin("GET", "/v1/snapshot").ok().body
    admin(server, "cluster", "revoke", "web").ok()
    for reuses_name in False, True:
        if reuses_name:
            server.add("web")
        server.admin("PUT", "/v1/snapshot", backup).ok()
        server.admin("PUT", "/v1/snapshot/part?only=service/shop", backup)
        equal(read(server, "/v1/catalog/service/shop"), [])
        equal(read(server, "/v1/kv/lock")[0].get("Session"), None)
    until("the successor", lambda: "web" in nodes(server))


@test("a wrong clock locks no host out, and starts no rotation")
def clocks(binary):
    server = shift_clock(Host(binary, "server"), 8 * 3600).start()
    token = server.new_token()["Token"]
    client = shift_clock(Host(binary, "web", token=token), 20 * YEAR).start()
    server.until_writable(client)
    server.until_writable(shift_clock(client, -20 * YEAR).restart())
    server.until_writable(shift_clock(client, 0).restart())
    before = read(server, API)["CAs"]
    shift_clock(server, 11 * YEAR)
    late = run(*Host(binary, "late", token=token).command())
    contains(late.err, "the joining host's clock")
    until("a finding", lambda: "leader's clock" in admin(server, "doctor").out,
          60, every=1)
    equal(read(server, API)["CAs"], before)
    admin(server, "cluster", "revoke", "web").ok()
    shift_clock(server, 0).restart()
    server.until_writable(server.add("web"))


@test("clients return with their data after the restore of an earlier backup")
def earlier_backup(binary):
    lost = Host(binary, "server").start()
    revoked, client = lost.add("revoked", "server"), lost.add("web")
    lost.until_voters(2)
    register_shop(lost, client)
    backup = lost.admin("GET", "/v1/snapshot").ok().body
    admin(lost, "cluster", "revoke", "revoked").ok()
    newer = lost.add("newer")
    server = restore_into_new_server(lost, backup)
    equal(revoked.admin("PUT", "/v1/kv/a", via=server).status, 403)
    for host in client, newer, revoked:
        host.kill()
    revoked.launch()
    for host in client, newer:
        host.token = server.new_token()["Token"]
        server.until_writable(host.start())
    contains(read(server, "/v1/agent/services", client), "shop")
    contains(run(*Host(binary, "again", token=revoked.token).command()).err,
             "revoked")
    until("only trusted members", lambda: set(roles(server)) == nodes(server)
          and len(nodes(server)) == 3, 60)
    check("revoked" not in nodes(server), "the revoked server has returned")
    equal(len(read(server, "/v1/status/peers")), 1)


@test("a client follows repeated restores, and a token to a moved server")
def repeated_restore(binary):
    server = Host(binary, "server").start()
    client = server.add("web")
    backup = server.admin("GET", "/v1/snapshot").ok().body
    for _ in range(2):
        server = restore_into_new_server(server, backup)
        server.until_writable(client)
        until("a new gossip key", lambda server=server: "phase=retiring"
              in server.log(), 60)
    for rotates in False, True:
        client.stop()
        if rotates:
            admin(server, "cluster", "rotate-ca").ok()
        server.kill()
        server.address = Node(binary).address
        client.token = server.start().new_token()["Token"]
        server.until_writable(client.start())


@test("the previous CA file verifies every host after a rotation")
def previous_ca(binary):
    server = Host(binary, "server", ports={"https": 8501}).start()
    client = server.add("web", ports={"https": 8501})
    previous = read(server, API)["CAs"][0]
    contains(admin(server, "cluster", "rotate-ca").ok().out,
             previous["NotAfter"])
    for ca in previous, read(server, API)["CAs"][0]:
        context = ssl.create_default_context(cadata=ca["Certificate"])
        for host in server, client:
            context.wrap_socket(host.connect(8501),
                                server_hostname=host.address).close()


if __name__ == "__main__":
    main()

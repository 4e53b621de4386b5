#!/usr/bin/env python3
"""Configuration as people write it: every setting does what it says or says
that it does nothing, and `validate` says what the agent would do."""

import os
import socket
import time

from node import (check, contains, equal, main, Node, run, Skipped, test,
                  until)

SIDECAR = """
service {
  name = "web"
  port = 80
  connect {
    sidecar_service {
      proxy {
        config { limits { max = 3 } }
        upstreams { destination_name = "db" local_bind_port = 5000 }
      }
    }
  }
}
"""


def refusal(binary, *flags, **settings):
    """The only line that an agent says which cannot start."""
    node = Node(binary, *flags, config=settings).launch()
    equal(node.wait(), 1, f"exit status ({node.log()!r})")
    lines = [line for line in node.log().splitlines()
             if line and not line.startswith("==> Starting")]
    equal(len(lines), 1, f"number of lines in {node.log()!r}")
    return lines[0]


@test("a log file of a full size is put aside, and the oldest ones go")
def log_rotation(binary, home):
    node = Node(binary, f"-log-file={home}/", "-log-level=trace",
                config={"log_rotate_bytes": 2000,
                        "log_rotate_max_files": 2}).start()
    for number in range(40):
        node.put(f"/v1/kv/key{number}", b"value")
    node.stop()  # so that the log is no longer rotated
    until("three files", lambda: len(os.listdir(home)) == 3)
    names = sorted(os.listdir(home))
    equal(names[-1], "consul.log", "the newest file")
    for name in names[:-1]:
        size = (home / name).stat().st_size
        check(2000 <= size < 4000, f"{name} has {size} bytes")


@test("whatever is configured wrongly is told in one line, with status 1")
def one_line(binary, home):
    (home / "file").write_text("")
    contains(refusal(binary, log_file=str(home / "none" / "a.log")),
             f"open {home}/none/a.log: No such file")
    contains(refusal(binary, pid_file=str(home / "none" / "pid")),
             f"{home}/none/pid")
    contains(refusal(binary, addresses={"http": f"unix://{home}/none/s"}),
             f"{home}/none/s")
    contains(refusal(binary, addresses={"http": "unix://" + "s" * 200}),
             "ssss")
    contains(refusal(binary, unix_sockets={"user": "nobody-here"},
                     addresses={"http": f"unix://{home}/s"}), "nobody-here")
    contains(refusal(binary, ca_file=str(home / "ca"), verify_outgoing=True),
             f"{home}/ca")
    contains(refusal(binary, retry_join=["provider=other tag_key=a"]),
             'retry_join: cloud auto-join: provider "other" is not supported')
    contains(refusal(binary, enable_syslog=True, syslog_facility="odd"),
             "syslog_facility: invalid syslog facility: odd")
    contains(refusal(binary, connect={"ca_config": {"cluster_id": "odd"}}),
             "not a valid UUID: odd")


@test("the log reaches syslog, and a stuck daemon stops nothing", extended=True)
def syslog(binary, home):
    # The agent gets a /dev of its own, so the machine's daemon hears nothing.
    if run("unshare", "--mount", "true").code != 0:
        raise Skipped("this user cannot create a mount namespace")
    devices = home / "dev"
    devices.mkdir()
    (devices / "null").touch()
    node = Node(binary, config={"enable_syslog": True,
                                "syslog_facility": "local3"})
    node.command = lambda command=node.command: [
        "unshare", "--mount", "sh", "-c", 'mount --bind /dev/null "$0/null" &&'
        ' mount --rbind "$0" /dev && exec "$@"', devices, *command()]
    with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as daemon:
        daemon.bind(str(devices / "log"))
        node.start()
        for number in range(1000):  # more lines than the socket holds
            node.put("/v1/agent/service/register", {"Name": f"s{number}"})
        lines = [daemon.recv(4096).decode() for _ in range(5)]
    check(any(line.startswith("<158>") and
              f" consul[{node.process.pid}]: agent" in line for line in lines),
          f"no line at the level INFO of LOCAL3: {lines}")


@test("a setting without effect is named at the start and by validate")
def idle_settings(binary, home):
    node = Node(binary, config={"cache": {"entry_fetch_rate": 5}}).start()
    node.until_log("[WARN]  agent: cache.entry_fetch_rate has no effect: ")
    file = home / "a.json"
    file.write_text('{"data_dir": "/nowhere", "bind_addr": "127.0.0.1", '
                    '"cache": {"entry_fetch_rate": 5}}')
    said = run(binary, "validate", str(file)).ok()
    equal(said.out, "Configuration is valid!\n")
    contains(said.err, "cache.entry_fetch_rate has no effect: ")


@test("HCL with blocks in free parts starts, and validate knows it")
def blocks(binary, home):
    file = home / "a.hcl"
    file.write_text('data_dir = "/nowhere"\nbind_addr = "127.0.0.1"\n'
                    + SIDECAR)
    run(binary, "validate", str(file)).ok()
    file.write_text(SIDECAR)
    node = Node(binary, f"-config-file={file}").start()
    proxy = node.get("/v1/agent/service/web-sidecar-proxy")["Proxy"]
    equal(proxy["Config"], {"limits": {"max": 3}})
    equal(proxy["Upstreams"][0]["DestinationName"], "db")


@test("a blocking query waits no longer than max_query_time")
def query_times(binary):
    # If a setting is ignored, the query blocks for minutes and times out.
    for limit, wait, least in (("10m", "", 1), ("2s", "&wait=5m", 2)):
        node = Node(binary, config={"default_query_time": "1s",
                                    "max_query_time": limit}).start()
        index = node.http("GET", "/v1/catalog/services").ok().index
        began = time.monotonic()
        node.http("GET", f"/v1/catalog/services?index={index}{wait}").ok()
        took = time.monotonic() - began
        check(took >= least, f"{wait or 'no wait'} took {took:.1f} s")


@test("paths with unprintable characters are taken where that is wanted")
def unprintable(binary):
    equal(Node(binary).start().http("GET", "/v1/kv/a%01").status, 400)
    node = Node(binary, config={
        "disable_http_unprintable_char_filter": True}).start()
    node.put("/v1/kv/a%01", b"value")
    equal(node.http("GET", "/v1/kv/a%01?raw").ok().body, b"value")


@test("a machine whose data is lost comes back as the same node")
def host_node_id(binary):
    def id_of_new():
        node = Node(binary, "-disable-host-node-id=false").start()
        return node.get("/v1/agent/self")["Config"]["NodeID"]

    equal(id_of_new(), id_of_new())


@test("the mesh has the cluster_id of its configuration")
def cluster_id(binary):
    wanted = "11111111-2222-3333-4444-555555555555"
    node = Node(binary, config={
        "connect": {"ca_config": {"cluster_id": wanted}}}).start()
    until("roots", lambda: node.get("/v1/connect/ca/roots")["Roots"])
    equal(node.get("/v1/connect/ca/roots")["TrustDomain"], wanted + ".consul")


if __name__ == "__main__":
    main()

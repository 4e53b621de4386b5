#!/usr/bin/env python3
"""TLS between nodes: servers and clients with certificates are admitted,
others are refused."""

import signal

from cluster import certificates, is_member
from node import equal, main, Node, test, until


@test("servers and a client with certificates make a cluster that survives "
      "its leader")
def cluster(binary, home):
    made = certificates(binary, home / "tls")
    servers = []
    for i in range(3):
        join = [f"-retry-join={servers[0].address}"] if servers else []
        servers.append(Node(binary, "-server", "-bootstrap-expect=3",
                            f"-node=s{i}", *join, config=made["server"],
                            data_dir=home / f"s{i}").launch())
    client = Node(binary, "-node=c", f"-retry-join={servers[0].address}",
                  config=made["client"], data_dir=home / "c").start()
    leader = client.get("/v1/status/leader")
    client.put("/v1/kv/a", "1" * 100_000)
    for one in servers:
        if leader.startswith(one.address + ":"):
            one.send(signal.SIGKILL)
            one.wait()
    until("a write after the leader's end",
          lambda: client.http("PUT", "/v1/kv/b", "2").status == 200)
    for key, value in (("a", "1" * 100_000), ("b", "2")):
        equal(client.http("GET", f"/v1/kv/{key}?raw").ok().text, value, key)


@test("an agent without a certificate, or with one of another authority, is "
      "kept out")
def strangers(binary, home):
    made = certificates(binary, home / "tls")
    other = certificates(binary, home / "other")
    server = Node(binary, "-server", "-bootstrap", config=made["server"],
                  data_dir=home / "s").start()
    server.put("/v1/kv/a", "1")
    for name, config in (("plain", {}), ("foreign", other["client"])):
        config["performance"] = {"rpc_hold_timeout": "100ms"}
        stranger = Node(binary, f"-node={name}",
                        f"-retry-join={server.address}", config=config,
                        data_dir=home / name).launch()
        # Gossip admits it, because that is secured by keys of its own.
        until(f"{name} knows the server",
              lambda: is_member(stranger))
        equal(stranger.http("GET", "/v1/kv/a").status, 500, name)
        stranger.until_log("failed to connect: ")


if __name__ == "__main__":
    main()

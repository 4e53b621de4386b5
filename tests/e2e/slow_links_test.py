#!/usr/bin/env python3
"""Secured agents at a round trip of 600 ms with 2 % packet loss."""

import contextlib
import time
from concurrent.futures import ThreadPoolExecutor

from advisories import ROOT, Client, acl_settings
from cluster import certificates
from networks import NetworkNode
from node import DEADLINE, check, equal, main, test, text64, until
from slow_link import FAR, NEAR, SlowLink

SERVER = {"server": True, "bootstrap_expect": 1}
TOKENS = 200  # one round trip for each would exceed the deadline


def eventually(what, condition):
    def attempt():
        with contextlib.suppress(OSError):
            return condition()
        return None
    return until(what, attempt, 3 * DEADLINE, every=0.2)


def await_text(agent, path, text):
    def has_text():
        response = agent.api.http("GET", path)
        return response.status == 200 and text in response.text
    eventually(f"{path} at {agent.address} has {text}", has_text)


class World:
    def __init__(self, binary, home):
        self.binary, self.home = binary, home
        self.link = SlowLink()
        self.tls = certificates(binary, home)["server"]
        self.count = 0

    def launch(self, prefix, name, **settings):
        tls = self.tls if settings.get("server") else {
            "ca_file": self.tls["ca_file"], "verify_server_hostname": True,
            "auto_encrypt": {"tls": True}}
        agent = NetworkNode(
            self.link.near if prefix == NEAR else self.link.far, self.binary,
            f"-node={name}", data_dir=self.home / name, config={
                "acl": acl_settings(replication=ROOT, dns=ROOT)
                | {"enable_token_replication": True},
                "encrypt": text64("k" * 32), **tls, **settings})
        self.count += 1
        agent.address = f"{prefix}.{self.count}"
        agent.api = Client(agent, ROOT)
        return agent.launch()


def check_federation(world, primary):
    for number in range(TOKENS):
        token = primary.api.put("/v1/acl/token", {
            "AccessorID": f"ffffffff-0000-4000-8000-{number:012}"})
    secondary = world.secondary
    await_text(primary, "/v1/catalog/nodes?dc=dc2", "secondary")
    await_text(secondary, "/v1/config/service-defaults/web", "http")
    await_text(secondary, "/v1/agent/connect/ca/leaf/web", "CERTIFICATE")
    index = primary.api.http("GET", "/v1/acl/tokens").index
    eventually("all tokens are replicated", lambda: index <= secondary.api.get(
        "/v1/acl/replication")["ReplicatedTokenIndex"])
    world.last_token = token.json()["SecretID"]


def check_peering(world, primary):
    await_text(world.peer, "/v1/connect/ca/roots", "CERTIFICATE")

    def establish():
        token = primary.api.http("POST", "/v1/peering/token",
                                 {"PeerName": "far"})
        return token.status == 200 and world.peer.api.http(
            "POST", "/v1/peering/establish",
            {"PeerName": "near", **token.json()}).status == 200
    eventually("the peering is established", establish)
    primary.api.put("/v1/config", {
        "Kind": "exported-services", "Name": "default",
        "Services": [{"Name": "web", "Consumers": [{"Peer": "far"}]}]})
    await_text(world.peer, "/v1/health/service/web?peer=near", "client")


def check_stall(world, primary):
    """A write survives an outage that closes a connection on a LAN."""
    world.link.loss = 0
    await_text(primary, "/v1/catalog/nodes?dc=dc2", "secondary")
    world.link.loss = 1
    with ThreadPoolExecutor() as pool:
        write = pool.submit(primary.api.http, "PUT", "/v1/kv/late?dc=dc2")
        # Only the replica can resolve this token now.
        read = pool.submit(Client(world.secondary, world.last_token).get,
                           "/v1/catalog/nodes")
        time.sleep(3.5)
        read.result()
        world.link.loss = 0
        equal(write.result().text, "true")


@test("federation, replication, peering and an auto-encrypt client work over a "
      "slow link", extended=True)
def distant_agents(binary, home):
    world = World(binary, home)
    primary = world.launch(NEAR, "primary", **SERVER,
                           auto_encrypt={"allow_tls": True})
    await_text(primary, "/v1/connect/ca/roots", "CERTIFICATE")
    await_text(primary, "/v1/acl/token/self", ROOT)
    primary.api.put("/v1/config", {"Kind": "service-defaults", "Name": "web",
                                   "Protocol": "http"})
    world.secondary = world.launch(
        FAR, "secondary", **SERVER, datacenter="dc2", primary_datacenter="dc1",
        retry_join_wan=[primary.address])
    world.peer = world.launch(FAR, "peer", **SERVER, datacenter="dc3")
    client = world.launch(FAR, "client", retry_join=[primary.address],
                          service={"name": "web", "token": ROOT})
    with ThreadPoolExecutor() as pool:
        for task in [pool.submit(steps, world, primary)
                     for steps in (check_federation, check_peering)]:
            task.result()
    client.api.put("/v1/kv/distant", "value")
    equal(client.dns("web.service.consul").data("A"), [client.address])
    check("EventMemberFailed" not in primary.log(), "no member has failed")
    check_stall(world, primary)


if __name__ == "__main__":
    main()

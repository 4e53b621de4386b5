#!/usr/bin/env python3
"""Securing a running cluster as in docs/by-hand.md, under writes."""

import contextlib
import threading

from cluster import Cluster, certificates
from node import Node, check, equal, main, test, text64, until

ROOT = "5ec00000-0000-4000-8000-000000000001"
AS_ROOT = {"X-Consul-Token": ROOT}
CLOSED = "agent.link: connection closed"


class Writer(threading.Thread):
    """Writes new keys through one agent, except while `pause` is held."""

    def __init__(self, agent):
        super().__init__(daemon=True)
        self.agent = agent
        self.headers = {}
        self.keys, self.errors = [], []
        self.pause, self.done = threading.Lock(), threading.Event()

    def run(self):
        while not self.done.wait(0.02):
            key = f"{self.agent.address}/{len(self.keys)}"
            with self.pause:
                response = self.agent.http("PUT", f"/v1/kv/{key}", "",
                                           self.headers)
            if response.status == 200:
                self.keys.append(key)
            else:
                self.errors.append(response.text)

    def await_progress(self):
        count = len(self.keys)
        until(f"a write through {self.agent.address}",
              lambda: len(self.keys) > count)


class BusyCluster(Cluster):
    """Three servers and a client agent, each with a writer."""

    def __init__(self, binary, home):
        # A busy machine must not cause elections, which fail writes.
        super().__init__(binary, home, config={
            "log_level": "DEBUG", "performance": {"raft_multiplier": 10}})
        self.client = Node(
            binary, "-node=client", f"-retry-join={self.nodes[0].address}",
            config={"service": {"name": "web"}, "leave_on_terminate": False},
            data_dir=home / "client").start()
        self.agents = [*self.nodes, self.client]
        self.writers = {agent: Writer(agent) for agent in self.agents}

    def await_progress(self):
        for writer in self.writers.values():
            writer.await_progress()

    def restart(self, agents, name, settings):
        for agent in agents:
            agent.define(name, settings)
            with self.writers[agent].pause:
                agent.stop()
                agent.start()
            self.await_progress()

    def reload(self, agents, name, settings):
        for agent in agents:
            agent.define(name, settings)
            agent.put("/v1/agent/reload")
            self.await_progress()


@contextlib.contextmanager
def under_writes(binary, home):
    cluster = BusyCluster(binary, home)
    writers = cluster.writers.values()
    for writer in writers:
        writer.start()
    try:
        cluster.await_progress()
        yield cluster
        cluster.await_progress()
    finally:
        for writer in writers:
            writer.done.set()
            writer.join()
    stored = set(cluster.client.get("/v1/kv/?keys", headers=AS_ROOT))
    for writer in writers:
        check(stored.issuperset(writer.keys), "acknowledged writes are stored")
        equal(writer.errors, [], "failed writes")


def require_tls(cluster, servers, settings):
    offset = len(servers[-1].log())
    cluster.reload(servers, "tls", settings)
    until("an unverified connection is closed",
          lambda: CLOSED in servers[-1].log()[offset:])


@test("reloads enable TLS verification without a failed write")
def enable_tls(binary, home):
    strict = certificates(binary, home)["server"]
    files = {key: path for key, path in strict.items() if key.endswith("_file")}
    with under_writes(binary, home) as cluster:
        cluster.reload(cluster.nodes, "tls", files)
        cluster.restart(cluster.nodes, "issue",
                        {"auto_encrypt": {"allow_tls": True}})
        cluster.restart([cluster.client], "tls", {
            "ca_file": files["ca_file"], "verify_server_hostname": True,
            "auto_encrypt": {"tls": True}})
        leader = cluster.leader()
        for servers in [leader], cluster.others(leader):
            require_tls(cluster, servers, strict)


@test("rolling restarts enable gossip encryption and ACLs", extended=True)
def enable_encryption_and_acls(binary, home):
    key = text64("k" * 32)
    with under_writes(binary, home) as cluster:
        for outgoing, incoming in (False, False), (True, False), (True, True):
            cluster.restart(cluster.agents, "gossip", {
                "encrypt": key, "encrypt_verify_outgoing": outgoing,
                "encrypt_verify_incoming": incoming})
        client = cluster.client
        until("all members have the key", lambda: [{key: 4}] == [
            ring["Keys"]
            for ring in cluster.nodes[0].get("/v1/operator/keyring")
            if not ring["WAN"]])
        acl = {"enabled": True, "default_policy": "allow",
               "enable_token_persistence": True}
        cluster.restart(cluster.agents, "acl", {"acl": acl})
        client.put("/v1/acl/bootstrap", {"BootstrapSecret": ROOT})
        for agent, writer in cluster.writers.items():
            for kind in "agent", "dns", "config_file_service_registration":
                agent.put(f"/v1/agent/token/{kind}", {"Token": ROOT},
                          headers=AS_ROOT)
            writer.headers = AS_ROOT
        cluster.restart(cluster.agents, "acl",
                        {"acl": acl | {"default_policy": "deny"}})
        for agent in cluster.agents:
            equal(agent.http("PUT", "/v1/kv/anonymous").status, 403)
        until("the service is registered",
              lambda: client.dns("web.service.consul").data("A"))


if __name__ == "__main__":
    main()

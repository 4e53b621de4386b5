#!/usr/bin/env python3
"""Requests that only the leader executes survive its failure."""

import concurrent.futures

from cluster import Cluster
from node import equal, main, test


@test("both followers complete a request for a leader that has just died")
def held_requests(binary, home):
    cluster = Cluster(binary, home,
                      config={"performance": {"rpc_hold_timeout": "15s"}})
    leader = cluster.leader()
    followers = cluster.others(leader)
    for follower in followers:
        follower.put("/v1/kv/a", "1")
    leader.kill()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        responses = pool.map(
            lambda node: node.http("GET", "/v1/peerings"), followers)
        equal([response.ok().json() for response in responses], [[], []])


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""A large delete and a restore leave Raft and sessions alone."""

from cluster import Cluster
from large_commands import ACL_CONFIG, AS_ROOT, add_tree, holding_locks
from node import equal, main, test, until

KEY_COUNT = 150_000


def count_keys(node):
    response = node.http("GET", "/v1/kv/tree/7/?keys", **AS_ROOT)
    return 0 if response.status == 404 else len(response.ok().json())


@test("deleting and restoring a large tree costs no election and no lock")
def delete_and_restore(binary, home):
    cluster = Cluster(binary, home, config=ACL_CONFIG)
    add_tree(cluster.leader(), KEY_COUNT)
    follower = cluster.others(cluster.leader())[0]
    with holding_locks(cluster):
        archive = follower.http("GET", "/v1/snapshot", **AS_ROOT).ok().body
        follower.http("DELETE", "/v1/kv/tree/?recurse", **AS_ROOT).ok()
        equal([count_keys(node) for node in cluster.nodes], [0] * 3)
        follower.put("/v1/snapshot", archive, **AS_ROOT)
        until("all servers have the tree again", lambda: all(
            count_keys(node) == KEY_COUNT // 100 for node in cluster.nodes))


if __name__ == "__main__":
    main()

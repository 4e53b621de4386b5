#!/usr/bin/env python3
"""Snapshots above 1 GiB, in both formats."""

from bulk import check_filled, fill, memory_growth, start_client, start_server
from node import check, main, test

SLOW = 300


@test("more than 1 GiB is saved with little memory, and restored")
def gibibyte(binary, home):
    server = start_server(binary, home / "server")
    client = start_client(binary, home / "client", server)
    archive = home / "a.snap"
    fill(server, 1100)
    for flags in ([], ["-format=consul"]):
        with memory_growth(server, client) as growth:
            client.cli("snapshot", "save", *flags, archive, seconds=SLOW).ok()
        check(max(growth) < 100, f"growth in MiB: {growth}")
        server.http("DELETE", "/v1/kv/bulk/10?recurse").ok()
        client.cli("snapshot", "restore", archive, seconds=SLOW).ok()
        check_filled(server, 1100)


if __name__ == "__main__":
    main()

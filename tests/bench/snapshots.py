#!/usr/bin/env python3
"""Measures a backup through a client agent, and its restore elsewhere."""

import os
import time

from measuring import main
from versus import scratch_directory

# measuring puts the helpers of the end-to-end tests on the import path.
# isort: split
import bulk

STATE_MIB = int(os.environ.get("STATE_MIB", "4096"))


def start_agents(binary):
    server = bulk.start_server(binary, scratch_directory())
    return server, bulk.start_client(binary, scratch_directory(), server)


def measure(server, client, verb, archive):
    started = time.monotonic()
    with bulk.memory_growth(server, client) as growth:
        client.cli("snapshot", verb, archive, seconds=3600).ok()
    print(f"{verb}: {time.monotonic() - started:.0f} s, peak growth "
          f"{growth[0]} MiB on the server and {growth[1]} MiB on the client",
          flush=True)


def round_trip(options):
    archive = scratch_directory() / "backup.snap"
    server, client = start_agents(options.bin)
    bulk.fill(server, STATE_MIB)
    measure(server, client, "save", archive)
    print(f"archive: {archive.stat().st_size // bulk.MIB} MiB")
    client.kill()
    server.kill()
    server, client = start_agents(options.bin)
    measure(server, client, "restore", archive)
    bulk.check_filled(server, STATE_MIB)


if __name__ == "__main__":
    main(round_trip)

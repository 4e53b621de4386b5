#!/usr/bin/env python3
"""Stages the faults of doctor_faults.py on a secure cluster."""

import concurrent.futures
import contextlib
import itertools
import re
import threading

from doctor_faults import FAULTS
from node import check, equal, main, test, until
from secure_site import Site

SECONDS = 120


class Incident:
    """A fault, from its staging until its finding has disappeared."""

    def __init__(self, site, fault):
        self.fault = fault
        self.name = fault.script.__name__.replace("_", "-")
        self.client = site.client(self.name)
        self.script = fault.script(site, self.client)
        self.host = next(self.script)
        is_local = self.host in (self.client, *site.servers)
        self.observer = site.first if is_local else self.host
        self.state = "not reported"

    def advance(self, findings):
        found = [item for item in findings if self.host.name in item["What"]
                 and re.search(self.fault.cause, item["What"])]
        if found and self.state == "not reported":
            advice = found[0]["Advice"]
            check(re.search(self.fault.advice, advice), f"{self.name}: {found}")
            with contextlib.suppress(StopIteration):
                self.script.send(advice)
            self.state = "still reported"
        elif not found and self.state == "still reported":
            self.state = ""
            next(self.script, None)
            print(f"repaired: {self.name}", flush=True)


def resolve(site, incidents):
    """Repairs each fault when it is reported, until no warning is left."""
    left = []

    def is_healthy():
        for send in site.traffic.values():
            send()
        reports = {server: server.findings()
                   for server in {item.observer for item in incidents}}
        for item in incidents:
            item.advance(reports[item.observer])
        findings = list(itertools.chain(*reports.values()))
        check("praetor recover" not in str(findings), f"unsafe: {findings}")
        left[:] = [f"{item.name}: {item.state}"
                   for item in incidents if item.state]
        # The secondary datacenter has a single server.
        left.extend(item["What"] for item in findings
                    if (item["Level"] != "note"
                        or item["Check"] == "unexamined")
                    and "has 1 voting server" not in item["What"])
        return not left

    try:
        until("a healthy cluster", is_healthy, SECONDS, every=0.5)
    except AssertionError as error:
        raise AssertionError("\n".join([str(error), *left])) from error


def check_under_load(site, clients):
    stopped = threading.Event()

    def work(host):
        while not stopped.wait(0.02):
            host.put(f"/v1/kv/load/{host.name}", b"x" * 1000)
            host.put("/v1/agent/service/register", {"Name": "load"})
            host.dns("load.service.consul")
            host.put("/v1/agent/service/deregister/load")

    with concurrent.futures.ThreadPoolExecutor(len(clients)) as pool:
        workers = [pool.submit(work, host) for host in clients]
        try:
            for server in site.servers * 4:
                stopped.wait(0.5)
                equal(server.warnings(), [], "warnings under load")
        finally:
            stopped.set()
        for worker in workers:
            worker.result()


@test("doctor names the host and the cause of each fault, its advice repairs "
      "the fault, and load causes no warning")
def faults(binary, home):
    check(len(FAULTS) >= 25, "the number of faults")
    site = Site(binary, home)
    site.traffic = {}  # by host: a request that is sent before each poll
    clients = [site.client(f"client{n}").start() for n in range(3)]
    until("a healthy cluster", lambda: not site.first.warnings(), every=0.5)
    check_under_load(site, clients)
    for wave in sorted({fault.wave for fault in FAULTS}):
        resolve(site, [Incident(site, fault)
                       for fault in FAULTS if fault.wave == wave])


if __name__ == "__main__":
    main()

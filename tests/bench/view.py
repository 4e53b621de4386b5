#!/usr/bin/env python3
"""Measures an operator's jobs in the web view: the clicks that each takes, and
how long after the last one its answer is in sight."""

import argparse
import time

from measuring import main, show

# measuring puts the helpers of the end-to-end tests within reach.
# isort: split
from node import Node
from ui_pages import in_transactions, see, the_browser

ROOT = {"acl": {"enabled": True, "default_policy": "allow",
                "tokens": {"master": "root", "default": "root"}}}

# The page that it begins at, what is clicked on, and the words of its answer.
JOBS = {
    "see which check keeps an instance out":
        ("services", ["service-0500"], "is critical"),
    "see what a name returns, and why":
        ("services/service-0500", ["Troubleshoot a lookup"],
         "9 of 10 instances"),
    "see what changed, and who did it":
        ("services", ["Changes"], "“25” → “0”"),
    "bring an overwritten value back":
        ("kv/app/other", ["Revert …", "Restore 1 key"], "Restored"),
    "take a node out of service":
        ("nodes/own", ["Start maintenance …", "Start maintenance"],
         "End maintenance"),
    "see who waits for a key":
        ("kv/app/", ["limit"], "No blocking queries"),
    "change a key": ("kv/app/", ["limit", "Edit"], "Save"),
    "begin a token for a team":
        ("access", ["Tokens", "New token …"], "Description"),
    "see which proxies are behind": ("services", ["Mesh"], "Proxies"),
    "see who leads, and since when": ("services", ["Cluster"], "1 member"),
    "see the worst nodes": ("services", ["Nodes"], "host-0"),
}


def fill(node: Node) -> None:
    hosts = [f"host-{i}" for i in range(10)]
    names = [f"service-{i:04}" for i in range(1000)]
    in_transactions(node, [{"Node": {"Verb": "set", "Node": {
        "Node": host, "Address": "10.0.0.1"}}} for host in hosts])
    in_transactions(node, [
        {"Service": {"Verb": "set", "Node": host, "Service": {
            "ID": name, "Service": name, "Port": 80}}}
        for name in names for host in hosts])
    in_transactions(node, [{"Check": {"Verb": "set", "Check": {
        "Node": "host-0", "CheckID": "probe", "Name": "probe",
        "Status": "critical", "ServiceID": names[500]}}}])
    for key in "other", "limit":
        for value in "25", "0":
            node.put(f"/v1/kv/app/{key}", value)


def jobs(options: argparse.Namespace) -> None:
    """With 1,000 services of ten instances; each job is done once."""
    node = Node(options.bin, "-node=own", config=ROOT).start()
    fill(node)
    try:
        for job, (place, clicks, answer) in JOBS.items():
            tab = see(node, f"dc1/{place}")
            time.sleep(1)  # the operator reads the page
            for words in clicks:
                began = time.monotonic()
                tab.click_text(words)
            tab.until_text(answer, "body")
            took = time.monotonic() - began
            show(f"{job}: {len(clicks)} clicks", [took], "s")
    finally:
        for one in the_browser:
            one.close()


if __name__ == "__main__":
    main(jobs)

#!/usr/bin/env python3
"""`validate` and `doctor` find the hazards of an upgrade (docs/upgrade.md)
before any agent is upgraded."""

import json

from node import (
    Node,
    contains,
    equal,
    has_current_api,
    has_enrollment,
    main,
    run,
    test,
)
from proxies import define

SCRIPT = [{"Name": "builtin/lua", "Arguments": {
    "ProxyType": "connect-proxy", "Listener": "inbound", "Script": "-- none"}}]


def upgrade_findings(binary, node):
    report = run(binary, "doctor", "-format=json",
                 f"-http-addr={node.address}:8500").out
    return " ".join(finding["What"] for finding in json.loads(report)
                    if finding["Check"] == "upgrade")


@test("validate warns if a tls block disables the top-level verify_incoming")
def overridden_verification(binary, home):
    for setting, block, warns in (("verify_incoming", "https", True),
                                  ("verify_incoming_rpc", "internal_rpc", True),
                                  ("verify_incoming_rpc", "https", False)):
        (home / "agent.json").write_text(json.dumps({
            "data_dir": str(home), "bind_addr": "127.0.0.1", setting: True,
            "tls": {block: {"verify_incoming": False}}}))
        printed = run(binary, "validate", home / "agent.json").ok().err
        equal(f"tls.{block}.verify_incoming = false" in printed, warns, printed)


@test("doctor names the config entries that an upgrade affects", extended=True)
def old_entries(binary, old_release):
    node = Node(old_release).start()
    define(node, "service-defaults", "web", Protocol="http")
    equal(upgrade_findings(binary, node), "")
    define(node, "service-defaults", "db", EnvoyExtensions=SCRIPT)
    if has_enrollment(old_release):  # which rejects the router below
        equal(upgrade_findings(binary, node), "")
        return
    define(node, "service-router", "web", Routes=[{"Destination": {
        "RequestHeaders": {"Set": {"x-home": "%ENVIRONMENT(HOME)%"}}}}])
    findings = upgrade_findings(binary, node)
    contains(findings, "service-router/web")
    equal("service-defaults/db" in findings, not has_current_api(old_release))


@test("doctor has no upgrade findings in a cluster of this release")
def current_entries(binary):
    node = Node(binary).start()
    define(node, "service-defaults", "db", EnvoyExtensions=SCRIPT)
    equal(upgrade_findings(binary, node), "")


if __name__ == "__main__":
    main()

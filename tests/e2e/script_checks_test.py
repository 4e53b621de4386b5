#!/usr/bin/env python3
"""Script and Docker checks start only where the settings permit their origin:
the API, a configuration file, a sidecar of either, or the data directory."""

import json

from node import Node, check, contains, equal, main, run, test, until

DISABLED = "Scripts are disabled on this agent"


def script(marker, **more):
    return {"Args": ["touch", str(marker)], "Interval": "1s", **more}


def with_sidecar(health_check):
    return {"Name": "shop", "Port": 81,
            "Connect": {"SidecarService": {"Check": health_check}}}


def registrations(health_check):
    service = "/v1/agent/service/register"
    sidecar = {"SidecarService": {"Checks": [{"TTL": "1m"}, health_check]}}
    return [
        ("/v1/agent/check/register", {"Name": "script", **health_check}),
        (service, {"Name": "shop", "Check": health_check}),
        (service, {"Name": "shop", "Port": 81, "Check": health_check,
                   "Connect": {"SidecarService": {}}}),
        (service, with_sidecar(health_check)),
        (service, {"Name": "shop", "Port": 81, "Connect": sidecar})]


@test("the API registers no program without enable_script_checks")
def _(binary, home):
    for flags in ([], ["-enable-local-script-checks"]):
        node = Node(binary, *flags).start()
        for more in ({}, {"DockerContainerID": "box"}):
            for path, body in registrations(script(home / "ran", **more)):
                response = node.http("PUT", path, body)
                equal(response.status, 500, f"the status of {body}")
                contains(response.text, DISABLED)
        equal(node.get("/v1/agent/services"), {}, "the services")
        equal(node.get("/v1/agent/checks"), {}, "the checks")


@test("a sidecar in a file runs a program only with a permit for files")
def _(binary, home):
    marker = home / "ran"
    sidecar = {"check": {"args": ["touch", str(marker)], "interval": "1s"}}
    config = {"service": {"name": "shop", "port": 81,
                          "connect": {"sidecar_service": sidecar}}}
    path = home / "shop.json"
    path.write_text(json.dumps(config))
    node = Node(binary, f"-config-file={path}")
    rejected = run(*node.command())
    equal(rejected.code, 1, "the exit code")
    contains(rejected.out + rejected.err, DISABLED)

    running = Node(binary).start()
    running.define("shop", config)
    running.http("PUT", "/v1/agent/reload")
    equal(running.get("/v1/agent/checks"), {}, "the checks after a reload")

    Node(binary, "-enable-local-script-checks", config=config).start()
    until("the permitted program runs", marker.exists)


@test("a stored program stays critical once the API has no permit")
def _(binary, home):
    marker = home / "ran"
    node = Node(binary, "-server", "-bootstrap", "-enable-script-checks",
                data_dir=home / "data").start()
    node.put("/v1/agent/service/register", with_sidecar(script(marker)))
    until("the permitted program runs", marker.exists)
    node.flags.remove("-enable-script-checks")
    node.flags.append("-enable-local-script-checks")
    node.restart()
    check("shop-sidecar-proxy" in node.get("/v1/agent/services"),
          "the sidecar is restored")
    equal([one["Status"] for one in node.get("/v1/agent/checks").values()],
          ["critical"], "the checks")
    node.until_log(DISABLED)


if __name__ == "__main__":
    main()

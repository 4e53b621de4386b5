#!/usr/bin/env python3
"""docker.register against a mock of the Engine API. docker_workflow_test.py
uses a real engine."""

from docker_mock import MockEngine
from node import Node, check, equal, main, test, until
from secure_site import Site


def until_ports(host, *ports):
    def found():
        records = host.dns("web.service.consul", "SRV", True).data("SRV")
        return tuple(port for port, _ in records)

    until(f"DNS has the ports {ports}", lambda: found() == ports)


def until_job_error(host, text):
    until(text, lambda: text in host.http("GET", "/v1/agent/jobs").text)


@test("services follow containers, also across failures of engine and agent")
def _(binary, home):
    engine = MockEngine(home / "docker.sock")
    engine.run("a", 1, "SERVICE_PASSWORD=hunter2")
    site = Site(binary, home, size=1)
    host = site.client("host")
    host.environment["DOCKER_HOST"] = f"unix://{home}/docker.sock"
    host.override(docker={"register": True}, log_level="trace").start()
    until_job_error(host, "a: Permission denied")
    settings = {"register": True, "token": site.service_token("web")}
    host.override(docker=settings, log_level="trace").cli("reload").ok()
    until_ports(host, 1)

    engine.emit("kill", "a", signal="1")
    engine.run("b", 2)
    engine.run("c", 3)
    engine.run("script", 4, "SERVICE_CHECK_SCRIPT=echo hunter2")
    engine.run("invalid", 5, labels={f"SERVICE_M{n}": "x" for n in range(65)})
    until_ports(host, 1, 2, 3)
    until_job_error(host, "use a HEALTHCHECK")
    until_job_error(host, "invalid: Invalid Service Meta")
    engine.emit("kill", "c", signal="15")
    engine.set_health("b", "unhealthy")
    until_ports(host, 1)
    engine.set_health("b", "healthy")
    until_ports(host, 1, 2)

    engine.is_broken = True
    engine.events.put(None)
    until_job_error(host, "status 500")
    del engine.containers["b"], engine.containers["c"]
    host.restart()
    until_job_error(host, "status 500")
    equal(len(host.get("/v1/agent/health/service/name/web")), 2, "instances")
    engine.is_broken = False
    until_ports(host, 1)
    services = host.http("GET", "/v1/agent/services").text
    check("hunter2" not in services + host.log(), "a secret has leaked")

    # After a reboot, only the engine can say which containers run.
    engine.is_broken = True
    host.kill()
    (host.data_dir / "running").write_text("another-boot 1 results\n")
    host.start()
    until_ports(host)
    engine.is_broken = False
    until_ports(host, 1)

    host.override().cli("reload").ok()
    until_ports(host)
    host.override(docker=settings).cli("reload").ok()
    until_ports(host, 1)
    equal(host.stop(), 0, "the exit code")


@test("stops and maintenance mode outlast restarts of agent and container")
def _(binary, home):
    engine = MockEngine(home / "docker.sock")
    for port, name in enumerate(("draining", "serviced", "late", "stays"), 1):
        engine.run(name, port, f"SERVICE_ID={name}")
    engine.run("two", 9, "SERVICE_CHECK_TTL=1h", "SERVICE_CHECK_TCP=true")
    config = {"server": True, "bootstrap": True, "docker": {"register": True}}
    host = Node(binary, config=config, data_dir=home / "data")
    host.environment["DOCKER_HOST"] = f"unix://{home}/docker.sock"
    until_ports(host.start(), 1, 2, 3, 4)
    until_job_error(host, "two: SERVICE_CHECK_TTL overrides SERVICE_CHECK_TCP")
    host.cli("maint", "-enable", "-service=serviced", "-reason=repair").ok()
    engine.emit("kill", "draining", signal="15")
    engine.emit("kill", "serviced", signal="15")
    saved = home / "data" / "docker-containers"
    until("saved", lambda: saved.exists() and b"repair" in saved.read_bytes())
    host.stop()

    engine.history.clear()
    engine.emit("kill", "late", signal="15")
    until_job_error(host.start(), "draining: its services stay deregistered")
    until_ports(host, 4)
    engine.emit("die", "serviced")
    engine.emit("start", "serviced")
    mode = host.until_check("_service_maintenance:serviced", "critical")
    equal(mode["Notes"], "repair", "the reason")
    (instance,) = host.get("/v1/catalog/service/web?filter=ServicePort==2")
    equal(mode["CreateIndex"], instance["CreateIndex"], "the check's index")
    host.cli("maint", "-disable", "-service=serviced").ok()
    until_ports(host, 2, 4)


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""The workflow of docs/docker.md with a real engine, consul-template and nginx
on a secure cluster. The engine has a network and a /run of its own."""

import contextlib
import http.client
import re
import shutil
import statistics
import subprocess
import tarfile
import time

from builds import (
    CONSUL_TEMPLATE,
    SOURCES,
    do,
    go_build,
    need,
    running,
    succeed,
)
from enrolled import Host
from hashicorp import install
from node import LIBC, Node, Skipped, check, equal, main, test, until

NEW_NETWORK_AND_MOUNTS = 0x40020000
MANUAL = SOURCES.parents[2] / "docs" / "docker.md"


class Dockerd:
    def __init__(self, home):
        self.home = home
        self.socket = f"unix://{home}/docker.sock"
        self.process = None

    def __call__(self, *words):
        return succeed("docker", "-H", self.socket, *words, seconds=90).strip()

    def start(self, *flags):
        command = ["dockerd", "-H", self.socket, "--userland-proxy=false"]
        command += [f"--data-root={self.home}/data", *flags]
        with (self.home / "docker.log").open("a") as log:
            self.process = subprocess.Popen(command, stdout=log, stderr=log)
        info = ("docker", "-H", self.socket, "info")
        until("the engine runs", lambda: do(*info)[0] == 0, 90, every=0.3)

    def stop(self):
        self.process.terminate()
        self.process.wait(90)

    def close(self):
        if self.process.poll() is not None:
            self.start()
        for container in self("ps", "-aq").split():
            self("rm", "-f", container)
        self.stop()

    def load_image(self, web):
        """The image has the web server, and a shell for HEALTHCHECK."""
        libraries = re.findall(r"/\S+", succeed("ldd", shutil.which("sh")))
        with tarfile.open(self.home / "web.tar", "w", dereference=True) as tar:
            tar.add(web, "web")
            for path in "/bin/sh", *libraries:
                tar.add(path)
        self("import", "-c", 'CMD ["/web"]', self.home / "web.tar", "web")

    def run(self, name, *flags):
        flags += (f"--name={name}", f"--hostname={name}", "--publish=80")
        self("run", "-d", "--env=SERVICE_NAME=web", *flags, "web")


def check_exec_probes(binary, docker):
    """Docker checks run their programs in a container."""
    docker("run", "-di", "--name=shell", "--network=none", "web", "/bin/sh")
    node = Node(binary, "-enable-script-checks")
    node.environment["DOCKER_HOST"] = docker.socket
    node.start()

    def expect(name, status, output):
        def has_result():
            found = node.get("/v1/agent/checks")[name]
            return found["Status"] == status and output in found["Output"]

        until(f"{name} is {status} with {output!r}", has_result)

    for name, script, status in (
        ("good", "echo inside", "passing"),
        ("warn", "echo inside >&2; exit 1", "warning"),
        ("bad", "echo inside; exit 2", "critical"),
    ):
        probe = {"Name": name, "DockerContainerID": "shell", "Interval": "1s"}
        probe["Args"] = ["/bin/sh", "-c", script]
        node.put("/v1/agent/check/register", probe)
        expect(name, status, "inside")
    docker("pause", "shell")
    expect("good", "critical", "is paused or stopped")
    docker("unpause", "shell")
    expect("good", "passing", "inside")
    docker("kill", "shell")
    expect("good", "critical", "exec failed since container")
    node.stop()


def balanced_response():
    client = http.client.HTTPConnection("127.0.0.1", 8080, timeout=2)
    with contextlib.closing(client), contextlib.suppress(OSError):
        client.request("GET", "/")
        return client.getresponse().read().decode()
    return ""


class Trial:
    """Containers run on `host`, and are looked up on `other`."""

    def __init__(self, binary, docker):
        self.docker = docker
        self.server = Host(binary, "server").start()
        self.other = self.server.add("other")
        identity = {"ServiceIdentities": [{"ServiceName": "web"}]}
        created = self.server.admin("PUT", "/v1/acl/token", identity)
        self.token = created.ok().json()["SecretID"]
        policy = {"Policies": [{"Name": "global-management"}]}
        created = self.server.admin("PUT", "/v1/acl/token", policy)
        self.operator = created.ok().json()["SecretID"]
        self.host = Host(
            binary,
            "host",
            token=self.server.new_token()["Token"],
            docker={"register": True, "token": self.token},
        )
        self.host.environment["DOCKER_HOST"] = docker.socket
        self.host.start()

    def records(self):
        return self.other.dns("web.service.consul", "SRV").data("SRV")

    def catalog(self):
        rows = self.server.admin("GET", "/v1/catalog/service/web").ok().json()
        return {
            row["ServiceID"].split(":")[1]: row["CreateIndex"] for row in rows
        }

    def expect(self, names, hostnames=None):
        until(f"{names} registered", lambda: set(self.catalog()) == set(names))
        until(f"{names} in DNS", lambda: len(self.records()) == len(names))
        bodies = set(hostnames or names)
        if bodies:
            until(
                f"{names} behind nginx",
                lambda: {balanced_response() for _ in range(20)} == bodies,
            )

    def scale_and_stop(self):
        docker = self.docker
        docker.run("w1", "--restart=always", "-l", "SERVICE_80_CHECK_HTTP=/")
        docker.run("w2", "--health-cmd=test ! -s /ill", "--health-interval=1s")
        # The web server ignores both signals.
        docker.run("w3", "--stop-signal=SIGWINCH")
        self.expect(["w1", "w2", "w3"])
        before = self.catalog()
        docker("kill", "--signal=USR1", "w3")
        docker("exec", "w2", "sh", "-c", "echo > /ill")
        until("w2 is unhealthy", lambda: len(self.records()) == 2)
        docker("exec", "w2", "sh", "-c", ": > /ill")
        self.expect(["w1", "w2", "w3"])
        equal(self.catalog(), before, "the catalog after another signal")
        docker("pause", "w3")
        self.expect(["w1", "w2"])
        docker("unpause", "w3")
        self.expect(["w1", "w2", "w3"])
        with self.in_background("stop", "-t", "600", "w3") as stop:
            self.expect(["w1", "w2"])
            self.host.restart()
            self.expect_stop("w3")
            check(stop.poll() is None, "w3 left only at the end of its stop")
            docker("kill", "w3")

    def expect_stop(self, name):
        def jobs():
            headers = {"X-Consul-Token": self.operator}
            return self.host.http("GET", "/v1/agent/jobs", None, headers).text

        until(f"{name} is stopping", lambda: f"{name}: its services" in jobs())
        until(f"{name} has left", lambda: name not in self.catalog())

    def restart_in_maintenance(self):
        path = "/v1/agent/service/maintenance/host:w4:80?enable="
        headers = {"X-Consul-Token": self.token}
        self.host.put(path + "true", headers=headers)
        index = self.catalog()["w4"]
        self.docker("restart", "w4")
        until("w4 returns", lambda: self.catalog().get("w4", 0) > index)
        checks = self.server.admin("GET", "/v1/health/checks/web").ok().text
        check("_service_maintenance:host:w4" in checks, "maintenance has ended")
        self.host.put(path + "false", headers=headers)
        self.expect(["w1", "w2", "w4"])

    def use_compose(self, program):
        example = re.findall(r"(?s)```yaml\n(.*?)```", MANUAL.read_text())[0]
        file = self.docker.home / "compose.yaml"
        file.write_text(example)
        self.docker("tag", "web", "example/web")
        up = ("up", "-d", "--pull=never")
        for count, *words in (
            (3, *up, "--scale=web=3"),
            (1, *up, "--scale=web=1"),
            (1, *up, "--force-recreate"),
            (1, "restart"),
            (0, "down"),
        ):
            command = (program, "-p", "shop", "-f", file, *words)
            succeed(*command, seconds=90, DOCKER_HOST=self.docker.socket)
            names = self.docker("ps", "--format={{.Names}}").split()
            equal(len(names), count, "containers")
            self.expect(names, self.docker("ps", "-q").split())

    def in_background(self, *words):
        log = self.docker.home / "command.log"
        return running("docker", "-H", self.docker.socket, *words, log=log)

    def removal_ms(self, event):
        """Ends w3, and returns the time from the event to the change in DNS."""
        self.docker("start", "w3")
        self.expect(["w1", "w2", "w3"])
        since = time.time()
        crash = ("exec", "w3", "sh", "-c", "kill -QUIT 1")
        with self.in_background(*(crash if event == "die" else (event, "w3"))):
            until("w3 leaves", lambda: len(self.records()) == 2, every=0.002)
            removed = time.time_ns()
            self.docker("wait", "w3")
        period = (f"--since={since}", f"--until={time.time()}")
        emitted = self.docker(
            "events", *period, f"-f=event={event}", "--format={{.TimeNano}}"
        )
        return (removed - int(emitted.split()[0])) / 1e6

    def restart_agent(self):
        self.docker("start", "w3")
        self.expect(["w1", "w2", "w3"])
        self.host.kill()
        self.docker("kill", "--signal=WINCH", "w3")
        self.host.start()
        self.expect_stop("w3")
        self.docker("restart", "-t", "0", "w3")
        self.expect(["w1", "w2", "w3"])
        self.host.kill()
        self.docker("rm", "-f", "w3")
        self.docker.run("w4")
        self.host.start()
        self.expect(["w1", "w2", "w4"])

    def restart_engine(self):
        def has_finding():
            return "Docker engine" in self.server.as_owner("doctor").out

        before = self.catalog()
        self.docker.stop()
        self.host.restart()
        until("doctor reports the engine", has_finding, 90, every=2)
        self.expect(["w1", "w2", "w4"])
        self.docker.start("--live-restore")
        until("the finding ends", lambda: not has_finding(), 90, every=2)
        self.expect(["w1", "w2", "w4"])
        equal(self.catalog(), before, "the catalog after a live restore")
        # Without live restore, only the restart policy brings a container back.
        self.docker.stop()
        self.docker.start()
        self.expect(["w1"])
        self.docker.stop()
        until("the engine has stopped w1", lambda: not self.records())
        self.docker.start()
        self.expect(["w1"])

    def use_container_address(self):
        self.host.define("zz", {"docker": {"use_container_address": True}})
        self.host.as_owner("reload").ok()
        until("port 80", lambda: [port for port, _ in self.records()] == [80])
        self.expect(["w1"])
        self.docker("rename", "w1", "w5")
        until("the new name", lambda: list(self.catalog()) == ["w5"])
        self.docker("rm", "-f", "w5")
        until("no instance is left", lambda: not self.catalog())


@test("nginx follows containers through stops, kills and restarts")
def _(binary, home):
    need("dockerd", "docker", "ip", "iptables", "nginx")
    consul_template = go_build(home, CONSUL_TEMPLATE, "build")
    web = go_build(home, "./web", "build", CGO_ENABLED="0")
    compose = install("docker-compose", home) / "bin" / "docker-compose"
    if LIBC.unshare(NEW_NETWORK_AND_MOUNTS) != 0:
        raise Skipped("failed to create namespaces")
    succeed("mount", "--make-rprivate", "/")
    succeed("mount", "-t", "tmpfs", "tmpfs", "/run")
    succeed("ip", "link", "set", "lo", "up")
    site = re.findall(r"(?s)```nginx\n(.*?)```", MANUAL.read_text())[0]
    (home / "nginx.ctmpl").write_text(
        "daemon off; pid nginx.pid; error_log stderr; events {}\n"
        f"http {{ access_log off; {site} }}"
    )
    with contextlib.closing(Dockerd(home)) as docker:
        docker.start("--live-restore")
        docker.load_image(web)
        check_exec_probes(binary, docker)
        trial = Trial(binary, docker)
        with running(
            consul_template,
            f"-consul-addr={trial.other.address}:8500",
            f"-consul-token={trial.token}",
            f"-template={home}/nginx.ctmpl:{home}/nginx.conf",
            f"-exec=exec nginx -p {home} -c {home}/nginx.conf",
            "-exec-reload-signal=SIGHUP",
            log=home / "balancer.log",
        ):
            trial.use_compose(compose)
            trial.scale_and_stop()
            for event in "kill", "die":
                delays = [trial.removal_ms(event) for _ in range(10)]
                print(
                    f"{event} event to DNS: maximum {max(delays):.0f} ms, "
                    f"median {statistics.median(delays):.0f} ms"
                )
            trial.restart_agent()
            trial.restart_in_maintenance()
            trial.restart_engine()
            trial.use_container_address()


if __name__ == "__main__":
    main()

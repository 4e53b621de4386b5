#!/usr/bin/env python3
"""The cluster of Docker's tutorials, in containers of a real engine: servers
and a client started as `docker run` lines have it, services registered from
the engine's events as Registrator does it, and a balancer that follows them.

The engine has a network of its own and ends with the test. Nothing is fetched:
images are those of `scripts/package image` and of a small web server."""

import contextlib
import ctypes
import http.client
import json
import os
import pathlib
import subprocess
import tarfile
import threading

from builds import (CONSUL_TEMPLATE, do, go_build, running, SOURCES, succeed)
from node import (check, clean_environment, equal, HTTP_PORT, main, Skipped,
                  test, until)
from packages import need, pack

LIBC = ctypes.CDLL(None, use_errno=True)
NEW_MOUNTS, NEW_NETWORK = 0x00020000, 0x40000000
ENGINE_SECONDS = 60


def ask(address, path, method="GET", body=None, port=HTTP_PORT, seconds=30):
    """Returns the status and the body; nothing while nobody answers."""
    connection = http.client.HTTPConnection(address, port, timeout=seconds)
    try:
        connection.request(method, path, body)
        answer = connection.getresponse()
        return answer.status, answer.read()
    except OSError:
        return None, b""
    finally:
        connection.close()


class Engine:
    """Docker's engine, and its command line."""

    def __init__(self, home):
        self.socket = f"unix://{home}/docker.sock"
        self.home = home

    def __call__(self, *words, seconds=ENGINE_SECONDS):
        return succeed("docker", *words, seconds=seconds,
                       DOCKER_HOST=self.socket).strip()

    def run(self, name, *words):
        """Starts a container; returns its address."""
        self("run", "-d", f"--name={name}", f"--hostname={name}", *words)
        return self("inspect", "-f", "{{.NetworkSettings.IPAddress}}", name)

    def is_up(self):
        return do("docker", "info", DOCKER_HOST=self.socket)[0] == 0


@contextlib.contextmanager
def engine(binary, home):
    need("dockerd", "docker", "ip", "iptables")
    image = pack("image", binary)
    if LIBC.unshare(NEW_NETWORK | NEW_MOUNTS) != 0:
        raise Skipped("no network of its own: " +
                      os.strerror(ctypes.get_errno()))
    succeed("mount", "--make-rprivate", "/")
    # Otherwise the engine would use the host's containerd.
    succeed("mount", "-t", "tmpfs", "tmpfs", "/run")
    succeed("ip", "link", "set", "lo", "up")
    docker = Engine(home)
    with running("dockerd", "-H", docker.socket, f"--data-root={home}/data",
                 f"--exec-root={home}/exec", f"--pidfile={home}/docker.pid",
                 "--userland-proxy=false", log=home / "docker.log") as process:
        try:
            until("the engine runs", lambda: docker.is_up()
                  or process.poll() is not None, ENGINE_SECONDS)
            if process.poll() is not None:
                raise Skipped("the engine does not run here: " + (
                    home / "docker.log").read_text().splitlines()[-1])
            loaded = docker("load", "-i", image).split()[-1]
            docker("tag", loaded, "consul")
            yield docker
        finally:
            containers = docker("ps", "-aq").split()
            if containers:
                docker("rm", "-f", *containers)
            process.terminate()
            process.wait(ENGINE_SECONDS)


def leader(address):
    status, body = ask(address, "/v1/status/leader")
    return json.loads(body) if status == 200 else ""


def start_cluster(docker):
    """Returns the addresses by name, as the tutorials' lines start them."""
    found = {"s1": docker.run(
        "s1", "-e", "CONSUL_BIND_INTERFACE=eth0", "consul", "agent", "-server",
        "-bootstrap-expect=3", "-ui", "-client=0.0.0.0")}
    for name in ("s2", "s3"):
        found[name] = docker.run(
            name, "-e", "CONSUL_BIND_INTERFACE=eth0", "-e",
            'CONSUL_LOCAL_CONFIG={"skip_leave_on_interrupt": true}', "consul",
            "agent", "-server", "-bootstrap-expect=3", "-client=0.0.0.0",
            f"-retry-join={found['s1']}")
    found["client"] = docker.run(
        "client", "-e", "CONSUL_CLIENT_INTERFACE=eth0", "consul", "agent",
        f"-retry-join={found['s1']}")
    until("a leader", lambda: leader(found["client"]))
    return found


@test("three servers and a client in containers outlive the leader's loss, and "
      "a balancer follows the containers")
def _(binary, home):
    need("nginx")
    if not pathlib.Path("/usr/lib/nginx/modules/ngx_stream_module.so").exists():
        raise Skipped("nginx has no module for TCP")
    # The engine's network leads nowhere, so these come first.
    template = go_build(home, CONSUL_TEMPLATE, "build")
    web = go_build(home, "./web", "build", CGO_ENABLED="0")
    with engine(binary, home) as docker:
        found = start_cluster(docker)
        until("all are members", lambda: docker(
            "exec", "s1", "consul", "members").count(" alive ") == 4)
        docker("exec", "s1", "consul", "kv", "put", "color", "blue")
        first = leader(found["client"])
        lost = next(name for name, address in found.items()
                    if first.startswith(address + ":"))
        docker("stop", lost)
        until("another leads",
              lambda: leader(found["client"]) not in ("", first))
        until("the key is there", lambda: ask(
            found["client"], "/v1/kv/color?raw")[1] == b"blue")
        load_web_image(docker, home, web)
        balance(docker, home, template, found["client"])


class Registrator:
    """Registers each container of an image by its exposed port when it starts,
    and removes it when it ends, as gliderlabs/registrator -internal does."""

    def __init__(self, docker, agent):
        self.docker = docker
        self.agent = agent
        self.process = subprocess.Popen(
            ["docker", "events", "--filter=type=container",
             "--format={{.Status}} {{.ID}}"], stdout=subprocess.PIPE, text=True,
            env=clean_environment(DOCKER_HOST=docker.socket))
        threading.Thread(target=self.follow, daemon=True).start()

    def follow(self):
        for line in self.process.stdout:
            status, container = line.split()[:2]
            if status in ("start", "die"):
                self.tell(status, container)

    def tell(self, status, container):
        about = json.loads(self.docker("inspect", container))[0]
        name = about["Config"]["Image"]
        for port in about["Config"].get("ExposedPorts") or {}:
            number = int(port.partition("/")[0])
            key = f"host:{about['Name'][1:]}:{number}"
            if status == "die":
                ask(self.agent, f"/v1/agent/service/deregister/{key}", "PUT")
                continue
            ask(self.agent, "/v1/agent/service/register", "PUT", json.dumps({
                "ID": key, "Name": name, "Port": number, "Tags": [],
                "Address": about["NetworkSettings"]["IPAddress"]}))

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()


def load_web_image(docker, home, program):
    with tarfile.open(home / "web.tar", "w") as image:
        image.add(program, "web")
    docker("import", "-c", "EXPOSE 80", "-c", 'CMD ["/web"]',
           str(home / "web.tar"), "web")


def balance(docker, home, template, agent):
    """From containers to a balanced request, over HTTP and over TCP."""
    config = home / "nginx.conf"

    def answers(*names):
        """Whether exactly these answer, on both ports."""
        # A request to a stopped container hangs until it times out.
        return all({ask("127.0.0.1", "/", port=port, seconds=2)[1].decode()
                    for _ in range(10)} == set(names) for port in (8080, 8081))

    source = SOURCES / "consul-template" / "balancer.conf.ctmpl"
    with Registrator(docker, agent), running(
            template, f"-consul-addr={agent}:{HTTP_PORT}",
            "-consul-retry-backoff=50ms", f"-template={source}:{config}",
            f"-exec=exec nginx -p {home} -c {config}",
            "-exec-reload-signal=SIGHUP",
            log=home / "balancer.log"):
        for name in ("web1", "web2"):
            docker.run(name, "web")
        until("both answer", lambda: answers("web1", "web2"))
        docker("stop", "-t", "0", "web1")
        until("one is left", lambda: answers("web2"))


if __name__ == "__main__":
    main()

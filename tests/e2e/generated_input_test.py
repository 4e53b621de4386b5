#!/usr/bin/env python3
"""Generated check definitions, auth methods and config entries are registered
and run; the agent may reject them, but must keep running. PRAETOR_SEED chooses
other inputs. The test has a network namespace with a loopback interface only,
so no request or DNS query can leave it."""

import contextlib
import os
import random
import uuid

from generated_inputs import SERVICES, Generator
from isolation import isolate_network
from jwt_issuer import AS_ROOT, Issuer, add_method, login, start_with_acls
from node import check, main, test, until
from peers import Certificates, Engine, Http2, Udp, Web

SEED = int(os.environ.get("PRAETOR_SEED", "1"))


class Trial:
    """A server with a data directory, its mocks, and a generator."""

    def __init__(self, binary, home, stack):
        self.certificates = Certificates(home)
        self.issuer = Issuer(home, "key")
        self.webs = [stack.enter_context(Web(tls))
                     for tls in (None, self.certificates)]
        for web in self.webs:
            web.body = self.issuer.key_set()
            web.answers = {"/moved": (302, {"Location": "/"}),
                           "/loop": (307, {"Location": "/loop"})}
        others = [stack.enter_context(mock) for mock
                  in (Http2(), Http2(self.certificates), Udp())]
        stack.enter_context(Engine(home / "docker.sock"))
        self.generate = Generator(
            random.Random(SEED), [mock.target for mock in self.webs + others])
        self.node = start_with_acls(
            binary, "-server", "-bootstrap", "-enable-script-checks",
            settings={"connect": {"enabled": True}}, data_dir=home / "data",
            DOCKER_HOST=f"unix://{home}/docker.sock",
            SSL_CERT_FILE=self.certificates.authority)

    def accepts(self, path, body):
        return self.node.http("PUT", path, body, AS_ROOT).status == 200


@contextlib.contextmanager
def trial(binary, home):
    isolate_network()
    print(f"PRAETOR_SEED={SEED}")
    with contextlib.ExitStack() as stack:
        running = Trial(binary, home, stack)
        yield running
        running.node.check_alive()


def await_runs(running, count):
    """Waits until a new check, and so the others, has run `count` times."""
    path = f"/clock/{uuid.uuid4()}"
    web = running.webs[0]
    running.node.put("/v1/agent/check/register", {
        "Name": "clock", "HTTP": web.url + path, "Interval": "1s"})
    until("the checks have run", lambda: web.paths().count(path) >= count
          or running.node.process.poll() is not None, 60)
    running.node.check_alive()


@test("generated checks run repeatedly, also after a restart")
def checks(binary, home):
    with trial(binary, home) as running:
        accepted = 0
        for _ in range(3):
            accepted += sum(running.accepts("/v1/agent/check/register",
                                            running.generate.check(f"c{i}"))
                            for i in range(100))
            await_runs(running, 3)
        check(accepted > 150, f"only {accepted} checks were accepted")
        running.node.restart()
        await_runs(running, 3)
        states = running.node.http("GET", "/v1/agent/checks").ok().body
        check(b'"passing"' in states and b'"critical"' in states,
              "some checks pass and some fail")


@test("generated auth methods are logged in to")
def auth_methods(binary, home):
    with trial(binary, home) as running:
        generate, issuer = running.generate, running.issuer
        # These close the connection at once, or answer; the others never do.
        generate.mocks = [web.target for web in running.webs]
        ca = running.certificates.authority.read_text()
        logins = 0
        for i in range(200):
            method = generate.auth_method(f"m{i}", issuer, ca)
            if add_method(running.node, method).status != 200:
                continue
            claims = generate.mutated({"sub": "job", "a": ["b"], "nbf": 1})
            for token in (issuer.token(**claims), generate.unusual("")):
                logins += login(running.node, f"m{i}", token).status == 200
        check(logins > 10, f"only {logins} logins succeeded")


@test("generated config entries are compiled, listed and restored")
def config_entries(binary, home):
    with trial(binary, home) as running:
        node, accepted = running.node, 0
        for name in SERVICES:
            node.put("/v1/agent/service/register", {
                "Name": name, "Port": 1, "Connect": {"SidecarService": {}}})
        for _ in range(600):
            entry = running.generate.config_entry()
            if not running.accepts("/v1/config", entry):
                continue
            accepted += 1
            node.http("GET", f"/v1/config/{entry['Kind']}").ok()
            for name in SERVICES:
                node.http("GET", f"/v1/discovery-chain/{name}")
                node.http("GET", f"/v1/agent/service/{name}-sidecar-proxy")
        check(accepted > 100, f"only {accepted} entries were accepted")
        node.http("GET", "/v1/snapshot", headers=AS_ROOT).ok()
        node.restart()


if __name__ == "__main__":
    main()

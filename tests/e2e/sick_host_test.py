#!/usr/bin/env python3
"""An agent outlasts a blocked log and a lack of file descriptors, and loses no
registration in an outage."""

import contextlib
import fcntl
import http.client
import json
import os
import resource
import signal

from node import DEADLINE, HTTP_PORT, Node, contains, equal, main, test, until


@contextlib.contextmanager
def blocked_agent(binary, home):
    """Its standard output and error are a pipe that is full from the start.
    `log` returns its log file."""
    node = Node(binary, f"-log-file={home}/agent.log")
    node.log_path = home / "pipe"
    os.mkfifo(node.log_path)
    pipe = os.open(node.log_path, os.O_RDWR | os.O_NONBLOCK)
    os.write(pipe, b"\n" * fcntl.fcntl(pipe, fcntl.F_GETPIPE_SZ))
    node.launch()
    node.log_path = home / "agent.log"
    with open(pipe, "rb", buffering=0) as output:
        until("a leader", node.is_ready)
        yield node, output


@test("a full log pipe costs lines, which doctor reports, but no request")
def full_pipe(binary, home):
    with blocked_agent(binary, home) as (node, output):

        def register():
            node.put(
                "/v1/agent/service/register",
                {"Name": "web", "ID": "w" * 20_000},
            )

        def has_notice():
            register()
            received.extend(output.read() or b"")
            return b"dropped log lines" in received

        for _ in range(120):
            register()
        until(
            "the finding",
            lambda: (
                "lines dropped for standard output" in node.cli("doctor").out
            ),
            every=0.3,
        )
        received = bytearray()
        until("the notice of the gap", has_notice)


@test("with a full log pipe, an agent still exits and completes its log file")
def exit_and_crash(binary, home):
    for which, code, line in (
        (signal.SIGTERM, 1, "Exit code"),
        (signal.SIGABRT, -6, "this process crashed"),
    ):
        (home / which.name).mkdir()
        with blocked_agent(binary, home / which.name) as (node, _):
            resource.prlimit(node.process.pid, resource.RLIMIT_CORE, (0, 0))
            equal(node.stop(which), code, "the exit code")
            contains(node.log(), line)


@test("a server without file descriptors rejects writes, and then recovers")
def no_descriptors(binary, home):
    node = Node(binary, "-server", "-bootstrap", data_dir=home).start()
    link = http.client.HTTPConnection(node.address, HTTP_PORT, timeout=DEADLINE)

    def put(path, body):
        link.request("PUT", path, body)
        with link.getresponse() as response:
            response.read()
            return response.status

    equal(put("/v1/kv/early", "yes"), 200)
    limits = resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE)
    resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, (3, limits[1]))
    # Its first probe loads libcurl.
    put(
        "/v1/agent/check/register",
        json.dumps(
            {
                "Name": "api",
                "Interval": "1s",
                "Method": "PUT",
                "Body": "yes",
                "HTTP": f"http://user:pw@{node.address}:{HTTP_PORT}"
                "/v1/kv/probed",
            }
        ),
    )
    node.until_log("Check is now critical")
    until(
        "a new segment is needed",
        lambda: put("/v1/kv/ballast", os.urandom(500_000)) != 200,
    )
    resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, limits)
    until("a write", lambda: put("/v1/kv/late", "yes") == 200)
    node.until_check("api", "passing")
    node.restart()
    for key in ("early", "late"):
        equal(node.http("GET", f"/v1/kv/{key}?raw").ok().text, "yes", key)


@test("a role from an outage reaches the catalog after the agent has crashed")
def role_in_outage(binary, home):
    server = Node(
        binary, "-server", "-bootstrap", "-node=head", data_dir=home / "head"
    ).start()
    client = Node(
        binary,
        "-node=worker",
        f"-retry-join={server.address}",
        data_dir=home / "worker",
        config={"performance": {"rpc_hold_timeout": "100ms"}},
    ).start()

    def register(role):
        client.put(
            "/v1/agent/service/register",
            {"Name": "db", "Tags": [role], "EnableTagOverride": True},
        )

    def await_role(role):
        until(role, lambda: server.get(f"/v1/catalog/service/db?tag={role}"))

    register("primary")
    await_role("primary")
    server.kill()
    register("replica")
    client.kill()
    server.start()
    client.start()
    await_role("replica")
    until(
        "the mark is removed",
        lambda: not os.listdir(home / "worker/unsynced-tags"),
    )


if __name__ == "__main__":
    main()

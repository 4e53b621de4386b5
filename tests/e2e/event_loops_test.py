#!/usr/bin/env python3
"""The event loops: their settings, and which of them serve other agents."""

import pathlib
import random
import re

from cluster import is_value
from node import Node, contains, equal, main, run, test, until


def thread_count(binary, config=None, **environment):
    node = Node(binary, "-dev", config=config)
    node.environment.update(environment)
    node.start()
    return len(list(pathlib.Path(f"/proc/{node.process.pid}/task").iterdir()))


@test("performance.event_loops sets the number of threads, over PRAETOR_LOOPS")
def event_loops(binary):
    with_one = thread_count(binary, {"performance": {"event_loops": 1}},
                            PRAETOR_LOOPS="2")
    equal(thread_count(binary, {"performance": {"event_loops": 4}}),
          with_one + 3, "threads with four loops")
    equal(thread_count(binary, PRAETOR_LOOPS="3"), with_one + 2,
          "threads with PRAETOR_LOOPS=3")


def bytes_written_by_loops(node):
    """In the order of their start, so Raft's loop is the first."""
    tasks = sorted(pathlib.Path(f"/proc/{node.process.pid}/task").iterdir(),
                   key=lambda task: int(task.name))
    return [int(re.search(r"wchar: (\d+)", (task / "io").read_text())[1])
            for task in tasks
            if (task / "comm").read_text().strip() == "praetor-loop"]


@test("forwarded reads spread over the client loops, and spare that of Raft")
def forwarded_reads(binary):
    server = Node(binary, "-dev", config={"performance": {"event_loops": 2}})
    server.start()
    value = random.Random(1).randbytes(400_000)
    server.put("/v1/kv/large", value)
    agents = [Node(binary, "-dev", f"-node=agent-{number}",
                   f"-node-id=00000000-0000-4000-8000-{number:012}",
                   f"-retry-join={server.address}", config={"server": False})
              for number in range(2)]
    for agent in agents:
        agent.start()
    before = bytes_written_by_loops(server)
    for agent in agents:
        until("the value", lambda agent=agent: is_value(agent, "large", value))
    written = [after - earlier for earlier, after
               in zip(before, bytes_written_by_loops(server), strict=True)]
    equal([count >= len(value) for count in written[:3]], [False, True, True],
          f"which loops have sent the value ({written})")


@test("validate -explain names the source of the polling setting")
def explained(binary, home):
    path = home / "agent.hcl"
    path.write_text(f'data_dir = "{home}"\nbind_addr = "127.0.0.1"\n')
    # validate reads the environment only if it is given flags of the agent.
    output = run(binary, "validate", "-explain", str(path), "-server",
                 PRAETOR_POLL="0")
    line = next(line for line in output.out.splitlines()
                if line.startswith("performance.busy_polling"))
    contains(line, "false")
    contains(line, "PRAETOR_POLL")


if __name__ == "__main__":
    main()

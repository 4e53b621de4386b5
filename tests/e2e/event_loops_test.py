#!/usr/bin/env python3
"""The settings for the number of event loops and for busy polling."""

import pathlib

from node import Node, contains, equal, main, run, test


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

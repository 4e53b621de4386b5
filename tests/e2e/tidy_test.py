#!/usr/bin/env python3
"""The rules of scripts/tidy.py."""

import sys

from builds import do
from node import equal, main, test
from packages import SOURCES


@test("the text of an error may not be searched")
def error_searches(home):
    (home / "protocol").mkdir()
    for line, findings in (
            ('ok.failure().text.find("denied");', 1),
            ("cause.text.ends_with(overload_text);", 1),
            ('reply.failure.text == "gone";', 1),
            ('response.body->ends_with("No cluster leader");', 1),
            ("reply.body.ends_with(no_leader().text);", 1),
            ('refusal.body().find("down");', 1),
            ("is_no_leader(response.body);", 0),
            ('response.body.starts_with("true");', 0),
            ('// failure.text.find("denied")', 0)):
        (home / "protocol/a.cpp").write_text(line + "\n")
        _, output = do(sys.executable, SOURCES / "scripts/tidy.py", home)
        equal(output.count("the text of an error"), findings, line)


@test("a container that clients can fill must name its account")
def client_buffers(home):
    for directory in "actors/serving", "scripts":
        (home / directory).mkdir(parents=True)
    (home / "actors/serving/a.cpp").write_text(
        "struct state {\n  std::deque<std::function<void()>>\n      jobs;\n};\n"
        "void f() {\n  std::vector<int> local;\n}\n")
    for table, findings in (("", 1), ("request serving/a.cpp jobs", 0),
                            ("free serving/a.cpp jobs", 1),
                            ("request serving/a.cpp jobs removed", 1)):
        (home / "scripts/client_buffers.txt").write_text(table)
        _, output = do(sys.executable, SOURCES / "scripts/tidy.py", home)
        equal(output.count("client_buffers.txt"), findings, output)


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""The size limits of scripts/tidy.py."""

import sys

from builds import do
from node import equal, main, test
from packages import SOURCES


def switch(body):
    return f"void f(kind k) {{\nswitch (k) {{\n{body}}}\n}}\n"


@test("only tables and exhaustive switches may exceed the size limits")
def size_limits(home):
    cases = "case a:\nreturn;\n" * 300
    (home / "protocol").mkdir()
    for text, findings in (
            ("constexpr int rows[] = {\n" + "1,\n" * 600 + "};\n", 0),
            (switch(cases), 0),
            (switch(cases + "default:\nreturn;\n"), 2),
            (switch(cases + "case b:\n" + "g();\n" * 70), 1),
            ("int a;\n" * 501, 1)):
        (home / "protocol/a.cpp").write_text(text)
        _, output = do(sys.executable, SOURCES / "scripts/tidy.py", home)
        equal(output.count("lines; the limit"), findings, output)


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

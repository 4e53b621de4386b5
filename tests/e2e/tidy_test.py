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


if __name__ == "__main__":
    main()

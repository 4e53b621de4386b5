"""The rule of tidy.py that each container which clients can fill has an account
in client_buffers.txt."""

import re
from collections.abc import Iterable, Iterator

TABLE = "scripts/client_buffers.txt"
DIRECTORIES = tuple(f"actors/{name}/" for name in (
    "acl", "agent", "dns", "grpc", "lookups", "net", "probes", "proxies",
    "serving"))
ACCOUNTS = ("request", "stream", "probe", "response", "registration", "fair",
            "bounded", "agent")
# The containers of protocol/base/fair/ take a client with each item instead.
CONTAINER = re.compile(
    r"^ *(?:(?:mutable|static|inline|thread_local) )*"
    r"(?:std|boost::container)::"
    r"(?:vector|deque|list|\w*queue|\w*map|\w*set)<[^;{}]*?>\s+(\w+)\s*[;={]",
    re.MULTILINE)


def members(code: str,
            functions: Iterable[range]) -> Iterator[tuple[str, int]]:
    """Yields the name and the position of each container outside functions."""
    bodies = list(functions)
    for match in CONTAINER.finditer(code):
        if not any(match.start(1) in body for body in bodies):
            yield match[1], match.start(1)


def findings(table: str, lines: dict[tuple[str, str], int]
             ) -> Iterator[tuple[str, int, str]]:
    """`lines` has the line of each container, by its file and its name."""
    unlisted = dict(lines)
    for number, row in enumerate(table.splitlines(), 1):
        if not row or row.startswith("#"):
            continue
        account, path, *names = row.split()
        if account not in ACCOUNTS:
            yield TABLE, number, f"unknown account {account}"
        for name in names:
            if not unlisted.pop((f"actors/{path}", name), None):
                yield TABLE, number, f"{path} has no container {name}"
    for (path, name), line in unlisted.items():
        yield path, line, f"name the account of {name} in {TABLE}"

"""Starts `praetor lab` for a test, gives it faults and ends it. Copy this file
into your project; it needs the standard library alone.

    with Lab("-servers=5") as lab:
        lab.do("isolate leader")
        my_client(lab.address("a"))
"""

import http.client
import json
import os
import subprocess
from typing import Any

READY = "The lab is ready at "


class LabError(Exception):
    """The lab has not started, or has refused a step."""


class Lab:
    """A cluster that ends with `close`, or with this process."""

    def __init__(self, *flags: str) -> None:
        """Takes the flags of `praetor lab`. PRAETOR_BIN names the program."""
        program = os.environ.get("PRAETOR_BIN", "praetor")
        self._process = subprocess.Popen(
            [program, "lab", "-until-eof", *flags], text=True,
            stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        line = self._process.stdout.readline() if self._process.stdout else ""
        if not line.startswith(READY):
            self.close()
            raise LabError("failed to start praetor lab; see its output")
        self.control = line.removeprefix(READY).strip()

    def do(self, *steps: str) -> None:
        """Plays the steps in order, and returns after the last."""
        self._call("POST", "steps", "\n".join(steps))

    def address(self, node: str) -> str:
        """HOST:PORT of the HTTP API of a node: "a", "b", ... or "leader"."""
        return self._call("GET", f"address/{node}")

    def nodes(self) -> list[dict[str, Any]]:
        """Each with Name, HTTP, DNS, State, Role, Term and Applied."""
        return list(json.loads(self._call("GET", "nodes")))

    def close(self) -> None:
        if self._process.returncode is None:
            self._process.communicate()

    def __enter__(self) -> "Lab":  # noqa: PYI034 (Self needs Python 3.11)
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def _call(self, method: str, path: str, body: str = "") -> str:
        connection = http.client.HTTPConnection(self.control)
        try:
            connection.request(method, f"/v1/lab/{path}", body.encode() or None)
            answer = connection.getresponse()
            text = answer.read().decode()
        finally:
            connection.close()
        if answer.status != http.client.OK:
            raise LabError(text)
        return text

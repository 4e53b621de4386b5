#!/usr/bin/env python3
"""docs/reference/http.md is what its generator makes of the binary's routes."""

import pathlib
import subprocess
import sys

from node import check, main, test

ROOT = pathlib.Path(__file__).resolve().parents[2]


@test("the reference of the HTTP API is current")
def _(binary):
    document = subprocess.check_output([binary, "openapi"])
    generated = subprocess.check_output(
        [sys.executable, ROOT / "scripts/http_reference.py"], input=document)
    check(generated == (ROOT / "docs/reference/http.md").read_bytes(),
          "docs/reference/http.md is outdated: run scripts/openapi")


if __name__ == "__main__":
    main()

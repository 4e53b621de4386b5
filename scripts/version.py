#!/usr/bin/env python3
"""Identifies this source tree.

    version.py       prints the version in meson.build
    version.py FILE  writes the definitions of actors/base/version.hpp
"""

import re
import shutil
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
COMMIT_DIGITS = 12
SOURCE = """\
#include "actors/base/version.hpp"

const char* const praetor::actors::product_version = "{}";
const char* const praetor::actors::product_commit = "{}";
"""


def version() -> str:
    text = (ROOT / "meson.build").read_text()
    return str(re.findall(r"\bversion: '([^']+)'", text)[0])


def git(*arguments: str) -> str:
    # Sources without .git may have been unpacked inside another repository.
    if not (ROOT / ".git").exists() or not shutil.which("git"):
        return ""
    command = ["git", "--no-optional-locks", "-C", str(ROOT), *arguments]
    return subprocess.run(
        command, text=True, stdout=subprocess.PIPE, check=False
    ).stdout.strip()


def commit() -> str:
    # `git archive` fills in this file; see .gitattributes.
    archived = (ROOT / "scripts/commit.txt").read_text()
    if not archived.startswith("$"):
        return archived[:COMMIT_DIGITS]
    if head := git("rev-parse", "--verify", "HEAD"):
        changes = git("status", "--porcelain", "--untracked-files=no")
        return head[:COMMIT_DIGITS] + ("+CHANGES" if changes else "")
    return "unknown"


def main() -> None:
    match sys.argv[1:]:
        case []:
            print(version())
        case [file] if file.endswith(".cpp"):
            path, text = Path(file), SOURCE.format(version(), commit())
            # Rewriting the same text would relink every program.
            if not path.exists() or path.read_text() != text:
                path.write_text(text)
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    main()

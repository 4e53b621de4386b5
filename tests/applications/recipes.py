"""The commands and settings of docs/recipes.md."""

import pathlib
import re
import shlex

from node import run

DOCS = pathlib.Path(__file__).resolve().parents[2] / "docs"
PAGE = (DOCS / "recipes.md").read_text().replace("\\\n", "")


def has_recipes(binary):
    return "-if-not-exists" in run(binary, "acl", "token", "create", "-h").out


def token_command(program):
    command = re.search(rf"\$ praetor (.* -description={program} .*)", PAGE)
    return shlex.split(command[1])


def settings(file):
    return re.search(rf"(?s)<!-- file: {file} -->\n```\w+\n(.*?)```", PAGE)[1]


def drain_seconds():
    guide = (DOCS / "connect-application.md").read_text()
    return int(re.search(r"Then wait (\d+) seconds", guide)[1])

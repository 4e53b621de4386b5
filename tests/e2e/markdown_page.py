"""Reads a Markdown page: its code blocks, example commands, links and
anchors. docs_test.py describes the conventions."""

import collections
import pathlib
import re
import subprocess
import urllib.parse

FENCE = re.compile(r"( *)```(\w*)\s*")
DIRECTIVE = re.compile(r"\s*<!-- (file|not run): (.+) -->\s*")
CONTINUES = re.compile(r"<!-- continues: (.+) -->")
LINK = re.compile(r"\]\(([^)\s]+)[^)]*\)")
LINK_DEFINITION = re.compile(r"^\[[^]]+\]: +(\S+)")
CODE_SPAN = re.compile(r"`[^`]*`")

# `line` is the number of the opening fence. `directives` maps "file" or
# "not run" to the text of the comment before the block.
Block = collections.namedtuple("Block", "line language directives lines")
Command = collections.namedtuple("Command", "line text expected")


def is_complete(command):
    """False while a backslash, quote, loop or here-document is still open."""
    if command.endswith("\\"):
        return False
    parsed = subprocess.run(["bash", "-n"], input=command, text=True,
                            capture_output=True, check=False)
    return parsed.returncode == 0 and not parsed.stderr


class Page:
    def __init__(self, path):
        self.path = pathlib.Path(path)
        self.blocks = []
        self.continues = None  # the page whose examples run first
        self.prose = []  # (line number, text) outside the code blocks
        lines = enumerate(self.path.read_text().splitlines(), 1)
        directives = {}
        for number, line in lines:
            if fence := FENCE.fullmatch(line):
                body = self.read_block(lines, number, len(fence[1]))
                self.blocks.append(Block(number, fence[2], directives, body))
                directives = {}
            elif directive := DIRECTIVE.fullmatch(line):
                directives[directive[1]] = directive[2]
            elif earlier := CONTINUES.fullmatch(line):
                self.continues = self.path.parent / earlier[1]
            elif line.strip():
                self.prose.append((number, line))
                directives = {}

    def error(self, line, message):
        return AssertionError(f"{self.path}:{line}: {message}")

    def read_block(self, lines, start, indent):
        body = []
        for _, line in lines:
            if line.strip() == "```":
                return body
            body.append(line[indent:])
        raise self.error(start, "the code block is not closed")

    def commands(self, block):
        """The commands of a `console` block, each with its expected output."""
        commands = []
        lines = enumerate(block.lines, block.line + 1)
        for number, line in lines:
            if line.startswith("$ "):
                text = line[2:]
                while not is_complete(text):
                    _, continuation = next(lines, (None, None))
                    if continuation is None:
                        raise self.error(number, "the command is incomplete")
                    text += "\n" + continuation
                commands.append(Command(number, text, []))
            elif commands:
                commands[-1].expected.append(line)
            else:
                raise self.error(number, "the block must begin with `$ `")
        return commands

    def links(self):
        """Yields the line, file and anchor of each relative link."""
        for number, line in self.prose:
            text = CODE_SPAN.sub("code", line)
            for target in LINK.findall(text) + LINK_DEFINITION.findall(text):
                url = urllib.parse.urlsplit(target)
                if not url.scheme:
                    path = urllib.parse.unquote(url.path) or self.path.name
                    file = (self.path.parent / path).resolve()
                    yield number, file, url.fragment

    def anchors(self):
        """The anchors that GitHub generates for the headings."""
        anchors = set()
        counts = collections.Counter()
        for _, line in self.prose:
            if heading := re.fullmatch(r"#+ +(.*)", line):
                title = LINK.sub("", heading[1]).strip().lower()
                slug = re.sub(r"[^\w -]", "", title).replace(" ", "-")
                anchors.add(f"{slug}-{counts[slug]}" if counts[slug] else slug)
                counts[slug] += 1
        return anchors

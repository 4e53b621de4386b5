#!/usr/bin/env python3
"""Writes docs/reference/cli.md from a program's help: cli_reference.py PROGRAM.

With --print after the program, prints the page instead."""

import collections
import pathlib
import re
import sys
import textwrap
from collections.abc import Iterator

from manual import FLAG, ask, is_preformatted, listed, paragraphs

PAGE = pathlib.Path(__file__).resolve().parents[2] / "docs/reference/cli.md"
WIDTH = 100
API_HEADING = "HTTP API Options"
# A command that accepts every HTTP API option.
API_COMMAND = ("kv", "get")
# An option that so many commands have with the same text is described once.
SHARED_COMMANDS_MIN = 10
# Text that is already code, or a flag or placeholder that should be.
CODE = re.compile(r"`[^`]*`|(?<!\S)(?:-+[a-z][\w-]*(?:=\w+)?|@FILE|-(?= for)"
                  r"|\$\{\.\.\.\}|\$SHELL|_[a-z]+|(?:https|unix)://[][A-Z:/]+"
                  r"|(?:PRAETOR|CONSUL)_[A-Z_]+)")

INTRODUCTION = """\
# CLI reference

This page lists every command, with the same text as `praetor COMMAND -h` and
`man praetor-COMMAND`. It is generated; to update it, run
`scripts/packaging/cli_reference.py "$(scripts/build)"` in the source tree.

Flags follow the command name and precede its arguments. `-flag=value`,
`-flag value` and `--flag=value` are equivalent, except that a boolean flag is
turned off only by `-flag=false`. Unless a command documents other exit codes,
it exits with 0 on success and 1 on error. `praetor -autocomplete-install`
enables tab completion in Bash and Zsh."""

Options = dict[str, str]
HelpTexts = dict[tuple[str, ...], str]


def markdown(text: str) -> str:
    text = CODE.sub(lambda match: f"`{match[0].strip('`')}`", text)
    return text.replace("|", "\\|")


def prose(text: str) -> str:
    return textwrap.fill(text, WIDTH, break_on_hyphens=False,
                         break_long_words=False)


def joined(lines: list[str]) -> str:
    return " ".join(line.strip() for line in lines)


def code_block(lines: list[str]) -> str:
    return "```text\n" + textwrap.dedent("\n".join(lines)) + "\n```"


def table(headings: tuple[str, str], rows: dict[str, str]) -> str:
    lines = ["| {} | {} |".format(*headings), "|---|---|"]
    lines += [f"| {name} | {markdown(text)} |" for name, text in rows.items()]
    return "\n".join(lines)


def option_table(options: Options) -> str:
    return table(("Flag", "Description"),
                 {f"`{flag}`": text for flag, text in options.items()})


def command_table(path: tuple[str, ...], text: str) -> str:
    rows = {}
    for name, summary in listed(text):
        words = (*path, name)
        rows[f"[`{' '.join(words)}`](#{'-'.join(words)})"] = summary
    return table(("Command", "Description"), rows)


def sections(text: str) -> dict[str, list[list[str]]]:
    """The paragraphs after the usage lines, by the heading above them."""
    found: dict[str, list[list[str]]] = {"": []}
    heading = ""
    for lines in paragraphs(text.splitlines())[1:]:
        if not lines[0].startswith(" "):
            heading, lines = lines[0], lines[1:]
            found[heading] = []
        if lines:
            found[heading].append(lines)
    return found


def options_of(section: list[list[str]]) -> Options:
    return {lines[0].strip(): joined(lines[1:]) for lines in section}


def api_note(own: Options, common: Options) -> str:
    missing = [flag.partition("=")[0] for flag in common if flag not in own]
    exceptions = " except " + markdown(", ".join(missing)) if missing else ""
    return f"[API options](#http-api-options){exceptions}"


def is_option_list(section: list[list[str]]) -> bool:
    return bool(FLAG.match(section[0][0])) and not is_preformatted(section[0])


def help_texts(program: str, path: tuple[str, ...]) -> HelpTexts:
    """Those of a command and its subcommands, in the order of the page."""
    texts = {path: ask(program, *path, "-h")}
    if not path or "\nSubcommands:\n" in texts[path]:
        for name, _ in listed(texts[path]):
            texts |= help_texts(program, (*path, name))
    return texts


def shared_options(texts: HelpTexts) -> Options:
    counts = collections.Counter(
        option for text in texts.values()
        for heading, section in sections(text).items()
        if heading not in (API_HEADING, "Agent Options") and section
        and is_option_list(section) for option in options_of(section).items())
    return dict(sorted(option for option, count in counts.items()
                       if count >= SHARED_COMMANDS_MIN))


def agent_note(program: str, help_text: str) -> str:
    """A command that runs an agent does not repeat the agent's flags."""
    agent = options_of(sections(ask(program, "agent", "-h"))["Command Options"])
    missing = [flag.partition("=")[0] for flag in agent
               if f"\n  {flag}\n" not in help_text]
    return prose("Accepts the [agent's flags](#agent) except "
                 f"{markdown(', '.join(missing))}.")


def describe(program: str, path: tuple[str, ...], text: str, common: Options,
             shared: Options) -> Iterator[str]:
    """The Markdown blocks of a command."""
    yield "#" * (len(path) + 1) + " " + " ".join(path)
    yield code_block([line.removeprefix("Usage: ").strip()
                      for line in paragraphs(text.splitlines())[0]])
    accepted: list[str] = []
    for heading, section in sections(text).items():
        if heading == API_HEADING:
            accepted.append(api_note(options_of(section), common))
        elif heading == "Agent Options":
            yield agent_note(program, text)
        elif heading == "Subcommands:":
            yield command_table(path, text)
        elif is_option_list(section):
            options = options_of(section)
            own = {flag: about for flag, about in options.items()
                   if shared.get(flag) != about}
            accepted[:0] = [f"`{flag.partition('=')[0]}`" for flag in options
                            if flag not in own and flag != "-h"]
            yield from [option_table(own)] if own else []
        else:
            yield from [heading] if heading else []
            for lines in section:
                yield (code_block(lines) if is_preformatted(lines)
                       else prose(markdown(joined(lines))))
    if accepted:
        yield prose(f"Accepts {', '.join(accepted)}.")


def page(program: str) -> str:
    texts = help_texts(program, ())
    top = texts.pop(())
    common = options_of(sections(texts[API_COMMAND])[API_HEADING])
    shared = shared_options(texts)
    blocks = [INTRODUCTION, command_table((), top), "## Shared options",
              "Every command accepts `-h`, and names the others that it has.",
              option_table(shared), "## HTTP API options",
              "Commands that send requests to an agent accept these flags.",
              option_table(common)]
    for path, text in texts.items():
        blocks += describe(program, path, text, common, shared)
    return "\n\n".join(blocks) + "\n"


def main() -> None:
    if len(sys.argv) < 2 or sys.argv[2:] not in ([], ["--print"]):
        sys.exit(__doc__)
    text = page(sys.argv[1])
    if sys.argv[2:]:
        sys.stdout.write(text)
    else:
        PAGE.write_text(text)


if __name__ == "__main__":
    main()

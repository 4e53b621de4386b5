#!/usr/bin/env python3
"""Writes the manual pages: manual.py PROGRAM DIRECTORY.

man1/praetor.1 lists the commands, man1/praetor-COMMAND.1 tells about one
command and its subcommands, and man5/praetor-config.5 about every setting. All
of it is the program's own help. Meson calls this during the installation;
DESTDIR goes before the directory.
"""

import os
import pathlib
import re
import subprocess
import sys

# "    kv    Read and write the key/value store" in a list of commands.
LISTED = re.compile(r"^ {4}(\S+) +(\S.*)$")
FLAG = re.compile(r"^ {2}-")
# An example, or a row of a table whose columns are aligned with spaces.
PREFORMATTED = re.compile(r"^ +\$ |\S {2,}\S")


def ask(program: str, *words: str) -> str:
    """What the program prints, called by its own name."""
    return subprocess.run(["praetor", *words], executable=program, text=True,
                          stdout=subprocess.PIPE, check=True).stdout


def roff(text: str) -> str:
    """Text as it is: nothing in it is an instruction to the formatter."""
    text = text.replace("\\", "\\e").replace("-", "\\-").replace("'", "\\(aq")
    return "\\&" + text if text.startswith(".") else text


def title(page: str, version: str, section: int = 1) -> str:
    return (f'.TH {page.upper()} {section} "" "praetor {version}" "praetor"\n'
            ".nh\n.ad l\n")


def listed(text: str) -> list[tuple[str, str]]:
    """The commands of a help text and what they are for."""
    found = (LISTED.match(line) for line in text.splitlines())
    return [(one[1], one[2]) for one in found if one]


def paragraphs(lines: list[str]) -> list[list[str]]:
    """The lines of a help text, split where one is empty."""
    found: list[list[str]] = [[]]
    for line in lines:
        if line:
            found[-1].append(line)
        elif found[-1]:
            found.append([])
    return [one for one in found if one]


def is_preformatted(lines: list[str]) -> bool:
    return any(PREFORMATTED.search(line) for line in lines)


def body(text: str) -> str:
    """A command's help without its usage lines."""
    out = []
    for lines in paragraphs(text.splitlines())[1:]:
        if lines[0] == "Subcommands:":
            continue
        if is_preformatted(lines):
            out += [".PP\n.nf", *map(roff, lines), ".fi"]
            continue
        if FLAG.match(lines[0]):
            out.append(f".TP\n.B {roff(lines[0].strip())}")
            lines = lines[1:]
        elif not lines[0].startswith(" "):
            out.append(f".PP\n.B {roff(lines[0])}")
            lines = lines[1:]
        else:
            out.append(".PP")
        out += [roff(line.strip()) for line in lines]
    return "\n".join(out) + "\n"


def describe(program: str, path: list[str]) -> str:
    """The sections of a command and of all below it."""
    text = ask(program, *path, "-h")
    out = f'.SH "{roff(" ".join(path)).upper()}"\n'
    for usage in paragraphs(text.splitlines())[0]:
        out += f".B {roff(usage.removeprefix('Usage: ').strip())}\n.br\n"
    out += body(text)
    if "\nSubcommands:\n" in text:
        for name, _ in listed(text):
            out += describe(program, [*path, name])
    return out


def command_page(program: str, version: str, name: str, about: str) -> str:
    page = f"praetor-{name}"
    return (title(page, version)
            + f".SH NAME\n{roff(page)} \\- {roff(about)}\n"
            + describe(program, [name])
            + ".SH SEE ALSO\n.BR praetor (1)\n")


def main_page(version: str, commands: list[tuple[str, str]]) -> str:
    out = title("praetor", version)
    out += (".SH NAME\npraetor \\- Consul\\-compatible service discovery, "
            "KV store and service mesh\n"
            ".SH SYNOPSIS\n.B praetor\n.I command\n"
            ".RI [ options ]\n.RI [ arguments ]\n.SH COMMANDS\n"
            "Each command has its own manual page.\n")
    for name, about in commands:
        out += f".TP\n.BR praetor\\-{roff(name)} (1)\n{roff(about)}\n"
    return out


def settings_page(program: str, version: str) -> str:
    out = title("praetor-config", version, 5)
    out += (".SH NAME\npraetor\\-config \\- settings of the agent\n"
            ".SH DESCRIPTION\n"
            ".B praetor agent\nreads files in HCL or JSON. A dot in a key "
            "denotes a nested block:\n.B ports.http\nis written as\n"
            ".BR \"ports { http = 8500 }\" .\n"
            "Keys are case\\-insensitive.\n.SH SETTINGS\n")
    for lines in paragraphs(ask(program, "help", "config").splitlines()):
        key, _, facts = lines[0].partition(" ")
        about = " ".join(line.strip() for line in lines[1:])
        facts = roff(facts).replace('"', '""')  # within quotes
        out += f'.TP\n.BR {roff(key)} " {facts}"\n{roff(about)}\n'
    return out + ".SH SEE ALSO\n.BR praetor\\-agent (1),\n" \
                 ".BR praetor\\-validate (1)\n"


def main() -> None:
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    program = sys.argv[1]
    directory = pathlib.Path(os.environ.get("DESTDIR", "") + sys.argv[2])
    version = ask(program, "version").split()[1].removeprefix("v")
    commands = listed(ask(program, "-h"))
    pages = {"man1/praetor.1": main_page(version, commands),
             "man5/praetor-config.5": settings_page(program, version)}
    for name, about in commands:
        pages[f"man1/praetor-{name}.1"] = command_page(program, version, name,
                                                       about)
    for name, text in pages.items():
        (directory / name).parent.mkdir(parents=True, exist_ok=True)
        (directory / name).write_text(text)


if __name__ == "__main__":
    main()

#!/usr/bin/env python3
"""Runs the examples of README.md and docs/, and checks their links.

    docs_test.py --bin PATH [--page docs/kv.md]...

A `console` block is run. A line that begins with `$ ` is a command, and the
lines after it are its stdout and stderr. In these, `...` matches any text
within a line, and a line of only `...` matches any number of lines. Blank
lines and the amount of white space are ignored. A command may exit with a
status other than 0 only if the page shows some of its output.

The blocks of a page run in order in one bash (see example_shell.py). A command
that only reads is repeated until it matches; other commands are repeated only
while the agent refuses the connection.

`<!-- file: NAME -->` before a block saves the block as NAME. Other `hcl`
blocks must pass `praetor validate`. `<!-- not run: REASON -->` exempts a
block, and is required before an `sh` block. `<!-- continues: PAGE -->` runs the
examples of another page first, in the same shell.

In the generated references, only the links are checked."""

import argparse
import contextlib
import re
import sys

from example_shell import Shell
from markdown_page import Page
from node import contains, equal, main, run, test, until
from packages import SOURCES

DOCS = SOURCES / "docs"
GENERATED = [DOCS / "reference" / name
             for name in ("cli.md", "http.md", "settings.md")]
PAGES_WITH_HISTORY = [DOCS / "upgrade.md", DOCS / "contributing.md",
                      DOCS / "changelog.md"]
SHELL_LANGUAGES = ("sh", "bash", "shell", "shell-session")
READ = re.compile(
    r"(\w+=\S* +)*(\w+=\"?\$\()?("
    r"(cat|cmp|diff|dig|grep|head|jq|ls|tail|test|wc) |"
    r"curl (?!.*(-X *|--request[ =])(PUT|POST|DELETE))(?!.*(-d|--data\S*) )|"
    r"praetor (catalog|changes|doctor|info|members|rtt|watch)\b|"
    r"praetor ([a-z-]+ ){1,2}(check|export|features|get|get-config|history|"
    r"imported-services|inspect|list|list-peers|match|read|state)(\s|$))",
    re.DOTALL)
CURL_FAILED_TO_CONNECT = 7
# The longest wait is for autopilot, which promotes a new server after 10 s.
RETRY_SECONDS = 40


def normalize(lines):
    return [" ".join(line.split()) for line in lines if line.strip()]


def matches(expected, output):
    pattern = "".join(
        r"(?:.*\n)*" if line == "..."
        else ".*".join(map(re.escape, line.split("..."))) + r"\n"
        for line in normalize(expected))
    text = "".join(line + "\n" for line in normalize(output.splitlines()))
    return re.fullmatch(pattern, text) is not None


def run_command(shell, command, seconds):
    may_fail = any(line != "..." for line in normalize(command.expected))
    execute = shell.start if command.text.endswith("&") else shell.run
    status, output = 0, ""

    def is_expected():
        return (status == 0 or may_fail) and matches(command.expected, output)

    def is_final():
        nonlocal status, output
        status, output = execute(command.text)
        was_refused = ("connection refused" in output.lower()
                       or status == CURL_FAILED_TO_CONNECT)
        return is_expected() or not (was_refused or READ.match(command.text))

    try:
        until("the output that the page shows", is_final, seconds, every=0.1)
    except AssertionError as error:
        output += f"\n({error})"
    else:
        if is_expected():
            return
    raise AssertionError("\n".join(
        [f"$ {command.text}", "expected:", *command.expected,
         f"found, with exit status {status}:", output]))


def validate(binary, home, block):
    """An example is a fragment, so the required settings are added to it."""
    base, fragment = home / "base.hcl", home / "fragment.hcl"
    base.write_text(f'data_dir = "{home}/data"\nbind_addr = "127.0.0.1"\n')
    fragment.write_text("\n".join(block.lines) + "\n")
    return run(binary, "validate", str(base), str(fragment))


def run_examples(page, shell, binary, seconds):
    for number, line in page.prose:
        if re.match(r" {4,}\$ ", line):
            raise page.error(number, "put commands into a `console` block")
    if page.continues:
        run_examples(Page(page.continues), shell, binary, seconds)
    for block in page.blocks:
        if "not run" in block.directives:
            continue
        if "file" in block.directives:
            file = shell.directory / block.directives["file"]
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text("\n".join(block.lines) + "\n")
        elif block.language in SHELL_LANGUAGES:
            raise page.error(block.line, "use a `console` block, or add "
                             "<!-- not run: REASON -->")
        elif block.language == "hcl":
            result = validate(binary, shell.home, block)
            if result.code != 0:
                raise page.error(block.line, result.out + result.err)
        elif block.language == "console":
            for command in page.commands(block):
                try:
                    run_command(shell, command, seconds)
                except AssertionError as error:
                    raise page.error(command.line,
                                     f"{error}{shell.log_tails()}") from None


def run_page(path, binary, home, seconds=RETRY_SECONDS):
    with contextlib.closing(Shell(binary, home)) as shell:
        run_examples(Page(path), shell, binary, seconds)


def broken_links(path):
    for line, target, anchor in Page(path).links():
        where = f"{path}:{line}: {target}"
        if not target.exists():
            yield f"{where} does not exist"
        elif DOCS in path.parents and DOCS not in (target, *target.parents):
            yield f"{where} is outside docs/, so packages do not have it"
        elif (anchor and target.suffix == ".md"
              and anchor not in Page(target).anchors()):
            yield f"{where} has no heading #{anchor}"


def check_links(paths):
    broken = [message for path in paths for message in broken_links(path)]
    if broken:
        raise AssertionError("\n".join(broken))


@test("a wrong example fails, and the failure names its file and line",
      extended=True)
def wrong_examples(binary, home):
    examples = [
        ("```console\n$ echo a\na\n$ echo b\nc\n```", 4),
        ("```console\n$ praetor version\nsomething else ...\n```", 2),
        ("```console\n$ echo not shown\n```", 2),
        ("```console\n$ false\n...\n```", 2),
        # This would match the second time, but a write is not repeated.
        ("```console\n$ echo x >> file; wc -l < file\n2\n```", 2),
        ("```hcl\nno_such_setting = 1\n```", 1),
        ("Text.\n```sh\ntrue\n```", 2),
        ("Text.\n\n    $ true", 3)]
    for number, (text, line) in enumerate(examples):
        path = home / str(number) / "page.md"
        path.parent.mkdir()
        path.write_text(text)
        message = ""
        try:
            run_page(path, binary, path.parent, seconds=0.5)
        except AssertionError as error:
            message = str(error)
        contains(message, f"{path}:{line}: ", f"the failure of {text!r}")


@test("a link to a missing file or heading is reported")
def wrong_links(home):
    path = home / "page.md"
    path.write_text("# Key `TTL`\n[a](#key-ttl)\n[b](#key)\n[c](other.md)\n")
    equal([message.split(":")[1] for message in broken_links(path)],
          ["3", "4"], "lines with broken links")


@test("the index links to every page of the manual")
def complete_index():
    index = (DOCS / "README.md").resolve()
    listed = {target for _, target, _ in Page(index).links()}
    equal(sorted(set(index.parent.rglob("*.md")) - listed - {index}), [],
          "pages that docs/README.md lacks")


@test("only the pages on upgrades describe earlier releases to users")
def no_history():
    history = re.compile(r"\b(earlier|older|previous)\s+releases?\b|"
                         r"\breleases?\s+without\b", re.IGNORECASE)
    equal([str(path.relative_to(DOCS)) for path in sorted(DOCS.rglob("*.md"))
           if path not in GENERATED + PAGES_WITH_HISTORY
           and history.search(path.read_text())], [], "pages with history")


def page_test(path):
    return lambda binary, home: run_page(path, binary, home)


def add_page_tests():
    parser = argparse.ArgumentParser(add_help=False)
    parser.add_argument("--page", action="append", default=[])
    options, sys.argv[1:] = parser.parse_known_args()
    paths = [SOURCES / name for name in options.page] or [
        SOURCES / "README.md", *sorted(DOCS.rglob("*.md"))]
    test("relative links and anchors resolve")(lambda: check_links(paths))
    for path in paths:
        if path not in GENERATED:
            test(f"the examples of {path.relative_to(SOURCES)} work as shown",
                 extended=True)(page_test(path))


if __name__ == "__main__":
    add_page_tests()
    main()

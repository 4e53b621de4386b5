#!/usr/bin/env python3
"""Checks the rules on layers, includes and layout in every source of the tree.

Prints one line "file:line: what" for each breach and exits with 1, or prints
nothing. With a directory as argument, checks the tree there.
"""

import bisect
import os
import re
import sys

import client_buffers

# What each folder may include besides itself and the standard library.
MAY_INCLUDE = {
    "protocol": set(),
    "storage": {"protocol"},
    "http": {"protocol"},
    "dns": {"protocol"},
    "actors": {"protocol", "storage", "http", "dns"},
    "tests": {"protocol", "storage", "http", "dns", "actors"},
}
# The rooms of a folder, lowest first: each may include those before it. The
# name "" stands for the sources of the folder itself.
ROOMS = {
    "actors": ["base", "messages", "config", "runtime", "acl", "net",
               "transport", "probes", "certificates", "metrics", "profile",
               "writes", "raft", "leader", "server", "backup", "serving",
               "lookups", "serving/http", "dns", "gossip", "agent", "grpc",
               "proxies", "offline", "migration", "peering", "enrollment",
               "node", "migration/host", "host", "sim", "lab", ""],
    "http": ["ui", "", "json", "xds", "pki", "auth", "records", "routes",
             "grpc", "client", "ca", "cloud", "doctor", "cli"],
    "storage": ["state", "disk", "consul"],
}
# Within protocol/: raft, gossip and health stand beside one another.
PROTOCOL_MAY_INCLUDE = {"base": set(), "hcl": {"base"},
                        "model": {"base", "hcl"},
                        "agent": {"base", "model", "health"},
                        "docker": {"base", "model", "health"}}
PROTOCOL_DEFAULT = {"base", "model"}
# Besides the standard library. What protocol/ calls there does no I/O and reads
# no clock, so that a simulation stays deterministic.
PROTOCOL_LIBRARIES = ("arpa/inet.h", "boost/locale/utf.hpp", "sodium/")
# Where a library's headers may be used.
LIBRARY_FOLDERS = {
    "caf/": {"actors", "tests"},
    "boost/json": {"http", "actors", "tests"},
    # Everybody else matches through model::text_pattern.
    "re2/": {"http"},
    "nghttp2/": {"http", "tests"},
}
COLUMNS_MAX = 80
WEB_COLUMNS_MAX = 100  # of .js and .css
# The places in tests/ where tests/meson.build finds sources by itself.
FOUND_TESTS = re.compile(
    r"tests/(main\.cpp$|(unit/(protocol|storage|http|dns|actors)|sim|support"
    r"|fuzz|e2e|bench)/)")
# These wait for real processes.
MAY_SLEEP = ("tests/e2e/", "tests/bench/")

# The web view's sources, and what would turn text into markup or code there.
WEB = (".js", ".css")
MARKUP = re.compile(r"\b(innerHTML|outerHTML|insertAdjacentHTML|srcdoc"
                    r"|document\.write|eval\(|new Function)")

# Numbers are matched so that 1'000 does not open a character literal.
NOT_CODE = re.compile(
    r'//(?:[^\n\\]|\\.|\\\n)*|/\*.*?\*/'
    r'|\bR"(?P<mark>[^()\\ ]{0,16})\(.*?\)(?P=mark)"'
    r'|"(?:[^"\\\n]|\\.)*"|\b\d(?:\'?[\w.])*|\'(?:[^\'\\\n]|\\.)+\'',
    re.DOTALL)
DIRECTIVE = re.compile(r"^[ \t]*#(?:[^\n\\]|\\\n|\\.)*", re.MULTILINE)
INCLUDE = re.compile(r'^[ \t]*#[ \t]*include[ \t]*(["<])([^">]+)', re.MULTILINE)
STANDARD = re.compile(r"[a-z_0-9]+")
BRACE = re.compile(r"[{}();]")
ACCESS = re.compile(r"\b(?:public|private|protected)\s*:(?!:)")
FIRST_WORD = re.compile(r"(?:\s|\b(?:public|private|protected)\s*:(?!:))*")
TEMPLATE = re.compile(r"\btemplate\s*<")
ATTRIBUTE = re.compile(r"\[\[.*?\]\]|\balignas\s*\([^()]*\)", re.DOTALL)
TYPE = re.compile(r"(?:typedef\s+|static\s+|inline\s+|constexpr\s+|const\s+"
                  r"|friend\s+)*(?:class|struct|union|enum)\b")
SCOPE = re.compile(r"(?:inline\s+)?namespace\b|extern\s*\"\s*\"$"
                   r"|TEST_SUITE\s*\(")
LAMBDA = re.compile(r"\[[^\[\]]*\]\s*(?:\((?:[^()]|\([^()]*\))*\))?\s*"
                    r"(?:mutable\b|noexcept\b|\s)*(?:->[^={}]*)?$")
OPERATOR = re.compile(r"\boperator\s*[-+*/%^&|~!=<>,\[\]]+")
QUALIFIER = re.compile(r"(?:\)|\bconst|\bnoexcept|\boverride|\bfinal|\btry"
                       r"|\bmutable|&)\s*$")
INITIALISED = re.compile(r"[\w>]\s*$")
SLEEP = re.compile(r"\b(?:sleep_for|sleep_until|usleep|nanosleep|sleep)\s*\(")
INSPECT = re.compile(r"\binspect\s*\(\s*\w+\s*&\s*\w*\s*,([^()]*)\)\s*$")

# These define errors, or read those of Consul, Vault or libcurl.
MAY_SEARCH_ERRORS = (
    "protocol/base/errors.cpp", "protocol/gossip/duplicates.cpp",
    "protocol/gossip/memberlist.hpp", "protocol/health/wording.cpp",
    "actors/migration/consul_client.cpp", "actors/migration/forwarder.cpp",
    "actors/migration/mover/", "actors/sim/", "http/ca/vault_",
    "http/cli/migrate/assessment.cpp", "tests/")
SEARCH = r"\s*(?:\.|->)\s*(?:r?find|starts_with|ends_with|compare)\s*\("
ERROR_SEARCH = re.compile(
    # The text of an error, by the names that such variables have.
    r"(?:\b(?:\w*failure|cause|why|\w*error|denial|refusal)"
    rf"(?:(?:\(\))?(?:\.|->)(?:text|body\(\)))?"
    rf"(?:{SEARCH}(?!\s*')|\s*[!=]=\s*\")"
    # Several words in the body of a response.
    rf"|\bbody(?:\(\))?{SEARCH}\s*(?:\"\w+ \w|[\w:]+\(\)\.text))")

findings = []


def report(path, line, what):
    findings.append((path, line, what))


def blank(match):
    """Spaces for everything but line ends, so that places stay the same."""
    text = match.group()
    if text[0].isdigit():
        return text
    inside = re.sub(r"[^\n]", " ", text)
    if text[0] in "\"'":
        return text[0] + inside[1:-1] + text[-1]
    return inside


class Source:
    def __init__(self, path, text):
        self.path = path
        self.text = text
        self.folder = path.split("/", 1)[0]
        no_comments = NOT_CODE.sub(blank, text)
        self.code = DIRECTIVE.sub(blank, no_comments)
        self.starts = [0] + [m.end() for m in re.finditer("\n", text)]
        self.includes = [
            (self.line(m.start()), m.group(1) == '"', m.group(2))
            for m in INCLUDE.finditer(text)
            # In a comment or a string the word is blank.
            if "include" in no_comments[m.start():m.end()]]

    def line(self, place):
        return bisect.bisect_right(self.starts, place)


def without_template(header):
    """Cuts "template <...>" off, however deep the brackets inside are."""
    while found := TEMPLATE.search(header):
        depth, at = 1, found.end()
        while at < len(header) and depth > 0:
            depth += {"<": 1, ">": -1}.get(header[at], 0)
            at += 1
        header = header[:found.start()] + header[at:]
    return header


def outside_parentheses(text):
    """Without what stands in () and, where they pair up, in <>."""
    cut = ""
    while cut != text:
        cut, text = text, re.sub(r"<[^<>]*>", "", text)
    depth, kept = 0, []
    for c in text:
        depth += c == "("
        if depth == 0:
            kept.append(c)
        elif c == ")":
            depth -= 1
            kept.append(")" if depth == 0 else "")
    return "".join(kept)


def kind_of_block(header, inside):
    """What a "{" after these words opens: scope, type, function or value."""
    header = ACCESS.sub(" ", without_template(header))
    header = ATTRIBUTE.sub(" ", header).strip()
    if SCOPE.match(header):
        return "scope"
    if LAMBDA.search(header):
        return "function"
    if inside == "value":
        return "value"
    plain = outside_parentheses(OPERATOR.sub("operator_", header))
    if TYPE.match(plain) and ")" not in plain:
        return "type"
    if "=" in plain or ")" not in plain:
        return "value"
    after = plain[plain.index(")"):]
    if QUALIFIER.search(plain) or plain.endswith("}"):
        return "function"
    if "->" in after or re.search(r"\brequires\b", after):
        return "function"
    if INITIALISED.search(plain):
        return "value"  # a member in a constructor's list, or a variable
    return "function"


def functions(source):
    """Yields (header, start, open, end) of each function and long lambda."""
    code = source.code
    blocks = []  # (kind, header's start, place of "{", depth outside)
    start, depth = 0, 0
    within = 0  # how many enclosing blocks are functions
    for match in BRACE.finditer(code):
        at, c = match.start(), match.group()
        if within:
            if c == "{":
                within += 1
            elif c == "}":
                within -= 1
                if within == 0:
                    kind, begin, opened, depth = blocks.pop()
                    yield code[begin:opened], begin, opened, at
                    if depth == 0:
                        start = at + 1
        elif c == "(":
            depth += 1
        elif c == ")":
            depth = max(0, depth - 1)
        elif c == ";":
            if depth == 0:
                start = at + 1
        elif c == "{":
            inside = blocks[-1][0] if blocks else "scope"
            if depth and inside != "value":
                inside = "value"  # a default argument
            kind = kind_of_block(code[start:at], inside)
            blocks.append((kind, start, at, depth))
            within = int(kind == "function")
            if not within:
                depth = 0
                start = at + 1
        elif blocks:
            kind, begin, opened, depth = blocks.pop()
            # After a value the statement goes on: more members, or a body.
            keeps = kind == "value" and not (
                blocks and blocks[-1][0] == "value")
            start = begin if keeps else at + 1


def check_functions(source):
    for header, start, opened, end in functions(source):
        begin = start + FIRST_WORD.match(header).end()
        check_inspect(source, header, source.line(begin),
                      source.code[opened:end])


def check_inspect(source, header, line, body):
    """A structured binding makes a forgotten field a compile error."""
    found = INSPECT.search(header)
    if not found or re.search(r"\bauto\s*&\s*\[", body):
        return
    name = re.search(r"[&\s](\w+)\s*$", found.group(1))
    if name and re.search(rf"\b{name.group(1)}\s*\.\s*\w+\b(?!\s*\()", body):
        report(source.path, line,
               "inspect must use a structured binding (auto& [...])")


def room_of(path):
    folder, *directories, _ = path.split("/")
    nested = "/".join(directories[:2])
    return nested if nested in ROOMS[folder] else "".join(directories[:1])


def check_room(source, line, name):
    """Refuses an arrow that runs back up to a higher room."""
    order = ROOMS.get(source.folder)
    if not order:
        return
    own, theirs = room_of(source.path), room_of(name)
    for room in (own, theirs):
        if room not in order:
            report(source.path, line, f"{source.folder}/{room} is missing "
                   "from the layer order; add it to ROOMS in scripts/tidy.py")
            return
    if order.index(theirs) > order.index(own):
        report(source.path, line, f"{source.folder}/{own} may not include "
               f"{source.folder}/{theirs}, which is a higher layer")


def check_include(source, line, quoted, name):
    folder = source.folder
    target = name.split("/", 1)[0]
    for prefix, allowed in LIBRARY_FOLDERS.items():
        if name.startswith(prefix) and folder not in allowed:
            report(source.path, line, f"{prefix} may not be used in {folder}/")
            return
    if not quoted and target not in MAY_INCLUDE:
        if folder == "protocol" and not (STANDARD.fullmatch(name) or
                                         name.startswith(PROTOCOL_LIBRARIES)):
            report(source.path, line, f"protocol/ may not use <{name}>; see "
                   "PROTOCOL_LIBRARIES in scripts/tidy.py")
        return
    if target not in MAY_INCLUDE or ".." in name:
        report(source.path, line, f"include path \"{name}\" must be relative "
               "to the repository root")
    elif target != folder and target not in MAY_INCLUDE[folder]:
        report(source.path, line, f"{folder}/ may not include {target}/")
    elif folder == target and folder in ROOMS:
        check_room(source, line, name)
    elif folder == target == "protocol":
        own, theirs = source.path.split("/")[1], name.split("/")[1]
        allowed = PROTOCOL_MAY_INCLUDE.get(own, PROTOCOL_DEFAULT)
        if theirs != own and theirs not in allowed:
            report(source.path, line,
                   f"protocol/{own} may not include protocol/{theirs}")


def check_includes(source, paths):
    for line, quoted, name in source.includes:
        check_include(source, line, quoted, name)
    if source.path.endswith(".hpp"):
        if not re.search(r"^#pragma once$", source.text, re.MULTILINE):
            report(source.path, 1, "header lacks #pragma once")
        return
    own = source.path[:-len("cpp")] + "hpp"
    if own in paths and (not source.includes or source.includes[0][2] != own):
        line = source.includes[0][0] if source.includes else 1
        report(source.path, line, f"the first include must be \"{own}\"")


def check_lines(path, text):
    most = WEB_COLUMNS_MAX if path.endswith(WEB) else COLUMNS_MAX
    for number, line in enumerate(text.split("\n"), 1):
        if len(line) > most:
            report(path, number,
                   f"line has {len(line)} columns; the limit is {most}")
        if "\t" in line and not path.endswith(".go"):
            report(path, number, "tab character")
        if line != line.rstrip():
            report(path, number, "trailing whitespace")


def check_markup(path, text):
    for match in MARKUP.finditer(text):
        report(path, text.count("\n", 0, match.start()) + 1,
               f"{match.group()}: the web UI must not parse strings as markup")


def check_sleep(source):
    if source.folder != "tests" or source.path.startswith(MAY_SLEEP):
        return
    for match in SLEEP.finditer(source.code):
        report(source.path, source.line(match.start()),
               "tests must not sleep; advance the test clock instead")


def check_error_searches(source: Source) -> None:
    """Rewording a message must not change what the program does."""
    if source.path.startswith(MAY_SEARCH_ERRORS):
        return
    for match in ERROR_SEARCH.finditer(source.text):
        if not source.code[match.start()].isspace():  # a comment or a string
            report(source.path, source.line(match.start()),
                   "do not search the text of an error; use its code or cause, "
                   "or a predicate of protocol/base/errors.hpp")


def check_client_buffers(sources: list[Source], table: str) -> None:
    lines = {
        (source.path, name): source.line(position) for source in sources
        if source.path.startswith(client_buffers.DIRECTORIES)
        for name, position in client_buffers.members(source.code, (
            range(start, end) for _, start, _, end in functions(source)))}
    for finding in client_buffers.findings(table, lines):
        report(*finding)


def check_folders(root, folders):
    for folder in folders:
        for name in ("README.md", "meson.build"):
            if not os.path.exists(os.path.join(root, folder, name)):
                report(folder, 1, f"directory has no {name}")


def check_listed(paths, builds):
    """A source that no meson.build names is compiled by nobody."""
    listed = set()
    for path, text in builds.items():
        folder = os.path.dirname(path)
        for name in re.findall(r"'([^'\n]+\.cpp)'", text):
            listed.add(os.path.normpath(os.path.join(folder, name)))
    for path in paths:
        # scripts/units.py finds those of the program.
        if not path.endswith(".cpp") or not path.startswith("tests/"):
            continue
        if path not in listed and not FOUND_TESTS.match(path):
            report(path, 1, "no meson.build lists this source")


def read_tree(root):
    """The text of each file that the rules speak about, by its path."""
    files = {}
    for folder in [*MAY_INCLUDE, "scripts", ".ci"]:
        for where, below, names in os.walk(os.path.join(root, folder)):
            below[:] = sorted(set(below) - {"__pycache__", "corpus"})
            for name in sorted(names):
                code = name.endswith((".hpp", ".cpp", ".py", "meson.build",
                                      *WEB))
                is_generated = name in ("package-lock.json", "exempt.txt")
                is_prose = name.endswith(".md") or folder in MAY_INCLUDE
                if is_generated or (not code and is_prose):
                    continue
                path = os.path.join(where, name)
                with open(path, encoding="utf-8", errors="replace") as file:
                    files[os.path.relpath(path, root)] = file.read()
    return files


def main():
    here = os.path.dirname(os.path.abspath(__file__))
    root = sys.argv[1] if len(sys.argv) > 1 else os.path.dirname(here)
    files = read_tree(root)
    sources = [Source(path, text) for path, text in files.items()
               if path.endswith((".hpp", ".cpp"))]
    for path, text in files.items():
        check_lines(path, text)
        if path.endswith(WEB):
            check_markup(path, text)
    for source in sources:
        check_includes(source, files)
        check_functions(source)
        check_sleep(source)
        check_error_searches(source)
    check_client_buffers(sources, files.get(client_buffers.TABLE, ""))
    check_folders(root, MAY_INCLUDE)
    check_listed(files, {path: text for path, text in files.items()
                         if path.endswith("meson.build")})
    for path, line, what in sorted(findings):
        print(f"{path}:{line}: {what}")
    sys.exit(1 if findings else 0)


if __name__ == "__main__":
    main()

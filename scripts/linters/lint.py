#!/usr/bin/env python3
"""lint.py [FILE...]: lints the tree in the current directory, or these files.

Prints the findings and exits with 1 if there are any. scripts/lint installs
the linters and then calls this script.
"""

import os
import shutil
import subprocess
import sys
from collections import defaultdict
from collections.abc import Callable, Iterator
from pathlib import Path

import clang_tidy

INSTALL_DIR = Path(__file__).resolve().parents[2] / "build/linters"
EXEMPT_LIST = Path("scripts/linters/exempt.txt")
# Lower this when entries are removed. It is a count, so that files can move.
EXEMPT_FILES_MAX = 1690
LANGUAGE_BY_SUFFIX = {
    ".cpp": "c++", ".hpp": "c++", ".py": "python", ".sh": "shell",
    ".bash": "shell", ".js": "javascript", ".mjs": "javascript",
    ".cjs": "javascript",
}
LANGUAGE_BY_INTERPRETER = {"python3": "python", "sh": "shell", "bash": "shell"}

# Takes the path of the tool and the files; returns the findings as text.
Linter = Callable[[str, list[Path]], str]


def language_of(path: Path) -> str | None:
    if path.suffix in LANGUAGE_BY_SUFFIX:
        return LANGUAGE_BY_SUFFIX[path.suffix]
    with path.open("rb") as file:
        first_line = file.readline(200).decode(errors="replace")
    if first_line.startswith("#!"):
        for word in first_line[2:].split():
            if language := LANGUAGE_BY_INTERPRETER.get(Path(word).name):
                return language
    return None


def is_ignored_directory(path: Path) -> bool:
    is_build_tree = path.parent == Path() and path.name.startswith("build")
    return is_build_tree or path.name in (
        ".git", ".cache", "__pycache__", "node_modules")


def walk(directory: Path) -> Iterator[Path]:
    """Does not use git, because the tree may be an unpacked archive."""
    for path in sorted(directory.iterdir()):
        if path.is_symlink():
            continue
        if path.is_file():
            yield path
        elif path.is_dir() and not is_ignored_directory(path):
            yield from walk(path)


def read_exempt_list() -> set[Path]:
    return {Path(line) for line in EXEMPT_LIST.read_text().splitlines()
            if line and not line.startswith("#")}


def select_files(arguments: list[str]) -> list[Path]:
    files = []
    for argument in arguments or ["."]:
        path = Path(argument).resolve()
        if not path.exists() or not path.is_relative_to(Path.cwd()):
            sys.exit(f"failed to lint: {argument}: not in the source tree")
        path = path.relative_to(Path.cwd())
        files += list(walk(path)) if path.is_dir() else [path]
    return list(dict.fromkeys(files))


def findings_of(*command: str | Path) -> str:
    result = subprocess.run(command, stdout=subprocess.PIPE, text=True,
                            stderr=subprocess.STDOUT, check=False)
    if result.returncode == 0:
        return ""
    return result.stdout or f"exit status {result.returncode}\n"


def with_options(*options: str | Path) -> Linter:
    return lambda tool, files: findings_of(tool, *options, *files)


def run_mypy(tool: str, files: list[Path]) -> str:
    # Scripts in different directories may have the same module name.
    by_directory = defaultdict(list)
    for path in files:
        if path.parts[0] != "tests":
            by_directory[path.parent].append(path)
    return "".join(findings_of(tool, *paths) for paths in by_directory.values())


# The slowest comes last, so that the findings of the others appear at once.
LINTERS: list[tuple[str, str, Linter]] = [
    ("clang-format", "c++", with_options("--dry-run", "--Werror")),
    ("ruff", "python", with_options("check", "--output-format=concise")),
    ("mypy", "python", run_mypy),
    ("shellcheck", "shell", with_options("--format=gcc")),
    ("eslint", "javascript", with_options(
        "--max-warnings=0", "--config", INSTALL_DIR / "eslint.config.mjs")),
    ("clang-tidy", "c++", clang_tidy.lint),
]


def find_tool(name: str) -> str | None:
    if name == "clang-tidy":
        # Version 22 skips system headers, which makes it three times as fast.
        return find_tool("clang-tidy-22") or find_tool("clang-tidy-19")
    return shutil.which(name, path=os.pathsep.join([
        str(INSTALL_DIR / "venv/bin"), str(INSTALL_DIR / "node_modules/.bin"),
        os.environ.get("PATH", "")]))


def main(arguments: list[str]) -> int:
    exempt = read_exempt_list()
    stale = sorted(path for path in exempt if not path.is_file())
    for path in stale:
        print(f"{EXEMPT_LIST}: {path} does not exist; update or remove it")
    has_grown = len(exempt) > EXEMPT_FILES_MAX
    if has_grown:
        print(f"{EXEMPT_LIST} has grown from {EXEMPT_FILES_MAX} to "
              f"{len(exempt)} files; fix the findings of the new ones instead")
    files_by_language = defaultdict(list)
    for path in select_files(arguments):
        if path not in exempt:
            files_by_language[language_of(path)].append(path)
    failed = bool(stale) or has_grown
    for name, language, linter in LINTERS:
        files = files_by_language[language]
        if tool := find_tool(name):
            findings = linter(tool, files) if files else ""
        else:
            findings = f"{name} is not installed\n"
        print(f"{findings}{name}: {'FAILED' if findings else 'ok'}", flush=True)
        failed |= bool(findings)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))

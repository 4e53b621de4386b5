"""Runs clang-tidy on batches of files.

Most of clang-tidy's time goes into the headers of CAF and Boost, so the files
of one component share a translation unit. Sources are concatenated instead of
included, because the static analyzer and some checks ignore included files.
"""

import functools
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

COMPILE_DATABASE = Path("build/compile_commands.json")
DIAGNOSTIC = re.compile(r"^(.+?):(\d+):(\d+): (warning|error): (.*)$",
                        re.MULTILINE)
INCLUDE = re.compile(r'^#include "(.*)"', re.MULTILINE)
# The analyzer's default budget per function takes seconds in every test case.
ANALYZER_FLAGS = ["-Xclang", "-analyzer-config", "-Xclang", "max-nodes=1500"]


@dataclass(frozen=True, order=True)
class Diagnostic:
    path: Path
    line: int
    column: int
    severity: str
    message: str

    def __str__(self) -> str:
        return (f"{self.path}:{self.line}:{self.column}: {self.severity}: "
                f"{self.message}\n")


def component_of(path: Path) -> Path:
    """Names the batch of a file. Tests have their own configuration, and only
    the actors and their tests may see CAF's prelude."""
    match path.parts:
        case ("protocol" | "storage" | "dns" | "http", *_):
            return Path("http")
        case ("tests", "sim" | "support", *_) | ("tests", "unit", "actors", *_):
            return Path("tests/unit/actors")
        case ("tests", "unit", *_):
            return Path("tests/unit/http")
        case ("tests", *_):
            return Path(*path.parent.parts[:2])
    return Path(*path.parent.parts[:1])


def header_flags(files: list[Path]) -> list[str]:
    """clang-tidy skips system headers, so declare as such all headers whose
    findings would be discarded."""
    return ["--system-header-prefix=", *(
        f"--no-system-header-prefix={path}" for path in files
        if path.suffix == ".hpp")]


@functools.cache
def included_headers(path: Path) -> set[Path]:
    names = INCLUDE.findall(path.read_text()) if path.is_file() else []
    return set(map(Path, names))


def reachable_headers(path: Path) -> set[Path]:
    reached, pending = {path}, [path]
    while pending:
        new = included_headers(pending.pop()) - reached
        reached |= new
        pending += new
    return reached


def batch_order(path: Path) -> tuple[bool, int]:
    """A header precedes those that reach it. If it were first included by one
    that counts as a system header, it would count as one too."""
    is_header = path.suffix == ".hpp"
    return not is_header, len(reachable_headers(path)) if is_header else 0


def read_compiler_flags() -> dict[Path, list[str]]:
    """The flags of each component, from the entries for single sources."""
    flags: dict[Path, list[str]] = {}
    for entry in json.loads(COMPILE_DATABASE.read_text()):
        source = Path(entry["file"])
        if "arguments" in entry and source.is_relative_to(Path.cwd()):
            component = component_of(source.relative_to(Path.cwd()))
            # A few sources of a component catch exceptions of libraries.
            own = [flag for flag in entry["arguments"][1:-2]
                   if flag != "-fno-exceptions"]
            flags[component] = max(flags.get(component, []), own, key=len)
    return flags


def write_batch(files: list[Path], batch: Path) -> list[tuple[Path, int]]:
    """Returns the file and line number that each line of the batch is from."""
    lines, origins = [], []
    for path in files:
        text = (f'#include "{path}"' if path.suffix == ".hpp"
                else path.read_text())
        # Every fuzz target defines this function.
        own = text.replace("LLVMFuzzerTestOneInput",
                           f"run_{path.stem}").split("\n")
        lines += own
        origins += [(path, number + 1) for number in range(len(own))]
    batch.parent.mkdir(parents=True, exist_ok=True)
    batch.write_text("\n".join(lines))
    return origins


def run_batch(tool: str, files: list[Path],
              flags: list[str]) -> list[Diagnostic]:
    component = component_of(files[0])
    with tempfile.TemporaryDirectory(prefix="praetor-lint-") as scratch:
        batch = Path(scratch, component, "batch.cpp")
        origins = write_batch(files, batch)
        # clang-tidy looks for its configuration above the main file.
        for directory in component, *component.parents:
            if (directory / ".clang-tidy").exists():
                shutil.copy(directory / ".clang-tidy", scratch / directory)
        # The include paths of the flags are relative to the build directory.
        result = subprocess.run(
            [tool, "--quiet", "--header-filter=.*", batch, "--", *flags,
             *header_flags(files), *ANALYZER_FLAGS],
            cwd=COMPILE_DATABASE.parent, capture_output=True, text=True,
            check=False)
    diagnostics = []
    for name, line, column, *text in DIAGNOSTIC.findall(result.stdout):
        if Path(name) == batch:
            path, line = origins[min(int(line), len(origins)) - 1]
        else:
            path = Path(os.path.relpath(COMPILE_DATABASE.parent / name))
        diagnostics.append(Diagnostic(path, int(line), int(column), *text))
    if result.returncode != 0 and not files_with_errors(diagnostics):
        diagnostics.append(Diagnostic(
            files[0], 1, 1, "error", f"{tool} failed with exit status "
            f"{result.returncode}: {result.stdout}{result.stderr}"))
    return diagnostics


def files_with_errors(diagnostics: list[Diagnostic]) -> set[Path]:
    return {entry.path for entry in diagnostics if entry.severity == "error"}


def check_batch(tool: str, files: list[Path],
                flags: list[str]) -> list[Diagnostic]:
    """Splits a batch that does not compile, since private names may collide."""
    diagnostics = run_batch(tool, files, flags)
    broken = files_with_errors(diagnostics)
    if not broken or len(files) == 1:
        return diagnostics
    first = [path for path in files if path in broken]
    if len(first) in (0, len(files)):
        first = files[:len(files) // 2]
    rest = [path for path in files if path not in first]
    cause = next(entry for entry in diagnostics if entry.severity == "error")
    print(f"splitting a batch of clang-tidy: {cause}", end="", file=sys.stderr)
    return check_batch(tool, first, flags) + check_batch(tool, rest, flags)


def lint(tool: str, files: list[Path]) -> str:
    """Returns the warnings in these files, and all compiler errors."""
    flags = read_compiler_flags()
    batches = defaultdict(list)
    for path in sorted(files, key=batch_order):
        batches[component_of(path)].append(path)
    # A component that has only headers has no entry in the database.
    default_flags = max(flags.values(), key=len)
    jobs = int(os.environ.get("PRAETOR_LINT_JOBS", 1))
    with ThreadPoolExecutor(jobs) as pool:
        results = pool.map(
            lambda component: check_batch(tool, batches[component],
                                          flags.get(component, default_flags)),
            sorted(batches, key=lambda component: -len(batches[component])))
    diagnostics = {entry for result in results for entry in result
                   if entry.path in files or entry.severity == "error"}
    return "".join(map(str, sorted(diagnostics)))

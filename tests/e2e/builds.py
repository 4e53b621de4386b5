"""Programs that others wrote, or that tests need beside the agent, built from
clients/. The tools of each language fetch what they need from the registries
that the machine is set up for, and keep it in their own caches."""

import contextlib
import os
import pathlib
import re
import shutil
import subprocess

from node import Skipped, clean_environment, equal

SOURCES = pathlib.Path(__file__).parent / "clients"
# A first run downloads and compiles; later ones find everything.
BUILD_SECONDS = 600
CONSUL_TEMPLATE = "github.com/hashicorp/consul-template"


def need(*tools):
    for name in tools:
        if not shutil.which(name):
            raise Skipped(f"there is no {name}")


def do(*command, cwd=None, seconds=BUILD_SECONDS, **environment):
    """Runs a command to its end; returns the exit code and all output."""
    done = subprocess.run(
        [str(one) for one in command], cwd=cwd, text=True, timeout=seconds,
        stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT, env=clean_environment(**environment),
        check=False)
    return done.returncode, done.stdout


def fetch(what, *command, **options):
    """Runs a step that needs a registry, or a cache filled from one."""
    try:
        code, text = do(*command, **options)
    except subprocess.TimeoutExpired:
        code, text = 1, f"not within {BUILD_SECONDS} s"
    if code:
        lines = text.strip().splitlines() or [f"exit code {code}"]
        told = [one for one in lines if "error" in one.lower()] or lines[-1:]
        raise Skipped(f"{what} cannot be fetched: {told[0]}")


def folder(name, home):
    """Returns the folder to build a client in, which PRAETOR_CLIENTS keeps."""
    kept = os.environ.get("PRAETOR_CLIENTS")
    at = (pathlib.Path(kept) if kept else home) / name
    at.mkdir(parents=True, exist_ok=True)
    return at


def is_built(at, *sources):
    """Whether the client was built from the same sources. If not, the old
    build no longer counts."""
    stamp, text = at / "built-from", "".join(one.read_text() for one in sources)
    if stamp.exists() and stamp.read_text() == text:
        return True
    stamp.unlink(missing_ok=True)
    return False


def set_built(at, *sources):
    (at / "built-from").write_text("".join(one.read_text() for one in sources))


def succeed(*command, **options):
    code, text = do(*command, **options)
    equal(code, 0, f"exit code of {command[0]}: {text}")
    return text


def wrapped(node, *wrapper):
    """Has the node started by another command."""
    need(wrapper[0])
    code, output = do(*wrapper, "true")
    if code != 0:
        raise Skipped(f"{wrapper[0]} fails: {output.strip()}")
    command = [*wrapper, *node.command()]
    node.command = lambda: command
    return node


def compile_library(source, library):
    """Compiles C source text to a shared library."""
    need("cc")
    subprocess.run(["cc", "-shared", "-fPIC", "-xc", "-", "-o", library],
                   input=source, text=True, check=True)


def need_go(module):
    """Debian 12's Go cannot even parse the version that a module requires."""
    need("go")
    wanted = re.findall(r"(?m)^go (\S+)", (module / "go.mod").read_text())[0]
    found = succeed("go", "version", cwd="/", GOTOOLCHAIN="local").strip()
    if ([int(part) for part in re.findall(r"\d+", found)[:3]]
            < [int(part) for part in wanted.split(".")]):
        raise Skipped(f"Go {wanted} or later is required, not {found}")


def go_build(home, package, *command, **environment):
    """Builds a program of clients/go."""
    # Uses the installed compiler and never downloads a newer one.
    options = {"cwd": SOURCES / "go", "GOTOOLCHAIN": "local", **environment}
    need_go(options["cwd"])
    fetch("the modules of clients/go", "go", "list", "-deps", "-test", package,
          **options)
    out = folder("go", home) / package.rsplit("/", 1)[-1].replace(".", "client")
    succeed("go", *command, "-o", out, package, **options)
    return out


@contextlib.contextmanager
def running(*command, log):
    with open(log, "w", encoding="utf-8") as file:
        process = subprocess.Popen(
            [str(one) for one in command], stdin=subprocess.DEVNULL,
            stdout=file, stderr=file, env=clean_environment())
    try:
        yield process
    finally:
        process.terminate()  # so that it ends its own children
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(5)
        process.kill()
        process.wait()

#!/usr/bin/env python3
"""The end dates of bundled libraries, and the cache of the portable build."""

import contextlib
import importlib
import json
import os
import sys
from datetime import date
from unittest import mock

from node import check, contains, equal, main, run, test
from packages import PACK_DATE, PACK_SECONDS, SOURCES, need

PORTABLE = SOURCES / "scripts/portable"
sys.path.insert(0, str(PORTABLE))
series = importlib.import_module("series")
toolchain = importlib.import_module("toolchain")

# Each tool reads the newest versions from the environment.
TOOLS = {
    "apt-get": """case "$*" in
        indextargets*) echo "file:/mirror $SUITE" ;;
        *update*--error-on=any) exit $APT_STATUS ;;
        *download*) echo "uri libuv1-dev_${LIBUV}_amd64.deb 1" ;;
        *curl) echo "uri curl_$CURL.dsc 1" ;;
        *openssl) echo "uri openssl_$OPENSSL.dsc 1" ;;
        *gcc-12) echo "uri gcc-12_$GCC.dsc 1" ;;
        esac""",
    "micromamba": """echo '{"actions": {"LINK": [
        {"name": "libzlib", "version": "'$ZLIB'", "build": "0"}]}}'
        exit $CONDA_STATUS""",
    "dpkg-query": "echo gcc-12 1",
    "dpkg": '[ "$2" -lt "$4" ]',
}
UPDATES = ["LIBUV", "CURL", "OPENSSL", "ZLIB"]


def portable_build(home, name, version, origin="conda"):
    part = {"name": name, "version": version, "purl": f"pkg:{origin}/{name}"}
    manifest = {"architecture": "x86_64", "glibc": "2.28", "components": [part]}
    (home / "manifest.json").write_text(json.dumps(manifest))
    for directory in "bin", "lib/praetor":
        (home / directory).mkdir(parents=True, exist_ok=True)
    (home / "bin/praetor").touch()
    return home / "bin/praetor"


def check_dates(program, day):
    return run(PORTABLE / "series.py", "tar", program, PRAETOR_PACKAGE_DATE=day)


@test("a series is accepted on its last day, and rejected afterwards")
def end_dates(home):
    for part, entry, reason in (
        (("openssl", "3.5.9"), series.SERIES["openssl"]["3.5"], "ended"),
        (("curl", "7.88", "deb"), series.SERIES["debian"]["12"], "ended"),
        (("yaml", "0.2.5"), series.SERIES["yaml"]["0"], "review was due"),
    ):
        program = portable_build(home, *part)
        last = entry.get("end") or entry["review_by"]
        check_dates(program, str(last)).ok()
        late = check_dates(program, str(last + date.resolution))
        equal(late.code, 1)
        contains(late.err, f"{reason} on {last}")
    contains(check_dates(program, "soon").err, "YYYY-MM-DD")


@test("an unlisted series is rejected, even if the manifest hides it")
def unlisted(home):
    for name, version in ("openssl", "3.50.1"), ("unknown", "1.0"):
        result = check_dates(portable_build(home, name, version), PACK_DATE)
        contains(result.err, f"{name} {version}: not a maintained series")
    program = portable_build(home, "openssl", "3.5.9")
    (home / "lib/praetor/libcrypto.so.3").write_text("\0OpenSSL 3.6.5 1 Oct")
    contains(check_dates(program, PACK_DATE).err, "openssl 3.6.5: not a")


@test("every pinned series has a date")
def pinned():
    pins = dict(pin.split("=") for pin in toolchain.CONDA_PACKAGES)
    equal(pins.pop("zlib"), pins["libzlib"])
    for pin in *pins.items(), ("debian", toolchain.OPENSSL_RELEASE):
        equal(series.fault(*pin, date.fromisoformat(PACK_DATE)), None)


@test("scripts/package rejects a given build with OpenSSL 3.6", extended=True)
def package(home):
    need("dpkg")
    program = portable_build(home, "openssl", "3.6.5")
    command = SOURCES / "scripts/package", "tar", program, home / "out"
    result = run(*command, seconds=PACK_SECONDS)
    equal(result.code, 2)
    contains(result.err, "openssl 3.6.5: not a maintained series")
    check(not (home / "out").exists(), "a package was written")


@contextlib.contextmanager
def cached_toolchain(home):
    """A toolchain with fake mirrors that only counts its builds."""
    for name, script in TOOLS.items():
        (home / name).write_text(f"#!/bin/sh\n{script}\n")
        (home / name).chmod(0o755)
    cache = toolchain.Toolchain("x86_64", home / "cache")
    cache.fetch_conda = cache.fetch_debian = mock.Mock()
    cache.build = mock.Mock()
    versions = dict.fromkeys([*UPDATES, "GCC"], "1")
    path = f"{home}:{os.environ['PATH']}"
    with mock.patch.dict(os.environ, versions, PATH=path, SUITE="a-security"):
        cache.prepare("1")
        yield cache


@test("each update rebuilds the toolchain once")
def updates(home):
    with cached_toolchain(home) as cache:
        for count, name in enumerate(UPDATES, 2):
            os.environ[name] = "2"
            for _ in range(2):
                cache.prepare("1")
                equal(cache.build.call_count, count, f"builds after {name}")


def failure_of(cache, environment):
    with mock.patch.dict(os.environ, environment):
        try:
            cache.prepare("1")
        except SystemExit as failure:
            return str(failure)
    return "no failure"


@test("a build that may lack updates fails, and preserves the cache")
def unchecked(home):
    with cached_toolchain(home) as cache:
        for environment, message in (
            ({"APT_STATUS": "100"}, "cannot check Debian"),
            ({"CONDA_STATUS": "1"}, "cannot check conda-forge"),
            ({"SUITE": "bookworm"}, "no mirror of Debian's security updates"),
            ({"GCC": "2"}, "apt-get install g++-12"),
        ):
            contains(failure_of(cache, environment), message)
        cache.prepare("1")
        equal(cache.build.call_count, 1)


if __name__ == "__main__":
    main()

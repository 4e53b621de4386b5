"""Packages of the binary under test, made by `scripts/package`."""

import atexit
import functools
import os
import pathlib
import shutil
import tempfile

import builds
from node import equal, run, Skipped

SOURCES = pathlib.Path(__file__).resolve().parents[2]
PACK_SECONDS = 300
# No library had expired on this day, so tests do not depend on the calendar.
PACK_DATE = "2027-01-01"


def need(*tools):
    if os.getuid() != 0:
        raise Skipped("only root may do this")
    builds.need(*tools)


def keep_until_exit(prefix):
    path = pathlib.Path(tempfile.mkdtemp(prefix=prefix))
    atexit.register(shutil.rmtree, path, ignore_errors=True)
    return path


@functools.cache
def pack(kind, binary):
    """Returns the path of a package of this binary."""
    need("dpkg", "git", "meson")
    # Strong compression would take most of the time.
    made = run(SOURCES / "scripts" / "package", kind, binary,
               str(keep_until_exit("praetor-packages-")), seconds=PACK_SECONDS,
               DPKG_DEB_COMPRESSOR_TYPE="gzip", DPKG_DEB_COMPRESSOR_LEVEL="1",
               XZ_OPT="-0", PRAETOR_PACKAGE_DATE=PACK_DATE).ok()
    return pathlib.Path(made.out.splitlines()[-1])


def check_manual(prefix):
    """Every file of docs/ keeps its relative path, so the links work."""
    docs = SOURCES / "docs"
    installed = prefix / "share" / "doc" / "praetor"
    equal([str(path) for path in docs.rglob("*")
           if not (installed / path.relative_to(docs)).exists()], [],
          "files of the manual that are not installed")

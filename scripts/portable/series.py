#!/usr/bin/env python3
"""series.py KIND BINARY: fails if a package would have an expired library.

KIND is that of scripts/package. The dates are in series.toml. Tests set
PRAETOR_PACKAGE_DATE, so that their results do not depend on the calendar.
"""

import json
import os
import platform
import re
import subprocess
import sys
import tomllib
from datetime import UTC, date, datetime
from pathlib import Path

TABLE = Path(__file__).with_suffix(".toml")
SERIES = tomllib.loads(TABLE.read_text())


def fault(name: str, version: str, today: date) -> str | None:
    for series, entry in SERIES.get(name, {}).items():
        if not re.match(rf"{re.escape(series)}(?!\d)", version):
            continue
        last = entry.get("end") or entry["review_by"]
        if today <= last:
            return None
        event = "support ended" if "end" in entry else "a review was due"
        return f"{name} {version}: {event} on {last} ({entry['source']})"
    return f"{name} {version}: not a maintained series"


def host_release() -> tuple[str, str]:
    system = platform.freedesktop_os_release()
    return system["ID"], system.get("VERSION_ID", "unstable")


def portable_contents(dist: Path) -> set[tuple[str, str]]:
    contents = set()
    for part in json.loads((dist / "manifest.json").read_text())["components"]:
        # Debian maintains its packages for as long as their release.
        is_debian = part["purl"].startswith("pkg:deb/")
        if is_debian:
            release = re.search(r"distro=debian-(\d+)", part["purl"])
            contents.add(("debian", release[1] if release else "12"))
        if not is_debian or part["name"] in SERIES:
            contents.add((part["name"], part["version"]))
    # The file may have been replaced since the manifest was written.
    for library in dist.glob("lib/praetor/libcrypto.so*"):
        found = re.search(rb"OpenSSL (\d+\.\d+\.\d+)", library.read_bytes())
        contents.add(("openssl", found[1].decode() if found else "unknown"))
    return contents


def contents_of(kind: str, binary: Path) -> set[tuple[str, str]]:
    """The name and the version of everything that has an end date."""
    if kind == "chart":
        return set()
    dist = Path(str(binary).removesuffix("/bin/praetor"))
    if (dist / "manifest.json").exists():
        has_base = kind in {"all", "image", "image-shell"}
        base = {host_release()} if has_base else set()
        return portable_contents(dist) | base
    if b"/lib/praetor" in subprocess.check_output(["readelf", "-d", binary]):
        sys.exit(
            f"{binary} has bundled libraries but no manifest; "
            "use build-portable/ARCHITECTURE/dist/bin/praetor"
        )
    # A native build gets all of its libraries from this host.
    name, version = host_release()
    if version in SERIES.get(name, {}):
        return {(name, version)}
    print(
        f"warning: the libraries of {name} {version} have no recorded end date",
        file=sys.stderr,
    )
    return set()


def main() -> None:
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    today = datetime.now(UTC).date()
    if text := os.environ.get("PRAETOR_PACKAGE_DATE"):
        try:
            today = date.fromisoformat(text)
        except ValueError:
            sys.exit("PRAETOR_PACKAGE_DATE must have the form YYYY-MM-DD")
        print(f"warning: checking end dates as of {today}", file=sys.stderr)
    kind, binary = sys.argv[1:]
    contents = sorted(contents_of(kind, Path(binary)))
    faults = [text for part in contents if (text := fault(*part, today))]
    if faults:
        advice = f"Rebuild it with maintained libraries, or review {TABLE}."
        sys.exit("\n  ".join([f"cannot package {binary}:", *faults, advice]))


if __name__ == "__main__":
    main()

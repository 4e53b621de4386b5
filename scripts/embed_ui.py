#!/usr/bin/env python3
"""Turns the web view's files into one C++ source:
embed_ui.py OUT SHELL FILE...

A file is served under a name that holds a part of its checksum, so that
browsers may keep it for ever; the shell names it as {{ui}}FILE and is told
the new name here.
"""
import gzip
import hashlib
import os
import sys

TYPES = {".html": "text/html; charset=utf-8",
         ".js": "text/javascript; charset=utf-8",
         ".css": "text/css; charset=utf-8"}
# What all of it may weigh on the wire, so that the first visit is quick.
COMPRESSED_BYTES_MAX = 150_000
LITERAL_BYTES = 1024  # of one line of the source


def checksum(data):
    return hashlib.sha256(data).hexdigest()[:16]


def literal(data):
    """Octal escapes have a fixed length, so any byte may follow them."""
    lines = []
    for at in range(0, len(data), LITERAL_BYTES):
        text = "".join(
            chr(byte) if 32 <= byte < 127 and byte not in b'"\\?'
            else f"\\{byte:03o}" for byte in data[at:at + LITERAL_BYTES])
        lines.append(f'"{text}"')
    return "\n".join(lines) or '""'


def string_view(data):
    return f"std::string_view({literal(data)}, {len(data)})"


def asset(name, kind, data):
    return "{%s, %s, %s,\n%s}" % (
        string_view(name.encode()), string_view(TYPES[kind].encode()),
        string_view(f'"{checksum(data)}"'.encode()), string_view(data))


def compressed_bytes(data):
    return len(gzip.compress(data))


def main():
    out, shell_path, *paths = sys.argv[1:]
    with open(shell_path, "rb") as file:
        shell = file.read()
    entries, weight = [], 0
    for path in paths:
        with open(path, "rb") as file:
            data = file.read()
        stem, kind = os.path.splitext(os.path.basename(path))
        name = f"assets/{stem}-{checksum(data)}{kind}"
        mark = b"{{ui}}" + os.path.basename(path).encode()
        if mark not in shell:
            sys.exit(f"{shell_path} does not reference {mark.decode()}")
        shell = shell.replace(mark, b"{{ui}}" + name.encode())
        weight += compressed_bytes(data)
        entries.append(asset(name, kind, data))
    weight += compressed_bytes(shell)
    entries.append(asset("", ".html", shell))
    if weight > COMPRESSED_BYTES_MAX:
        sys.exit(f"the web UI is {weight} bytes compressed; the limit is "
                 f"{COMPRESSED_BYTES_MAX}")
    with open(out, "w", encoding="ascii") as file:
        file.write('#include "http/ui/assets.hpp"\n\n'
                   "namespace praetor::http::ui {\nnamespace {\n\n"
                   f"constexpr asset all[] = {{\n{','.join(entries)}}};\n\n"
                   "} // namespace\n\n"
                   "const std::span<const asset> assets = all;\n\n"
                   "} // namespace praetor::http::ui\n")


if __name__ == "__main__":
    main()

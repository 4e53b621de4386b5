"""Writes snapshot archives in Consul's format."""

import hashlib
import io
import json
import struct
import tarfile


def msgpack(value):
    """As much of MessagePack as records of snapshots need."""
    if value is None:
        return b"\xc0"
    if value is True:
        return b"\xc3"
    if isinstance(value, list):
        return b"\xdc" + struct.pack(">H", len(value)) + b"".join(
            map(msgpack, value))
    if isinstance(value, int):
        return b"\xcf" + struct.pack(">Q", value)
    if isinstance(value, dict):
        return b"\xde" + struct.pack(">H", len(value)) + b"".join(
            msgpack(key) + msgpack(one) for key, one in value.items())
    raw = value if isinstance(value, bytes) else value.encode()
    return b"\xda" + struct.pack(">H", len(raw)) + raw


def write_consul_archive(name, records):
    state = msgpack({"LastIndex": 90}) + b"".join(
        bytes([kind]) + msgpack(one) for kind, one in records)
    files = {"meta.json": json.dumps({"Version": 1, "ID": "2-90-1", "Index": 90,
                                      "Term": 2, "Size": len(state)}).encode(),
             "state.bin": state}
    files["SHA256SUMS"] = "".join(
        f"{hashlib.sha256(one).hexdigest()}  {file}\n"
        for file, one in files.items()).encode()
    with tarfile.open(name, "w:gz") as archive:
        for file, one in files.items():
            head = tarfile.TarInfo(file)
            head.size = len(one)
            archive.addfile(head, io.BytesIO(one))

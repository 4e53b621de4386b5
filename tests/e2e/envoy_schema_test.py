#!/usr/bin/env python3
"""The field numbers and enum values in http/xds agree with the protobuf
descriptors that are compiled into Envoy."""

import functools
import pathlib
import re

from node import check, equal, main, test
from packages import SOURCES
from proxies import envoy

XDS = SOURCES / "http" / "xds"
# Field numbers from google/protobuf/descriptor.proto.
NAME = 1
FILE_PACKAGE, FILE_MESSAGES, FILE_ENUMS, FILE_SYNTAX = 2, 4, 5, 12
MESSAGE_FIELDS, MESSAGE_MESSAGES, MESSAGE_ENUMS = 2, 3, 4
FIELD_NUMBER, FIELD_TYPE_NAME = 3, 6
ENUM_VALUES, VALUE_NUMBER = 2, 2
# A FileDescriptorProto begins with its name and its package.
FILE_START = re.compile(
    rb"\n.\x01?(?:(?:envoy|xds|google/rpc|opentelemetry)/[\w/]+"
    rb"|google/protobuf/(?:any|duration))\.proto\x12", re.DOTALL)


def read_varint(data, offset):
    value = shift = 0
    while True:
        value |= (data[offset] & 0x7F) << shift
        offset, shift = offset + 1, shift + 7
        if data[offset - 1] < 0x80:
            return value, offset


def decode(data, offset=0, last_field=None):
    """Maps field numbers to lists of values."""
    fields = {}
    while offset < len(data) and data[offset] and last_field not in fields:
        tag, offset = read_varint(data, offset)
        value, offset = read_varint(data, offset)
        if tag & 7 == 2:
            value, offset = data[offset:offset + value], offset + value
        fields.setdefault(tag >> 3, []).append(value)
    return fields


def members_of(descriptors, number_field):
    return {member[NAME][0].decode().lower(): (
        member[number_field][0],
        member.get(FIELD_TYPE_NAME, [b""])[0].decode().lstrip("."))
        for member in map(decode, descriptors)}


def types_in(scope, messages, enums):
    for enum in map(decode, enums):
        yield (f"{scope}.{enum[NAME][0].decode()}",
               members_of(enum[ENUM_VALUES], VALUE_NUMBER))
    for message in map(decode, messages):
        name = f"{scope}.{message[NAME][0].decode()}"
        yield name, members_of(message.get(MESSAGE_FIELDS, []), FIELD_NUMBER)
        yield from types_in(name, message.get(MESSAGE_MESSAGES, []),
                            message.get(MESSAGE_ENUMS, []))


@functools.cache
def envoy_types():
    """Maps each message and enum to {member: (number, type)}."""
    program = pathlib.Path(envoy()).read_bytes()
    types = {}
    for start in FILE_START.finditer(program):
        file = decode(program, start.start(), FILE_SYNTAX)
        types.update(types_in(file[FILE_PACKAGE][0].decode(),
                              file.get(FILE_MESSAGES, []),
                              file.get(FILE_ENUMS, [])))
    return types


@test("the constants in http/xds/envoy are Envoy's", extended=True)
def constants():
    wrong = []
    for header in (XDS / "envoy").rglob("*.hpp"):
        text = header.read_text()
        checked = 0
        for comment, body in re.findall(
                r"((?:///.*\n)+)namespace \w+ {([^}]*)}", text):
            name = re.sub(r"///|Enum |\s", "", comment)
            for member, number in re.findall(r"(\w+) =\s+(\d+);", body):
                checked += 1
                # A trailing underscore avoids a keyword of C++.
                found = envoy_types().get(name, {}).get(member.rstrip("_"))
                if not found or found[0] != int(number):
                    wrong.append(f"{name}.{member} = {number}, not {found}")
        equal(checked, text.count("constexpr"),
              f"the constants of {header.name} under the name of their type")
    check(not wrong, "\n".join(wrong))


@test("the schema of escape hatches is Envoy's", extended=True)
def escape_hatch_schema():
    text = (XDS / "schema.cpp").read_text().split('R"(')[1].split(')"')[0]
    schema = dict(re.findall(r"^(\w+)(.*(?:\n .*)*)", text, re.MULTILINE))
    seen = set()

    def compare(name, envoy_name):
        if name not in schema or (name, envoy_name) in seen:
            return
        seen.add((name, envoy_name))
        for member, number, is_map, member_type in re.findall(
                r"(\w+)=(\d+):?(\*?)(\w*)", schema[name]):
            expected, envoy_type = envoy_types()[envoy_name][member.lower()]
            equal(int(number), expected, f"{name}.{member}")
            compare(member_type, envoy_types()[envoy_type]["value"][1]
                    if is_map else envoy_type)

    compare("Listener", "envoy.config.listener.v3.Listener")
    compare("Cluster", "envoy.config.cluster.v3.Cluster")
    compare("RouteConfiguration", "envoy.config.route.v3.RouteConfiguration")
    compare("Duration", "google.protobuf.Duration")
    compare("Tracing", "envoy.extensions.filters.network."
            "http_connection_manager.v3.HttpConnectionManager.Tracing")
    equal(set(schema) - {name for name, _ in seen}, set(), "unchecked types")


@test("no message for Envoy is built from a bare field number")
def named_fields():
    bare = re.compile(r"\.(?:any|boolean|duration_ms|embed|explicit_\w+|"
                      r"map_entry|string|varint|wrapper)\(\s*\d")
    equal([path.name for path in XDS.rglob("*.?pp")
           if bare.search(path.read_text())], [])


if __name__ == "__main__":
    main()

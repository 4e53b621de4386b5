#include "protocol/base/protobuf.hpp"

#include <doctest/doctest.h>

#include <vector>

namespace protobuf_test {

using namespace std::string_literals;
using praetor::protobuf::message;
using praetor::protobuf::reader;
using praetor::protobuf::wire_type;

// Returns the reader after it has consumed all fields that it can decode.
reader read_to_end(std::string_view encoded) {
  reader fields(encoded);
  while (fields.next()) {
  }
  return fields;
}

TEST_CASE("protobuf fields are encoded as in the encoding guide's examples") {
  CHECK(message().varint(1, 150).bytes() == "\x08\x96\x01");
  CHECK(message().string(2, "testing").bytes() == "\x12\x07testing");
  CHECK(message().embed(3, message().varint(1, 150)).bytes() ==
        "\x1a\x03\x08\x96\x01");
  CHECK(message().packed(6, std::vector{3, 270, 86942}).bytes() ==
        "\x32\x06\x03\x8e\x02\x9e\xa7\x05");
  CHECK(message().int64(1, -2).bytes() ==
        "\x08\xfe\xff\xff\xff\xff\xff\xff\xff\xff\x01");
  CHECK(message().boolean(16, true).bytes() == "\x80\x01\x01");
}

TEST_CASE("protobuf default values are omitted unless they are explicit") {
  auto defaults = message().string(1, "").varint(2, 0).boolean(3, false);
  CHECK(defaults.bytes().empty());
  CHECK(message().explicit_string(1, "").bytes() == "\x0a\0"s);
  CHECK(message().explicit_varint(1, 0).bytes() == "\x08\0"s);
  CHECK(message().explicit_double(1, 0).bytes() == "\x09\0\0\0\0\0\0\0\0"s);
  CHECK(message().embed(1, message()).bytes() == "\x0a\0"s);
  CHECK(message().packed(1, std::vector{0, 0}).bytes() == "\x0a\x02\0\0"s);
}

TEST_CASE("protobuf's well-known types and map entries are submessages") {
  auto value = message().varint(1, 5);
  CHECK(message().duration_ms(1, 2001).bytes() ==
        "\x0a\x06\x08\x02\x10\xc0\x84\x3d");
  CHECK(message().wrapper(1, 7).bytes() == "\x0a\x02\x08\x07");
  CHECK(message().wrapper(1, 0).bytes() == "\x0a\0"s);
  CHECK(message().any(1, "t", value).bytes() ==
        "\x0a\x07\x0a\x01t\x12\x02\x08\x05");
  CHECK(message().map_entry(1, "k", value).bytes() ==
        "\x0a\x07\x0a\x01k\x12\x02\x08\x05");
}

TEST_CASE("merging protobuf messages appends their fields") {
  CHECK(message().varint(2, 1).merge(message().varint(1, 2)).bytes() ==
        "\x10\x01\x08\x02");
}

TEST_CASE("the protobuf reader decodes every wire type") {
  auto encoded =
      message().varint(1, 300).explicit_double(2, 1).string(3, "x").bytes() +
      "\x25\x01\x02\0\0"s;
  reader fields(encoded);
  auto expect = [&](int number, wire_type type, std::uint64_t integer,
                    std::string_view payload) {
    auto field = fields.next().value_or(praetor::protobuf::field{});
    CHECK(field.number == number);
    CHECK(field.type == type);
    CHECK(field.integer == integer);
    CHECK(field.payload == payload);
  };
  expect(1, wire_type::varint, 300, "");
  expect(2, wire_type::fixed64, 0x3ff0'0000'0000'0000, "");
  expect(3, wire_type::length_delimited, 0, "x");
  expect(4, wire_type::fixed32, 0x0201, "");
  CHECK_FALSE(fields.next());
  CHECK_FALSE(fields.failed());
}

TEST_CASE("the protobuf reader accepts the largest field number and varint") {
  auto largest = message().varint((1 << 29) - 1, UINT64_MAX);
  CHECK_FALSE(read_to_end(largest.bytes()).failed());
}

TEST_CASE("the protobuf reader fails on truncated and overlong values") {
  for (std::string_view encoded :
       {"\x80", "\x08", "\x08\x80", "\x09xxxxxxx", "\x0a\x02x", "\x0dxxx",
        "\x08\xff\xff\xff\xff\xff\xff\xff\xff\xff\x02"}) {
    CHECK(read_to_end(encoded).failed());
    CHECK_FALSE(read_to_end(encoded).has_invalid_tag());
  }
}

TEST_CASE("the protobuf reader stops at an invalid tag") {
  // Field number 0, field number 2^29, and the wire types 3, 4, 6 and 7.
  for (const auto& tag :
       {"\0"s, "\x80\x80\x80\x80\x10"s, "\x0b"s, "\x0c"s, "\x0e"s, "\x0f"s}) {
    auto encoded = tag + "\x08\x01";
    reader fields(encoded);
    CHECK_FALSE(fields.next());
    CHECK(fields.has_invalid_tag());
    CHECK(fields.failed());
    CHECK_FALSE(fields.next());
  }
}

} // namespace protobuf_test

#include "protocol/base/protobuf.hpp"

#include "protocol/base/assert.hpp"

#include <bit>

namespace praetor::protobuf {
namespace {

// A tag is a varint: the field number, followed by the bits of the wire type.
constexpr int wire_type_bits = 3;
constexpr std::uint64_t wire_type_mask = (1U << wire_type_bits) - 1;
constexpr int field_number_max = (1 << 29) - 1;

} // namespace

byte_writer message::begin_field(int field, wire_type type) {
  PRAETOR_ASSERT(field > 0);
  PRAETOR_ASSERT(field <= field_number_max);
  byte_writer writer(bytes_);
  writer.varint(static_cast<std::uint64_t>(field) << wire_type_bits |
                static_cast<std::uint64_t>(type));
  return writer;
}

message& message::string(int field, std::string_view value) {
  return value.empty() ? *this : explicit_string(field, value);
}

message& message::varint(int field, std::uint64_t value) {
  return value == 0 ? *this : explicit_varint(field, value);
}

message& message::int64(int field, std::int64_t value) {
  return varint(field, static_cast<std::uint64_t>(value));
}

message& message::boolean(int field, bool value) {
  return varint(field, value ? 1 : 0);
}

message& message::explicit_string(int field, std::string_view value) {
  begin_field(field, wire_type::length_delimited).bytes(value);
  return *this;
}

message& message::explicit_varint(int field, std::uint64_t value) {
  begin_field(field, wire_type::varint).varint(value);
  return *this;
}

message& message::explicit_double(int field, double value) {
  begin_field(field, wire_type::fixed64)
      .u64(std::bit_cast<std::uint64_t>(value));
  return *this;
}

message& message::embed(int field, const message& value) {
  PRAETOR_ASSERT(&value != this); // the tag would become part of the value
  return explicit_string(field, value.bytes_);
}

message& message::map_entry(int field, std::string_view key,
                            const message& value) {
  return embed(
      field,
      message().string(map_key_field, key).embed(map_value_field, value));
}

message& message::duration_ms(int field, std::uint64_t milliseconds) {
  constexpr int seconds_field = 1;
  constexpr int nanos_field = 2;
  return embed(field,
               message()
                   .varint(seconds_field, milliseconds / 1000)
                   .varint(nanos_field, milliseconds % 1000 * 1'000'000));
}

message& message::wrapper(int field, std::uint64_t value) {
  constexpr int value_field = 1;
  return embed(field, message().varint(value_field, value));
}

message& message::any(int field, std::string_view type_url,
                      const message& value) {
  return embed(field, pack_any(type_url, value.bytes_));
}

message& message::merge(const message& other) {
  bytes_ += other.bytes_;
  return *this;
}

message& message::field_head(int field, std::size_t size) {
  begin_field(field, wire_type::length_delimited).varint(size);
  return *this;
}

constexpr int any_type_field = 1;
constexpr int any_value_field = 2;

message pack_any(std::string_view type_url, std::string_view encoded) {
  return message()
      .string(any_type_field, type_url)
      .explicit_string(any_value_field, encoded);
}

message any_head(std::string_view type_url, std::size_t size) {
  return message()
      .string(any_type_field, type_url)
      .field_head(any_value_field, size);
}

std::optional<field> reader::next() {
  if (failed() || input_.at_end())
    return std::nullopt;
  auto tag = input_.varint();
  if (input_.failed())
    return std::nullopt;
  auto number = tag >> wire_type_bits;
  if (number == 0 || number > field_number_max) {
    has_invalid_tag_ = true;
    return std::nullopt;
  }
  field decoded;
  decoded.number = static_cast<int>(number);
  decoded.type = static_cast<wire_type>(tag & wire_type_mask);
  switch (decoded.type) {
  case wire_type::varint:
    decoded.integer = input_.varint();
    break;
  case wire_type::fixed64:
    decoded.integer = input_.u64();
    break;
  case wire_type::length_delimited:
    decoded.payload = input_.view();
    break;
  case wire_type::fixed32:
    decoded.integer = input_.u32();
    break;
  default:
    has_invalid_tag_ = true;
  }
  if (failed())
    return std::nullopt;
  return decoded;
}

} // namespace praetor::protobuf

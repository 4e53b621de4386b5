#pragma once

// The Protocol Buffers wire format (protobuf.dev/programming-guides/encoding).
// There is no generated code: callers write and read fields by number, because
// they use only a small part of each schema.

#include "protocol/base/bytes.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace praetor::protobuf {

/// The encoding of a field's value, stored in the low three bits of its tag.
/// The deprecated group types 3 and 4 are not supported.
enum class wire_type : std::uint8_t {
  varint = 0,
  fixed64 = 1,
  length_delimited = 2,
  fixed32 = 5,
};

/// A map field is a repeated submessage with these two fields.
inline constexpr int map_key_field = 1;
inline constexpr int map_value_field = 2;

/// Builds an encoded message. Fields are written in the order of the calls, so
/// the same calls always produce the same bytes.
class message {
public:
  // These omit the default value (empty, 0, false), as proto3 does for a
  // singular field.
  message& string(int field, std::string_view value);
  message& varint(int field, std::uint64_t value);
  message& int64(int field, std::int64_t value);
  message& boolean(int field, bool value);

  // These write the default value too, as an element of a repeated field or a
  // member of a oneof requires.
  message& explicit_string(int field, std::string_view value);
  message& explicit_varint(int field, std::uint64_t value);
  message& explicit_double(int field, double value);

  /// Writes a submessage, even an empty one: its presence can have a meaning.
  message& embed(int field, const message& value);
  /// Writes one entry of a map from strings to messages.
  message& map_entry(int field, std::string_view key, const message& value);
  /// Writes a repeated integer field in packed encoding.
  template <class Integers>
  message& packed(int field, const Integers& values) {
    std::string payload;
    for (auto value : values)
      byte_writer(payload).varint(static_cast<std::uint64_t>(value));
    return explicit_string(field, payload);
  }

  /// Writes a google.protobuf.Duration.
  message& duration_ms(int field, std::uint64_t milliseconds);
  /// Writes a google.protobuf.UInt32Value, UInt64Value or BoolValue.
  message& wrapper(int field, std::uint64_t value);
  /// Writes a google.protobuf.Any.
  message& any(int field, std::string_view type_url, const message& value);

  /// Writes only the tag and the length of a string or a submessage. This lets
  /// the caller copy a large value once, instead of once for each level.
  message& field_head(int field, std::size_t size);

  /// Appends the fields of another message of the same type.
  message& merge(const message& other);

  const std::string& bytes() const { return bytes_; }

private:
  /// Writes a field's tag and returns the writer for its value.
  byte_writer begin_field(int field, wire_type type);

  std::string bytes_;
};

/// Returns a google.protobuf.Any that contains an encoded message.
message pack_any(std::string_view type_url, std::string_view encoded);

/// The same without the message, which must follow.
message any_head(std::string_view type_url, std::size_t size);

struct field {
  int number = 0;
  wire_type type = wire_type::varint;
  /// The value of a varint or fixed-width field; otherwise 0.
  std::uint64_t integer = 0;
  /// The string, bytes or submessage of a length-delimited field; otherwise
  /// empty. It points into the reader's input.
  std::string_view payload;

  bool is_varint() const { return type == wire_type::varint; }
  bool is_length_delimited() const {
    return type == wire_type::length_delimited;
  }
};

/// Iterates over the fields of an encoded message. The input may be untrusted.
class reader {
public:
  explicit reader(std::string_view encoded) : input_(encoded) {}

  /// The next field; nothing at the end of the input and after an error.
  std::optional<field> next();

  /// Whether the input is truncated or otherwise malformed.
  bool failed() const { return has_invalid_tag_ || input_.failed(); }
  /// Whether the error is an unsupported wire type or a field number that is
  /// out of range.
  bool has_invalid_tag() const { return has_invalid_tag_; }

private:
  byte_reader input_;
  bool has_invalid_tag_ = false;
};

} // namespace praetor::protobuf

#include "http/xds/protobuf.hpp"

#include <bit>

namespace praetor::http::xds {
namespace {

// How a field is encoded: the low bits of its key.
constexpr unsigned varint_form = 0;
constexpr unsigned fixed64_form = 1;
constexpr unsigned bytes_form = 2;
constexpr unsigned fixed32_form = 5;

constexpr std::uint64_t key_of(int field, unsigned form) {
  return static_cast<std::uint64_t>(field) << 3 | form;
}

} // namespace

void message::varint(std::uint64_t value) {
  for (; value >= 0x80; value >>= 7)
    bytes_ += static_cast<char>((value & 0x7f) | 0x80);
  bytes_ += static_cast<char>(value);
}

message& message::text(int field, std::string_view value) {
  return value.empty() ? *this : put(field, value);
}

message& message::number(int field, std::uint64_t value) {
  return value == 0 ? *this : choice(field, value);
}

message& message::real(int field, double value) {
  varint(key_of(field, fixed64_form));
  for (unsigned shift = 0; shift < 64; shift += 8)
    bytes_ += static_cast<char>(std::bit_cast<std::uint64_t>(value) >> shift);
  return *this;
}

message& message::merge(const message& more) {
  bytes_ += more.bytes_;
  return *this;
}

message& message::choice(int field, std::uint64_t value) {
  varint(key_of(field, varint_form));
  varint(value);
  return *this;
}

message& message::put(int field, std::string_view bytes) {
  varint(key_of(field, bytes_form));
  varint(bytes.size());
  bytes_ += bytes;
  return *this;
}

message& message::put(int field, const message& value) {
  return put(field, std::string_view(value.bytes_));
}

message& message::milliseconds(int field, std::uint64_t value) {
  return put(
      field,
      message().number(1, value / 1000).number(2, value % 1000 * 1'000'000));
}

message& message::wrapped(int field, std::uint64_t value) {
  return put(field, message().number(1, value));
}

message& message::any(int field, std::string_view type, const message& value) {
  return put(field, message().text(1, type).put(2, value));
}

message& message::entry(int field, std::string_view key, const message& value) {
  return put(field, message().text(1, key).put(2, value));
}

std::optional<std::uint64_t> message_reader::varint() {
  std::uint64_t value = 0;
  for (unsigned shift = 0; shift < 64 && !rest_.empty(); shift += 7) {
    auto byte = static_cast<unsigned char>(rest_.front());
    rest_.remove_prefix(1);
    value |= static_cast<std::uint64_t>(byte & 0x7f) << shift;
    if ((byte & 0x80) == 0)
      return value;
  }
  return {};
}

std::optional<message_reader::field> message_reader::fail() {
  rest_ = {};
  failed_ = true;
  return {};
}

std::optional<message_reader::field> message_reader::next() {
  if (rest_.empty())
    return {};
  auto key = varint();
  // Numbers of fields have 29 bits.
  if (!key || *key >> 32 != 0 || *key >> 3 == 0)
    return fail();
  field found;
  found.number = static_cast<int>(*key >> 3);
  std::size_t size = 0;
  switch (*key & 7) {
  case varint_form: {
    auto value = varint();
    if (!value)
      return fail();
    found.value = *value;
    return found;
  }
  case fixed64_form:
    size = 8;
    break;
  case fixed32_form:
    size = 4;
    break;
  case bytes_form: {
    auto given = varint();
    if (!given || *given > rest_.size())
      return fail();
    found.is_text = true;
    size = static_cast<std::size_t>(*given);
    break;
  }
  default:
    return fail();
  }
  if (size > rest_.size())
    return fail();
  if (found.is_text)
    found.text = rest_.substr(0, size);
  // Nothing that is read here has a number of fixed size, so it stays 0.
  rest_.remove_prefix(size);
  return found;
}

} // namespace praetor::http::xds

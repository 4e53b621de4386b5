#pragma once

// Messages of protobuf, field by field: Envoy's API is large, and praetor needs
// a few dozen of its fields. The numbers stand beside each use and are those of
// envoyproxy/data-plane-api.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace praetor::http::xds {

/// A message that is being written. Fields keep the order of the calls, so
/// equal contents have equal bytes.
class message {
public:
  /// Empty text is the default and is left out, as 0 is among the numbers.
  message& text(int field, std::string_view value);
  message& number(int field, std::uint64_t value);
  message& flag(int field, bool value) { return number(field, value ? 1 : 0); }
  /// A number that is written even if it is 0: one of a choice or a list.
  message& choice(int field, std::uint64_t value);
  message& real(int field, double value);
  /// The fields of another message of this type, after those that are here.
  message& merge(const message& more);
  /// A message is written even if it is empty: being there may mean something.
  message& put(int field, const message& value);
  /// The same for bytes of a message, and for text in a list or a choice.
  message& put(int field, std::string_view bytes);
  /// A google.protobuf.Duration.
  message& milliseconds(int field, std::uint64_t value);
  /// A google.protobuf.UInt32Value or BoolValue.
  message& wrapped(int field, std::uint64_t value);
  /// A google.protobuf.Any.
  message& any(int field, std::string_view type, const message& value);
  /// An entry of a map from text to messages.
  message& entry(int field, std::string_view key, const message& value);

  const std::string& bytes() const { return bytes_; }

private:
  void varint(std::uint64_t value);

  std::string bytes_;
};

/// Reads the fields of a message in their order. Any bytes may be given.
class message_reader {
public:
  struct field {
    int number = 0;
    bool is_text = false;    // text, bytes or a message
    std::uint64_t value = 0; // if not
    std::string_view text;   // if so; points into the message
  };

  explicit message_reader(std::string_view bytes) : rest_(bytes) {}

  /// Nothing at the end, and where the bytes are no message.
  std::optional<field> next();
  bool failed() const { return failed_; }

private:
  std::optional<std::uint64_t> varint();
  std::optional<field> fail();

  std::string_view rest_;
  bool failed_ = false;
};

} // namespace praetor::http::xds

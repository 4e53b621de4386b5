#pragma once

// Bounds-checked encoding and decoding of bytes, for the wire and the disk.
// Fixed-width integers are little-endian; a string is its length as a varint,
// then its bytes. The reader survives any input: after a failure it stays
// failed and returns zeros, so a decoder needs to check only once, at its end.

#include "protocol/base/assert.hpp"

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace praetor {

inline constexpr std::size_t varint_bytes_max = 10;

/// Writes little-endian base 128, and returns the place after it.
inline char* put_varint(char* at, std::uint64_t x) {
  for (; x >= 0x80; x >>= 7)
    *at++ = static_cast<char>(x | 0x80);
  *at++ = static_cast<char>(x);
  return at;
}

/// Writes eight bytes, the lowest first.
inline void put_u64(char* at, std::uint64_t x) {
#pragma GCC unroll 8 // the compiler then makes one store of it
  for (std::size_t i = 0; i < sizeof x; ++i)
    at[i] = static_cast<char>(x >> (8 * i));
}

/// Small magnitudes of either sign become small numbers.
constexpr std::uint64_t zigzag(std::int64_t x) {
  return (static_cast<std::uint64_t>(x) << 1) ^
         static_cast<std::uint64_t>(x >> 63);
}

/// Releases unused capacity. In a build without exceptions, `shrink_to_fit` of
/// libstdc++ does nothing.
inline void release_capacity(std::string& bytes) {
  std::string(bytes).swap(bytes);
}

class byte_writer {
public:
  explicit byte_writer(std::string& out) : out_(out) {}

  void u8(std::uint8_t x) { out_.push_back(static_cast<char>(x)); }
  void u32(std::uint32_t x) { fixed(x, 4); }
  void u64(std::uint64_t x) { fixed(x, 8); }
  void boolean(bool x) { u8(x ? 1 : 0); }
  void varint(std::uint64_t x) {
    if (x < 0x80)
      return u8(static_cast<std::uint8_t>(x));
    char all[varint_bytes_max];
    out_.append(all, static_cast<std::size_t>(put_varint(all, x) - all));
  }
  void svarint(std::int64_t x) { varint(zigzag(x)); }
  /// Without their length.
  void raw(std::string_view x) { out_.append(x); }
  void bytes(std::string_view x) {
    PRAETOR_ASSERT(x.size() <= UINT32_MAX);
    varint(x.size());
    out_.append(x);
  }

private:
  void fixed(std::uint64_t x, std::size_t width) {
    char all[sizeof x];
    put_u64(all, x);
    out_.append(all, width);
  }

  std::string& out_;
};

/// Writes the same bytes for records of many small fields: it gathers them, and
/// appends many at once. The string is complete when the writer has ended.
class gathering_writer {
public:
  explicit gathering_writer(std::string& out) : out_(out) {}
  ~gathering_writer() { flush(); }
  gathering_writer(const gathering_writer&) = delete;
  gathering_writer& operator=(const gathering_writer&) = delete;

  [[gnu::always_inline]] void u8(std::uint8_t x) {
    *room_for(1) = static_cast<char>(x);
    ++size_;
  }
  void u64(std::uint64_t x) {
    put_u64(room_for(sizeof x), x);
    size_ += sizeof x;
  }
  void boolean(bool x) { u8(x ? 1 : 0); }
  void varint(std::uint64_t x);
  void svarint(std::int64_t x) { varint(zigzag(x)); }
  /// Without their length.
  void raw(std::string_view x);
  void bytes(std::string_view x);

private:
  [[gnu::always_inline]] char* room_for(std::size_t more) {
    if (size_ + more > gathered_.size()) [[unlikely]]
      flush();
    return gathered_.data() + size_;
  }
  void flush();

  std::string& out_;
  std::size_t size_ = 0;
  std::array<char, 256> gathered_;
};

class byte_reader {
public:
  explicit byte_reader(std::string_view in) : in_(in) {}

  bool failed() const { return failed_; }
  bool at_end() const { return in_.empty(); }
  std::size_t left() const { return in_.size(); }

  std::uint8_t u8() {
    if (in_.empty())
      return give_up();
    auto x = static_cast<std::uint8_t>(in_[0]);
    in_.remove_prefix(1);
    return x;
  }
  std::uint32_t u32() { return static_cast<std::uint32_t>(fixed<4>()); }
  std::uint64_t u64() { return fixed<8>(); }
  bool boolean() {
    auto x = u8();
    if (x > 1)
      return give_up() != 0;
    return x == 1;
  }
  std::uint64_t varint() {
    if (!in_.empty() && static_cast<std::uint8_t>(in_[0]) < 0x80)
      return u8();
    return long_varint();
  }
  std::int64_t svarint() {
    auto x = varint();
    return static_cast<std::int64_t>(x >> 1) ^
           -static_cast<std::int64_t>(x & 1);
  }
  std::string_view view() {
    auto size = varint();
    if (failed_ || size > in_.size()) {
      give_up();
      return {};
    }
    std::string_view x(in_.data(), size);
    in_.remove_prefix(size);
    return x;
  }
  std::string bytes() { return std::string(view()); }
  /// The number of items that follow, each of at least one byte. It is never
  /// more than the bytes left, so a forged count cannot make us reserve memory.
  std::size_t count() {
    auto n = varint();
    if (failed_ || n > in_.size())
      return give_up();
    return static_cast<std::size_t>(n);
  }

private:
  std::uint64_t long_varint();
  std::uint8_t give_up() {
    failed_ = true;
    in_ = {};
    return 0;
  }
  template <std::size_t width>
  std::uint64_t fixed() {
    if (in_.size() < width)
      return give_up();
    std::uint64_t x = 0;
#pragma GCC unroll 8 // the compiler then makes one load of it
    for (std::size_t i = 0; i < width; ++i)
      x |= static_cast<std::uint64_t>(static_cast<std::uint8_t>(in_[i]))
           << (8 * i);
    in_.remove_prefix(width);
    return x;
  }

  std::string_view in_;
  bool failed_ = false;
};

/// CRC-32C (Castagnoli; RFC 3720, appendix B.4) of the bytes.
std::uint32_t crc32c(std::string_view bytes, std::uint32_t seed = 0);
/// The same for processors that have no instruction for it.
std::uint32_t crc32c_by_tables(std::string_view bytes, std::uint32_t seed = 0);

} // namespace praetor

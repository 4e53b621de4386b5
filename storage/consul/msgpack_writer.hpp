#pragma once

// Writes MessagePack in its old form, which knows no difference between texts
// and bytes: Consul reads both.

#include "storage/consul/big_endian.hpp"

#include <bit>
#include <cstdint>
#include <string>
#include <string_view>

namespace praetor::storage {

class msgpack_writer {
public:
  explicit msgpack_writer(std::string& out) : out_(out) {}

  void null() { byte(0xc0); }
  void boolean(bool x) { byte(x ? 0xc3 : 0xc2); }
  void natural(std::uint64_t x) {
    if (x < 0x80)
      return byte(static_cast<unsigned>(x));
    byte(0xcf);
    put_big_endian(out_, x, 8);
  }
  void whole(std::int64_t x) {
    if (x >= 0)
      return natural(static_cast<std::uint64_t>(x));
    byte(0xd3);
    put_big_endian(out_, static_cast<std::uint64_t>(x), 8);
  }
  void real(double x) {
    byte(0xcb);
    put_big_endian(out_, std::bit_cast<std::uint64_t>(x), 8);
  }
  void text(std::string_view x) {
    head(x.size(), 0xa0, 32, 0xda);
    out_ += x;
  }
  /// So many values follow.
  void list(std::size_t size) { head(size, 0x90, 16, 0xdc); }
  /// So many pairs of a name and a value follow.
  void map(std::size_t size) { head(size, 0x80, 16, 0xde); }

private:
  void byte(unsigned x) { out_ += static_cast<char>(x); }
  // The size goes into the tag, or into two or four bytes behind another one.
  void head(std::size_t size, unsigned tag, std::size_t tag_max,
            unsigned long_tag) {
    PRAETOR_ASSERT(size <= UINT32_MAX);
    if (size < tag_max)
      return byte(tag | static_cast<unsigned>(size));
    bool is_short = size <= UINT16_MAX;
    byte(is_short ? long_tag : long_tag + 1);
    put_big_endian(out_, size, is_short ? 2 : 4);
  }

  std::string& out_;
};

} // namespace praetor::storage

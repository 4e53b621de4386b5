#include "protocol/base/bytes.hpp"

#include <algorithm>
#include <array>
#include <cstring>

namespace praetor {
namespace {

constexpr std::uint32_t polynomial = 0x82F63B78u; // reflected

using table = std::array<std::array<std::uint32_t, 256>, 8>;

// Slicing by 8 (Kounavis and Berry, 2005): eight tables, so that one step takes
// eight bytes.
constexpr table make_tables() {
  table t{};
  for (std::uint32_t i = 0; i < 256; ++i) {
    auto c = i;
    for (int bit = 0; bit < 8; ++bit)
      c = (c & 1) ? (c >> 1) ^ polynomial : c >> 1;
    t[0][i] = c;
  }
  for (std::uint32_t i = 0; i < 256; ++i)
    for (std::size_t k = 1; k < 8; ++k)
      t[k][i] = (t[k - 1][i] >> 8) ^ t[0][t[k - 1][i] & 0xFF];
  return t;
}

constexpr table tables = make_tables();

#ifdef __x86_64__
[[gnu::target("sse4.2")]] std::uint32_t
crc32c_by_processor(std::string_view bytes, std::uint32_t seed) {
  std::uint64_t wide = ~seed;
  for (; bytes.size() >= 8; bytes.remove_prefix(8)) {
    std::uint64_t word = 0;
    std::memcpy(&word, bytes.data(), sizeof word);
    wide = __builtin_ia32_crc32di(wide, word);
  }
  auto c = static_cast<std::uint32_t>(wide);
  for (char byte : bytes)
    c = __builtin_ia32_crc32qi(c, static_cast<unsigned char>(byte));
  return ~c;
}
#elif defined(__aarch64__)
std::uint32_t crc32c_by_processor(std::string_view bytes, std::uint32_t seed) {
  auto c = ~seed;
  for (; bytes.size() >= 8; bytes.remove_prefix(8)) {
    std::uint64_t word = 0;
    std::memcpy(&word, bytes.data(), sizeof word);
    asm("crc32cx %w0, %w0, %x1" : "+r"(c) : "r"(word));
  }
  for (char byte : bytes)
    asm("crc32cb %w0, %w0, %w1" : "+r"(c) : "r"(byte));
  return ~c;
}
#endif

} // namespace

void gathering_writer::flush() {
  out_.append(gathered_.data(), size_);
  size_ = 0;
}

void gathering_writer::varint(std::uint64_t x) {
  auto* end = put_varint(room_for(varint_bytes_max), x);
  size_ = static_cast<std::size_t>(end - gathered_.data());
}

void gathering_writer::raw(std::string_view x) {
  if (x.size() > gathered_.size()) {
    flush();
    out_.append(x);
  } else if (!x.empty()) {
    std::memcpy(room_for(x.size()), x.data(), x.size());
    size_ += x.size();
  }
}

[[gnu::flatten]] void gathering_writer::bytes(std::string_view x) {
  PRAETOR_ASSERT(x.size() <= UINT32_MAX);
  varint(x.size());
  raw(x);
}

std::uint64_t byte_reader::long_varint() {
  std::uint64_t x = 0;
  for (std::size_t i = 0; i < std::min(in_.size(), varint_bytes_max); ++i) {
    auto byte = static_cast<std::uint8_t>(in_[i]);
    if (i + 1 == varint_bytes_max && byte > 1)
      break;
    x |= static_cast<std::uint64_t>(byte & 0x7F) << (7 * i);
    if (byte < 0x80) {
      in_.remove_prefix(i + 1);
      return x;
    }
  }
  return give_up();
}

std::uint32_t crc32c(std::string_view bytes, std::uint32_t seed) {
#ifdef __x86_64__
  if (__builtin_cpu_supports("sse4.2"))
    return crc32c_by_processor(bytes, seed);
#elif defined(__aarch64__)
  return crc32c_by_processor(bytes, seed);
#endif
  return crc32c_by_tables(bytes, seed);
}

std::uint32_t crc32c_by_tables(std::string_view bytes, std::uint32_t seed) {
  auto c = ~seed;
  auto at = [&](std::size_t i) {
    return static_cast<std::uint32_t>(static_cast<unsigned char>(bytes[i]));
  };
  while (bytes.size() >= 8) {
    auto low = c ^ (at(0) | at(1) << 8 | at(2) << 16 | at(3) << 24);
    c = tables[7][low & 0xFF] ^ tables[6][(low >> 8) & 0xFF] ^
        tables[5][(low >> 16) & 0xFF] ^ tables[4][low >> 24] ^
        tables[3][at(4)] ^ tables[2][at(5)] ^ tables[1][at(6)] ^
        tables[0][at(7)];
    bytes.remove_prefix(8);
  }
  for (std::size_t i = 0; i < bytes.size(); ++i)
    c = (c >> 8) ^ tables[0][(c ^ at(i)) & 0xFF];
  return ~c;
}

} // namespace praetor

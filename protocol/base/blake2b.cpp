#include "protocol/base/blake2b.hpp"

#include "protocol/base/assert.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>

namespace praetor {
namespace {

using state_words = std::array<std::uint64_t, 8>;

constexpr std::size_t block_bytes = 128;
constexpr std::size_t digest_bytes = 32;
constexpr int rounds = 12;

// The initial state, the same as SHA-512's (RFC 7693, section 2.6).
constexpr state_words initial = {0x6a09e667f3bcc908, 0xbb67ae8584caa73b,
                                 0x3c6ef372fe94f82b, 0xa54ff53a5f1d36f1,
                                 0x510e527fade682d1, 0x9b05688c2b3e6c1f,
                                 0x1f83d9abfb41bd6b, 0x5be0cd19137e2179};

// The order in which each round mixes in the words of the block (section 2.7).
constexpr std::uint8_t schedule[10][16] = {
    {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15},
    {14, 10, 4, 8, 9, 15, 13, 6, 1, 12, 0, 2, 11, 7, 5, 3},
    {11, 8, 12, 0, 5, 2, 15, 13, 10, 14, 3, 6, 7, 1, 9, 4},
    {7, 9, 3, 1, 13, 12, 11, 14, 2, 6, 5, 10, 4, 0, 15, 8},
    {9, 0, 5, 7, 2, 4, 10, 15, 14, 1, 11, 12, 6, 8, 3, 13},
    {2, 12, 6, 10, 0, 11, 8, 3, 4, 13, 7, 5, 15, 14, 1, 9},
    {12, 5, 1, 15, 14, 13, 4, 10, 0, 7, 6, 3, 9, 2, 8, 11},
    {13, 11, 7, 14, 12, 1, 3, 9, 5, 0, 15, 4, 8, 6, 2, 10},
    {6, 15, 14, 9, 11, 3, 0, 8, 12, 2, 13, 7, 1, 4, 10, 5},
    {10, 2, 8, 4, 7, 6, 1, 5, 15, 11, 9, 14, 3, 12, 13, 0}};

// The words that each mixing step combines: the columns of the state, then its
// diagonals (section 3.2).
constexpr std::uint8_t places[8][4] = {
    {0, 4, 8, 12},  {1, 5, 9, 13},  {2, 6, 10, 14}, {3, 7, 11, 15},
    {0, 5, 10, 15}, {1, 6, 11, 12}, {2, 7, 8, 13},  {3, 4, 9, 14}};

void compress(state_words& state, std::string_view block, std::uint64_t seen,
              bool is_last) {
  PRAETOR_ASSERT(block.size() <= block_bytes);
  std::array<std::uint64_t, 16> message{};
  static_assert(std::endian::native == std::endian::little);
  block.copy(reinterpret_cast<char*>(message.data()), block_bytes);
  std::array<std::uint64_t, 16> v;
  std::copy(state.begin(), state.end(), v.begin());
  std::copy(initial.begin(), initial.end(), v.begin() + 8);
  v[12] ^= seen;
  v[14] ^= is_last ? ~std::uint64_t{0} : 0;
#pragma GCC unroll 12 // constant positions keep the state in registers
  for (int round = 0; round < rounds; ++round)
#pragma GCC unroll 8
    for (int step = 0; step < 8; ++step) {
      auto& [ia, ib, ic, id] = places[step];
      auto& order = schedule[round % 10];
      auto &a = v[ia], &b = v[ib], &c = v[ic], &d = v[id];
      a += b + message[order[2 * step]];
      d = std::rotr(d ^ a, 32);
      c += d;
      b = std::rotr(b ^ c, 24);
      a += b + message[order[2 * step + 1]];
      d = std::rotr(d ^ a, 16);
      c += d;
      b = std::rotr(b ^ c, 63);
    }
  for (std::size_t i = 0; i < state.size(); ++i)
    state[i] ^= v[i] ^ v[i + 8];
}

} // namespace

std::string blake2b_256(std::string_view text) {
  auto state = initial;
  state[0] ^= 0x01010000 ^ digest_bytes;
  std::uint64_t seen = 0;
  // `compress` must be told which block is the last. So the loop leaves a full
  // last block to the call below; only an empty text leaves nothing.
  while (text.size() > block_bytes) {
    seen += block_bytes;
    compress(state, text.substr(0, block_bytes), seen, false);
    text.remove_prefix(block_bytes);
  }
  compress(state, text, seen + text.size(), true);
  std::string digest;
  for (std::size_t i = 0; i < digest_bytes; ++i)
    digest.push_back(static_cast<char>(state[i / 8] >> (8 * (i % 8))));
  return digest;
}

} // namespace praetor

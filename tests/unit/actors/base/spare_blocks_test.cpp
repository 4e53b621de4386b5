#include "actors/base/spare_blocks.hpp"

#include <doctest/doctest.h>

#include <vector>

namespace praetor::actors {
namespace spare_blocks_test {

TEST_CASE("a block that was given back serves every size that it may be "
          "taken for") {
  spare_blocks spare;
  spare.begin_keeping();
  // The address sanitizer sees one that is too short.
  for (std::size_t size = 0; size <= 2 * spare_blocks::block_bytes_max;
       ++size) {
    auto* block = spare.take_kept(size);
    if (!block)
      block = spare.make(size);
    std::memset(block, 1, size);
    spare.give_back(block, size);
  }
  auto* first = spare.make(25);
  spare.give_back(first, 25);
  CHECK(spare.take_kept(40) == first);
  spare.give_back(first, 40);
  spare.end_keeping();
}

TEST_CASE("a block of another allocator serves no size above its own") {
  spare_blocks spare;
  spare.begin_keeping();
  spare.give_back_usable(nullptr, 0);
  auto* block = std::malloc(48);
  spare.give_back_usable(block, 48);
  CHECK(spare.take_kept(41) == nullptr);
  CHECK(spare.take_kept(40) == block);
  spare.give_back_usable(block, 40);
  CHECK(spare.take_kept(40) == block);
  std::free(block);
  spare.end_keeping();
}

TEST_CASE("no more blocks are kept than the bound allows") {
  constexpr std::size_t size = spare_blocks::block_bytes_max;
  constexpr auto kept = spare_blocks::kept_bytes_max / size;
  spare_blocks one, other;
  other.begin_keeping();
  std::vector<void*> blocks;
  for (std::size_t i = 0; i < 3 * kept; ++i)
    blocks.push_back(one.make(size));
  for (auto* block : blocks)
    other.give_back(block, size);
  // The last one that was kept comes first.
  for (auto i = kept; i-- > 0;)
    CHECK(other.take_kept(size) == blocks[i]);
  CHECK_FALSE(other.take_kept(size));
  for (std::size_t i = 0; i < kept; ++i)
    one.give_back(blocks[i], size);
  other.end_keeping();
}

} // namespace spare_blocks_test
} // namespace praetor::actors

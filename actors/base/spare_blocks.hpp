#pragma once

// Small blocks of memory that a thread has freed, for its next allocations. A
// batch of writes frees hundreds of each size at once, and glibc keeps seven:
// the others go through its locked bins. Every block is one of `malloc`, so any
// thread may free it, and memory returns to the system as without this.

#include <array>
#include <cstddef>
#include <cstdlib>
#include <cstring>

namespace praetor::actors {

class spare_blocks {
public:
  /// Larger blocks are rare enough for `malloc`.
  static constexpr std::size_t block_bytes_max = 1016;
  /// Kept of each size: for the requests of some hundred clients at once.
  static constexpr std::size_t kept_bytes_max = 128 * 1024;

  /// Until then nothing is kept: a thread that ends would lose it.
  void begin_keeping(std::size_t bytes_max = kept_bytes_max) {
    free_all();
    for (std::size_t step = 0; step < lists_.size(); ++step)
      lists_[step].room = bytes_max / size_of(step);
  }
  void end_keeping() { begin_keeping(0); }
  void free_all() {
    for (auto& one : lists_)
      while (one.first)
        std::free(pop(one));
  }

  /// Null unless a block of that size is at hand.
  void* take_kept(std::size_t size) {
    if (size > block_bytes_max || !lists_[step_of(size)].first)
      return nullptr;
    return pop(lists_[step_of(size)]);
  }
  /// Null if there is no memory.
  static void* make(std::size_t size) {
    return std::malloc(size > block_bytes_max ? size : size_of(step_of(size)));
  }

  /// A block that any thread has taken or made, with the size that it asked
  /// for.
  void give_back(void* block, std::size_t size) {
    if (size > block_bytes_max || !block || lists_[step_of(size)].room == 0)
      return std::free(block);
    auto& to = lists_[step_of(size)];
    --to.room;
    std::memcpy(block, &to.first, sizeof to.first);
    to.first = block;
  }
  /// Like `give_back`, with the size that the allocator reports. It is rounded
  /// down, because a preloaded allocator has other steps than glibc.
  void give_back_usable(void* block, std::size_t usable_size) {
    if (usable_size < size_of(0))
      return std::free(block);
    give_back(block, size_of((usable_size - size_of(0)) / 16));
  }

private:
  struct list {
    void* first = nullptr; // each block begins with the address of the next
    std::size_t room = 0;  // for so many more
  };

  // glibc's blocks hold 8 + 16 n bytes, so rounding wastes none.
  static constexpr std::size_t step_of(std::size_t size) {
    return (size + 7) / 16;
  }
  static constexpr std::size_t size_of(std::size_t step) {
    return step * 16 + 8;
  }
  static void* pop(list& from) {
    auto* block = from.first;
    std::memcpy(&from.first, block, sizeof from.first);
    __builtin_prefetch(from.first); // far down a list, blocks have cooled
    ++from.room;
    return block;
  }

  std::array<list, (block_bytes_max + 7) / 16 + 1> lists_{};
};

/// The program's `new` and `delete` use these (actors/allocation.cpp).
inline constinit thread_local spare_blocks own_spare_blocks;

} // namespace praetor::actors

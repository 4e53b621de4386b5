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
    room_ = bytes_max;
  }
  void end_keeping() {
    room_ = 0;
    free_all();
  }
  void free_all() {
    for (auto& one : lists_) {
      while (one.first)
        std::free(pop(one));
      one.bytes = 0;
    }
  }

  /// Null if there is no memory.
  void* take(std::size_t size) {
    if (size > block_bytes_max)
      return std::malloc(size);
    auto& from = lists_[step_of(size)];
    if (!from.first)
      return std::malloc(rounded(size));
    from.bytes -= rounded(size);
    return pop(from);
  }

  /// A block of `take` of any thread, with the size that was asked for.
  void give_back(void* block, std::size_t size) {
    if (size > block_bytes_max || !block)
      return std::free(block);
    auto& to = lists_[step_of(size)];
    if (to.bytes + rounded(size) > room_)
      return std::free(block);
    to.bytes += rounded(size);
    std::memcpy(block, &to.first, sizeof to.first);
    to.first = block;
  }

private:
  struct list {
    void* first = nullptr; // each block begins with the address of the next
    std::size_t bytes = 0;
  };

  // glibc's blocks hold 8 + 16 n bytes, so rounding wastes none.
  static constexpr std::size_t step_of(std::size_t size) {
    return (size + 7) / 16;
  }
  static constexpr std::size_t rounded(std::size_t size) {
    return step_of(size) * 16 + 8;
  }
  static void* pop(list& from) {
    auto* block = from.first;
    std::memcpy(&from.first, block, sizeof from.first);
    return block;
  }

  std::array<list, (block_bytes_max + 7) / 16 + 1> lists_{};
  std::size_t room_ = 0;
};

/// The program's `new` and `delete` use these (actors/allocation.cpp).
inline constinit thread_local spare_blocks own_spare_blocks;

} // namespace praetor::actors

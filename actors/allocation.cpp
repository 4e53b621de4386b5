// The program's `new` and `delete`. Sanitizers bring their own.

#include "actors/base/spare_blocks.hpp"

#include <malloc.h>
#include <new>

using praetor::actors::own_spare_blocks;
using praetor::actors::spare_blocks;

namespace {

[[gnu::noinline]] void* make_block(std::size_t size) {
  auto* block = spare_blocks::make(size);
  if (!block)
    throw std::bad_alloc();
  return block;
}

} // namespace

void* operator new(std::size_t size) {
  auto* block = own_spare_blocks.take_kept(size);
  return block ? block : make_block(size);
}

// A preloaded allocator would supply this form without rounding the size up,
// and `delete` would then reuse the block for a larger object.
void* operator new(std::size_t size, const std::nothrow_t&) noexcept {
  auto* block = own_spare_blocks.take_kept(size);
  return block ? block : spare_blocks::make(size);
}

void operator delete(void* block, std::size_t size) noexcept {
  own_spare_blocks.give_back(block, size);
}

// Boost.JSON and CAF delete without a size. Passing their blocks to `free`
// would drain the lists from which `new` has taken them.
void operator delete(void* block) noexcept {
  own_spare_blocks.give_back_usable(block, ::malloc_usable_size(block));
}

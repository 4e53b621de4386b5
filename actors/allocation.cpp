// The program's `new` and `delete`. Sanitizers bring their own.

#include "actors/base/spare_blocks.hpp"

#include <new>

using praetor::actors::own_spare_blocks;

void* operator new(std::size_t size) {
  auto* block = own_spare_blocks.take(size);
  if (!block) [[unlikely]]
    throw std::bad_alloc();
  return block;
}

void operator delete(void* block, std::size_t size) noexcept {
  own_spare_blocks.give_back(block, size);
}

void operator delete(void* block) noexcept {
  std::free(block);
}

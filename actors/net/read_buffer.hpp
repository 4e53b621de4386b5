#pragma once

// The buffer that libuv reads into. Its content is handed over at once, so all
// sockets of a thread share one; a thread that reads nothing has none.

#include <cstddef>
#include <memory>
#include <uv.h>

namespace praetor::actors::io {

/// Size of one read from a stream. Larger reads take fewer calls and more
/// cache.
inline constexpr std::size_t read_buffer_bytes = 64u << 10;
/// The largest size that a socket asks for.
inline constexpr std::size_t read_buffer_bytes_max = 128u << 10;

inline char* read_buffer() {
  // Not initialised: pages that no read reaches are never touched.
  static thread_local std::unique_ptr<char[]> shared;
  if (!shared)
    shared.reset(new char[read_buffer_bytes_max]);
  return shared.get();
}

/// A uv_alloc_cb.
template <std::size_t Size = read_buffer_bytes>
void give_read_buffer(uv_handle_t*, std::size_t, uv_buf_t* out) {
  static_assert(Size <= read_buffer_bytes_max);
  *out = uv_buf_init(read_buffer(), Size);
}

} // namespace praetor::actors::io

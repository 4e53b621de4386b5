#pragma once

// Event loops are created while the agent starts, which fails if the system
// denies them descriptors or memory.

#include <unistd.h>
#include <uv.h>

#include <cstdio>

namespace praetor::actors::io {

/// Exits with status 1 and a message if `code` is an error of libuv.
inline void require_for_loop(int code) {
  if (code == 0)
    return;
  std::fprintf(stderr,
               "==> Error starting agent: failed to create an event loop: %s\n",
               uv_strerror(code));
  ::_exit(1); // other threads may run already
}

} // namespace praetor::actors::io

#pragma once

// Resolves a host name with getaddrinfo, which blocks and cannot be cancelled.
// Each name gets a thread, and concurrent lookups of a name share it, so a name
// that hangs delays no other.

#include "actors/net/dns_resolver.hpp"

namespace praetor::io {

/// Beyond this many pending names, further names wait for a thread.
inline constexpr std::size_t system_lookup_threads_max = 256;

/// Calls `done` on the loop, unless it is destroyed first. `done` may destroy
/// it. It must not outlive the loop. The addresses have port 0.
class system_lookup {
public:
  system_lookup(uv_loop_t* loop, std::string host, lookup_callback done);
  system_lookup(const system_lookup&) = delete;
  system_lookup& operator=(const system_lookup&) = delete;
  ~system_lookup();

private:
  struct pool;

  static pool& shared_pool();
  static void* serve_queue(void* unused);
  static void on_resolved(uv_async_t* wakeup);
  /// Requires the mutex of the pool.
  void deliver(const lookup_result& resolved);

  std::string host_;
  lookup_callback done_;
  uv_async_t* wakeup_;   // freed when libuv has closed it
  lookup_result result_; // guarded by the mutex of the pool
};

} // namespace praetor::io

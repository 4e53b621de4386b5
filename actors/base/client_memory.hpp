#pragma once

// The process's ledger of the memory that clients occupy
// (docs/reference/limits.md).

#include "protocol/base/fair/memory_ledger.hpp"

#include <string>

namespace praetor::actors {

/// It has no limits until an agent sets them.
memory_ledger& client_memory();

/// The highest limit of `memory_use::response`.
inline constexpr std::size_t pending_response_bytes_max = 256U << 20;

struct client_memory_settings {
  std::size_t total_bytes = 0; // 0: a share of `usable_bytes`
  std::size_t client_bytes = 0;
  std::size_t usable_bytes = 0;
  std::size_t descriptors = 0;
  bool limits_connections = false;
};

memory_limits client_memory_limits(const client_memory_settings& settings);

/// How many requests a queue of a server may hold. When another server fails,
/// all its blocking queries arrive at once, so this grows with the memory.
std::size_t queued_requests_limit(std::size_t minimum);

/// The error for a request or a stream whose charge was evicted.
inline constexpr const char* client_memory_text =
    "this client holds too much of the agent's memory "
    "(limits.memory_per_client_mb, limits.client_memory_mb); retry later";

using shared_body = std::shared_ptr<const std::string>;

/// Returns the same body, which holds the charge until its last copy ends or
/// until `release_body_charge`.
shared_body with_body_charge(shared_body body, memory_charge charge);

/// For a holder that charges the body itself from now on. Any thread.
void release_body_charge(const shared_body& body);

} // namespace praetor::actors

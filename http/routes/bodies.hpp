#pragma once

// How long a request's body may be, and whose long bodies are read at all. Both
// follow from the head, before the first byte of the body is kept.

#include "http/node_context.hpp"
#include "http/route_policy.hpp"
#include "protocol/model/acl/authorizer.hpp"
#include "protocol/model/command.hpp"

namespace praetor::http {

/// Bodies up to here are read whoever sends them: enough for a transaction that
/// reads 64 keys, so that clients without rights get the route's own answer.
inline constexpr std::uint64_t open_body_bytes_max = 16 * 1024;

/// The limits that operators set.
struct body_settings {
  std::uint64_t kv_value = 512 * 1024;    // limits.kv_max_value_size
  std::uint64_t transaction = 512 * 1024; // limits.txn_max_req_len
};

/// The highest settings that fit into a Raft log entry.
inline constexpr body_settings body_settings_max = [] {
  constexpr std::uint64_t others = std::uint64_t{64} << 10; // key and session
  constexpr std::uint64_t value = model::command_bytes_max - others;
  return body_settings{value, value / 3 * 4}; // base64 adds a third
}();

std::uint64_t body_bytes_max(body_class body, const body_settings& set);

/// The setting that moves the limit of such a body, or nothing.
std::string_view body_setting(body_class body);

/// Whether a long body of this request is read. `who` are the rights of its
/// token. A path that names what is written needs the right to write that; for
/// all others it is enough to be allowed to write something.
status may_send_body(const request& head, const result<model::rights>& who,
                     const node_context& node);

} // namespace praetor::http

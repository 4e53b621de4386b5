#pragma once

// The query parameters that all routes share, parsed once and refused in
// Consul's words.

#include "http/action.hpp"

#include <optional>
#include <variant>

namespace praetor::http {

/// The header with the datacenter that has forwarded a request to another one.
inline constexpr const char* datacenter_header = "X-Praetor-From-Datacenter";

struct parsed_options {
  read_options read;
  bool pretty = false;
  std::string datacenter; // as given; empty: our own
};

/// The options, or the answer that refuses them.
std::variant<parsed_options, rendered_ptr>
parse_options(const request& from, const node_context& node);

/// Only how long to wait for another index, where nothing else is looked at.
std::variant<read_options, rendered_ptr>
parse_waiting(const request& from, const node_context& node);

/// The answer that refuses contradictory wishes for consistency, or null.
rendered_ptr refused_consistency(const request& from);

/// Set when the request names another datacenter than ours.
std::optional<forward_action> other_datacenter(const std::string& named,
                                               const node_context& node);
/// The same for a request that names it by `?dc=`.
std::optional<forward_action> other_datacenter(const request& from,
                                               const node_context& node);

/// Checks the number of parameters, and how often each is repeated.
status check_query_limits(const request& from);

/// Fills what catalogue and health queries share: tag, node-meta, filter.
void read_selectors(const request& from, model::read_query& query);

/// `strconv.ParseUint: parsing "x": invalid syntax` where it is none.
result<std::uint64_t> parse_uint(std::string_view text);

/// Go's strconv.ParseBool.
std::optional<bool> parse_bool(std::string_view text);

/// Whose request it is: `?token=`, else the header X-Consul-Token, else that
/// of HTTP (RFC 6750); empty: nobody's.
std::string token_of(const request& from);

/// The key of the answer: path and parameters without those that only say how
/// long to wait.
std::string cache_key(const request& from, bool pretty);

/// Whether the setting `discovery_max_stale` chooses the consistency mode.
bool uses_discovery_max_stale(const request& from, const node_context& node);

} // namespace praetor::http

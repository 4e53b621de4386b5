#pragma once

// Which requests the store keeps, under which key, and what they accept.

#include "actors/messages/remote.hpp"
#include "http/read_action.hpp"
#include "protocol/lookups/notices.hpp"

namespace praetor::actors {

/// The first byte of a key.
enum class copy_kind : char {
  service = 'r', // all records of a service; followed by its folded name
  http = 'h',
  dns = 'd', // a response that no service's records can replace
};

/// What a key is about.
struct subject {
  notices::topic topic = notices::topic::none; // none: its copy is polled
  bool is_exact = false; // a notice announces each change of the response
  bool is_service = false;
  bool is_list = false; // of records, so a server can send a patch
  bool has_key_values = false;
  bool is_key_prefix = false;
  bool resolves_token = false;
  bool can_refetch = false; // reading it again has no side effect
};

struct store_request {
  /// The same for all consistency modes and orders of the parameters.
  std::string key;
  std::string token;
  subject about = {};
  std::string service = {}; // folded; set if `about.is_service`
  client_id client{};
  /// The oldest copy that it accepts: any with `?stale`, unless `max_stale`
  /// limits that. Negative: none, as in the default and the consistent mode.
  span max_age = span::min();
  /// A health or catalog read that names no consistency mode. In an outage it
  /// fails, unless `outage.serve_default_reads` makes it a stale one.
  bool is_default_read = false;
  /// The agent and its proxies take any copy in an outage, without waiting.
  bool is_internal = false;
  modify_index index = 0; // of a blocking query
  span wait{};            // 0: the default

  copy_kind kind() const { return copy_kind{key.front()}; }
};

/// Nothing if the response is not to be kept. `read` is what the router has
/// made of the request, if that reads this datacenter's state.
std::optional<store_request> store_request_of(const remote_request& request,
                                              const http::read_action* read,
                                              std::string_view datacenter);
/// The same for a request that has yet to be routed.
std::optional<store_request> store_request_of(const remote_request& request,
                                              std::string_view datacenter);
std::optional<store_request> store_request_of(std::string_view dns_query,
                                              const dns::settings& rules);
store_request service_request(const std::string& name);
std::string service_key(std::string_view name);
/// The key of /v1/health/service/NAME without parameters.
std::string health_key(const std::string& name);

/// Nothing unless the request reads the state of this datacenter.
std::optional<http::read_action> read_action_of(const remote_request& request,
                                                std::string_view datacenter);

/// These rebuild a request from its key. The target ends with '?' or '&'.
remote_request http_request_for(std::string_view key);
std::optional<store_request> store_request_for(const std::string& key,
                                               const dns::settings& rules);

} // namespace praetor::actors

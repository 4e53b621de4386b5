#pragma once

// Requests between nodes, Raft's messages apart: an HTTP request, a DNS packet,
// a prepared query, or the catalogue's records of a node. Client agents have no
// state and forward their clients' requests to servers; servers forward
// requests for other datacenters.

#include "actors/messages/envelope.hpp"
#include "dns/answer.hpp"
#include "http/api_response.hpp"
#include "http/read_options.hpp"
#include "http/rendered.hpp"
#include "http/route_policy.hpp"
#include "protocol/base/fair/client_id.hpp"
#include "protocol/base/result.hpp"
#include "protocol/base/time.hpp"

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace praetor::http {

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, header& x) {
  auto& [name, value] = x;
  return f(name, value);
}

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, read_source& x) {
  auto& [index, leader_known, last_contact_ms, level, tells_consistency, cache,
         local_age, local_is_cache_only] = x;
  return f(index, leader_known, last_contact_ms, level, tells_consistency,
           cache);
}

} // namespace praetor::http

namespace praetor::dns {

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, soa_timers& x) {
  auto& [refresh, retry, expire, min_ttl] = x;
  return f(refresh, retry, expire, min_ttl);
}

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, settings& x) {
  auto& [domain, alt_domain, datacenter, node_name, node_ttl, service_ttl,
         only_passing, udp_answer_limit, a_record_limit, enable_truncate,
         disable_compression, node_meta_txt, translate_wan_addrs, has_recursors,
         soa, local_multiple_tags, local_weighted_order, local_location] = x;
  return f(domain, alt_domain, datacenter, node_name, node_ttl, service_ttl,
           only_passing, udp_answer_limit, a_record_limit, enable_truncate,
           disable_compression, node_meta_txt, translate_wan_addrs,
           has_recursors, soa);
}

} // namespace praetor::dns

namespace praetor::actors {

/// Requests of other nodes that any server executes at once, besides blocking
/// queries. With more memory, `queued_requests_limit` allows more.
inline constexpr std::size_t remote_requests_max = 65'536;

/// The header with the address of the client whose request a node forwards.
inline constexpr const char* client_header = "X-Forwarded-For";

/// Whether a client agent's store keeps the response to a request.
enum class copy_use : std::uint8_t {
  if_lookup, // the route and the consistency mode decide
  kept,      // whatever the route, but only for other requests
  accepted,  // and this request takes the copy in an outage
};

/// Receives new results of a blocking query that stays open. Any thread may
/// call it.
using update_listener =
    std::shared_ptr<const std::function<void(http::api_response)>>;

/// An HTTP client's request, for a server to execute.
struct remote_request {
  /// Identifies the request in `at::unwatch`; the sender draws it at random.
  std::uint64_t ticket = 0;
  std::string node; // the node that the client asked
  std::string method;
  std::string target;
  std::vector<http::header> headers; // only those that affect the response
  std::string body;
  /// The response shows addresses tagged "wan", because the client is in
  /// another datacenter.
  bool shows_wan_addresses = false;
  /// When the transport decoded it, if that is known. It is not transmitted.
  instant received_at = {};
  /// Saves a lookup if the sender has routed `target`. It is not transmitted.
  const http::route_policy* policy = nullptr;
  // Nor are the remaining fields.
  copy_use copy = copy_use::if_lookup;
  update_listener on_update = {};
  request_plan plan = {};
};

inline const http::route_policy& policy_of(const remote_request& request) {
  if (request.policy)
    return *request.policy;
  const std::string_view target = request.target;
  return *http::find_route(target.substr(0, target.find('?'))).policy;
}

inline std::string_view forwarded_header(const remote_request& request,
                                         std::string_view name) {
  auto found = std::ranges::find(request.headers, name, &http::header::name);
  return found == request.headers.end() ? std::string_view() : found->value;
}

/// The token is not verified.
inline client_id claimed_client(const remote_request& request) {
  return client_of(forwarded_header(request, "X-Consul-Token"),
                   forwarded_header(request, client_header));
}

inline bool is_read(const remote_request& request) {
  return policy_of(request).is_read(request.method);
}

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, remote_request& x) {
  auto& [ticket, node, method, target, headers, body, shows_wan_addresses,
         local_received_at, local_policy, local_copy, local_on_update,
         local_plan] = x;
  return f(ticket, node, method, target, headers, body, shows_wan_addresses);
}

/// The response, without headers that depend on the client's connection.
struct remote_reply {
  /// Not `errc::ok`: no server could be asked, for this reason.
  error failure{errc::ok, {}};
  int status = 0;
  std::string content_type;
  std::vector<http::header> headers;
  std::string body;
  bool is_read = false; // then `source` is set
  http::read_source source;
  /// See `rendered::records`. It is not transmitted.
  std::shared_ptr<const model::record_set> records = {};
  /// Replaces `body` if `io::queues_body` says so, and is charged to `client`
  /// until it is sent. The receiver finds it in `body`.
  std::shared_ptr<const std::string> queued_body = nullptr;
  client_id client{};

  reply_facts facts = {}; // transmitted only after `seal`
};

/// The value of a header that one of our nodes has set, or "".
inline std::string header_of(const remote_reply& from, std::string_view name) {
  for (auto& one : from.headers)
    if (one.name == name)
      return one.value;
  return {};
}

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, remote_reply& x) {
  auto& [failure, status, content_type, headers, body, is_read, source,
         local_records, local_queued_body, local_client, local_facts] = x;
  return f(failure, status, content_type, headers, body, is_read, source);
}

/// A DNS packet, and the settings for its response.
struct remote_question {
  std::string packet;
  dns::transport via = dns::transport::udp;
  dns::settings rules;
  std::string token; // the ACL token
  // These two are transmitted only after `seal`.
  std::optional<client_id> client = {}; // so that clients can take turns
  std::string service = {};
  request_plan plan = {};
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, remote_question& x) {
  auto& [packet, via, rules, token, local_client, local_service, local_plan] =
      x;
  return f(packet, via, rules, token);
}

/// The response; empty: send none.
struct remote_packet {
  std::string bytes;
  reply_facts facts = {}; // transmitted only after `seal`
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, remote_packet& x) {
  auto& [bytes, local_facts] = x;
  return f(bytes);
}

/// A prepared query that found nothing in its own datacenter, to be executed in
/// another one.
struct remote_query {
  std::string definition; // encoded as the command that would set it
  bool connect = false;
  std::int32_t limit = 0;
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, remote_query& x) {
  auto& [definition, connect, limit] = x;
  return f(definition, connect, limit);
}

/// Service instances, each encoded as the command that registers it with its
/// node and checks.
struct remote_entries {
  error failure{errc::ok, {}};
  std::vector<std::string> entries;
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, remote_entries& x) {
  auto& [failure, entries] = x;
  return f(failure, entries);
}

/// The catalogue's records of one node, as the commands that create them.
struct node_slice {
  error failure{errc::ok, {}};
  std::vector<std::string> commands;
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, node_slice& x) {
  auto& [failure, commands] = x;
  return f(failure, commands);
}

} // namespace praetor::actors

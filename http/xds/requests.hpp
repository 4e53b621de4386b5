#pragma once

// What xDS clients send and get (envoy.service.discovery.v3), in both dialects:
// in "state of the world" a request names all that the client wants, in "delta"
// only what it wants more or no longer.

#include "protocol/base/protobuf.hpp"
#include "protocol/base/result.hpp"

#include <array>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace praetor::http::xds {

enum class dialect { world, delta };

/// The kinds of resources, in the order in which a proxy can use them: what
/// others refer to comes first.
enum class kind { cluster, endpoints, secret, listener, route };
inline constexpr std::size_t kinds = 5;
inline constexpr std::array<kind, kinds> all_kinds = {
    kind::cluster, kind::endpoints, kind::secret, kind::listener, kind::route};

/// "type.googleapis.com/envoy.config.cluster.v3.Cluster".
std::string_view type_of(kind what);

/// Resources that one client may name.
inline constexpr std::size_t names_max = 10'000;

struct request {
  std::string node;    // the id of the proxy; in the first request
  std::string cluster; // what it calls its own kind
  std::string type;    // of the resources
  std::string nonce;   // of the response that it answers, if any
  std::optional<std::string> refusal; // why the client did not take that one
  std::set<std::string> names;        // all it wants, or what it wants more
  std::set<std::string> dropped;      // delta: what it wants no longer
  std::map<std::string, std::string> known; // delta: versions it has already
  std::string envoy_version;  // such as "1.40.0"; in the first request
  std::string node_name = {}; // from node.metadata; in the first request
};

/// `errc::corrupt` for bytes that are none, `errc::too_large` beyond the limit.
result<request> read_request(dialect spoken, std::string_view bytes);

/// One resource: the message, and a version that changes with it.
struct resource {
  std::string version;
  std::shared_ptr<const std::string> bytes;
};

using resources = std::map<std::string, resource>; // by name
using resource_set = std::array<resources, kinds>;

/// What an entry of a map or a set takes besides its text.
inline constexpr std::size_t map_entry_bytes = 128;
/// The memory of a set without its messages, which copies of the set share.
std::size_t index_bytes(const resource_set& all);
std::size_t message_bytes(const resource_set& all);

/// A hash in hexadecimal digits.
std::string short_digest(std::string_view bytes);

/// Makes a resource of the message; equal bytes have equal versions, also after
/// a restart. `guard` has the bytes of a listener or a route that decide who
/// may pass. Their digest is part of the version, so it is known of a resource
/// that a proxy reports to have.
resource make_resource(const protobuf::message& what,
                       std::string_view guard = {});
/// That digest; empty for a resource without a guard.
std::string_view guard_of(std::string_view version);
/// Replaces a resource's message. `more_guard` adds to its guard.
resource revise_resource(const resource& old, const protobuf::message& content,
                         std::string_view more_guard = {});

struct response {
  kind what{};
  std::string nonce;
  std::map<std::string, const resource*> changed;
  std::set<std::string> removed; // delta: those that are gone, or never were
};

std::string write_response(dialect spoken, const response& given);

} // namespace praetor::http::xds

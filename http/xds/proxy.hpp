#pragma once

// What proxies need of the API's answers: certificates, intentions, discovery
// chains and instances.

#include "protocol/base/ascii.hpp"
#include "protocol/base/result.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace praetor::http::xds {

/// Whom the mesh trusts.
struct authority {
  std::string trust_domain;
  std::string certificates; // PEM
};

/// The CA of a cluster peer.
struct peer_authority {
  std::string name; // of the peering
  std::string trust_domain;
  std::string certificates; // PEM
};

/// Names the client to the service.
inline constexpr const char* client_certificate_header =
    "x-forwarded-client-cert";

/// What the proxy proves its service's name with.
struct identity {
  std::string certificate; // PEM, with those that vouch for it
  std::string key;
  std::string uri;
};

/// How a text has to look; `any` is for whatever is there.
struct text_pattern {
  enum class form { any, exact, prefix, suffix, contains, regex };
  form how = form::any;
  std::string text;
  bool ignores_case = false;
};

/// A header or a parameter of a query.
struct field_pattern {
  std::string name;
  text_pattern value;
  bool is_inverted = false;
};

/// Everything that is said of a request has to hold.
struct request_pattern {
  text_pattern path;
  std::vector<field_pattern> headers;
  std::vector<field_pattern> parameters;
  std::vector<std::string> methods; // one of these
};

/// A valid JWT of the provider that has these claims, each a path and a value.
struct accepted_jwt {
  std::string provider;
  std::vector<std::pair<std::vector<std::string>, std::string>> claims;
};

struct request_rule {
  request_pattern what;
  bool is_allowed = false;
  std::vector<accepted_jwt> tokens = {}; // if any, a request needs one of them
};

/// An intention for the proxy's service; in a list, the first that matches a
/// client decides.
struct permission {
  std::string source; // "*": everybody
  bool is_allowed = false;
  /// If there are some, the first that matches a request decides, and where
  /// none does, the default for the mesh.
  std::vector<request_rule> rules;
  std::vector<accepted_jwt> tokens = {}; // if any, a request needs one of them
  bool requires_jwt = false;             // it or one of its rules has `tokens`
  std::string peer = {};                 // of the source

  bool depends_on_request() const { return requires_jwt || !rules.empty(); }
};

/// The intentions of a service whose safeguards cannot be enforced.
inline const std::vector<permission> deny_everybody = {{"*", false, {}}};

struct instance {
  std::string address;
  int port = 0;
  std::uint64_t weight = 1;
  bool is_healthy = true;
  /// Its checks have not run since its agent started. It was most likely up
  /// before, so it serves where no healthy one is left.
  bool is_unproven = false;
  bool is_gateway = false;         // it tells services apart by the name in TLS
  bool is_dialed_directly = false; // according to its registration
  std::string virtual_address = {}; // its tagged address "virtual"
  bool supports_peers = false;      // its agent enforces intentions for peers
  friend auto operator<=>(const instance&, const instance&) = default;
};

/// A set of instances to which connections go.
struct destination {
  std::string name; // of the cluster
  std::string sni;
  std::string service;
  std::string datacenter;
  std::string filter; // that instances must match
  bool only_passing = false;
  std::string gateway_mode = {}; // of the way to another datacenter
  std::string subset = {};
  std::string peer = {};
};

/// A destination, and those that are used if all before them are down.
struct resolver {
  std::uint64_t connect_timeout_ms = 0;
  std::string target; // the id of a destination
  std::vector<std::string> failover;
};

struct share {
  std::uint64_t hundredths = 0; // of a percent
  std::string next;             // the name of a node
};

/// Requests that match go on to another node.
struct route {
  request_pattern match;
  std::string next;
  std::string prefix_rewrite;
  std::uint64_t timeout_ms = 0; // 0: Envoy's default
  std::uint64_t retries = 0;
  bool retries_connecting = false;
  std::vector<std::uint64_t> retried_codes;
  bool is_valid = true; // earlier releases stored routes that Envoy rejects
};

using chain_node =
    std::variant<resolver, std::vector<share>, std::vector<route>>;

/// Where connections and requests to an upstream go.
struct chain {
  std::string service;
  std::string datacenter; // empty for a prepared query
  std::string protocol;   // "tcp", "http", "http2" or "grpc"
  std::string start;      // the name of a node
  std::map<std::string, chain_node> nodes;
  std::map<std::string, destination> destinations; // by id
};

inline bool is_http2(std::string_view protocol) {
  return equals_ignoring_case(protocol, "http2") ||
         equals_ignoring_case(protocol, "grpc");
}
/// Whether proxies look at single requests of that protocol.
inline bool has_requests(std::string_view protocol) {
  return equals_ignoring_case(protocol, "http") || is_http2(protocol);
}

// Each reads what the agent's HTTP API answers.

result<authority> read_authority(std::string_view body);
result<identity> read_identity(std::string_view body);
result<std::vector<permission>> read_permissions(std::string_view body,
                                                 bool with_peers = false);
result<chain> read_chain(std::string_view body);
/// The result of a prepared query: a chain to its one destination.
result<chain> read_query(const std::string& name, std::string_view body);
/// The instances in a list, in the result of a query, or of mesh gateways.
/// `from_afar`: by the addresses for other datacenters, if there are such.
result<std::vector<instance>> read_instances(std::string_view body,
                                             bool only_passing, bool from_afar);

} // namespace praetor::http::xds

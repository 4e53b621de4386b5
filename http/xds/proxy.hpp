#pragma once

// The forms in which proxies use certificates, intentions, discovery chains and
// instances. Each is derived from the model once per response.

#include "protocol/base/ascii.hpp"
#include "protocol/model/mesh/discovery_chain.hpp"
#include "protocol/model/mesh/intention.hpp"

namespace praetor::http::xds {

using model::or_empty;

/// Whom the mesh trusts.
struct authority {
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

using accepted_jwts = std::vector<model::jwt_provider_reference>;

struct request_rule {
  request_pattern what;
  bool is_allowed = false;
  accepted_jwts tokens = {}; // if any, a request needs one of them
};

/// An intention for the proxy's service; in a list, the first that matches a
/// client decides.
struct permission {
  std::string source; // "*": everybody
  bool is_allowed = false;
  /// If there are some, the first that matches a request decides, and where
  /// none does, the default for the mesh.
  std::vector<request_rule> rules;
  accepted_jwts tokens = {}; // if any, a request needs one of them
  bool requires_jwt = false; // it or one of its rules has `tokens`
  std::string peer = {};     // of the source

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
  bool needs_floor = false;         // healthy only because of MinHealthyPercent
  model::locality location = {};    // only with PrioritizeByLocality
  friend auto operator<=>(const instance&, const instance&) = default;
};

using instances = std::vector<instance>;

/// The name of each target is that of its cluster. All references between the
/// nodes and targets are valid.
struct chain : model::compiled_chain {
  /// By position. A stored router may have routes that Envoy rejects.
  std::set<std::size_t> invalid_routes;

  /// Null if the node is a router or a splitter.
  const model::chain_resolver* resolver_at(const std::string& key) const;
  std::vector<const model::chain_resolver*> resolvers() const;
  /// The parts of a node's traffic that end at each resolver. Of a router's
  /// routes, the last one counts, which takes every request.
  std::vector<std::pair<const model::chain_resolver*, double>>
  shares_of(const std::string& key) const;
};

/// A TCP chain with a single target.
chain direct_chain(model::chain_target target);

permission permission_of(const model::intention& intention);
request_pattern pattern_of(const model::service_route& route);

std::string or_else(const std::string& text, std::string_view fallback);
// Stored values may be out of range, so these clamp them.
int to_port(int number);
std::uint64_t to_milliseconds(span time);

inline bool is_http2(std::string_view protocol) {
  return equals_ignoring_case(protocol, "http2") ||
         equals_ignoring_case(protocol, "grpc");
}
/// Whether proxies look at single requests of that protocol.
inline bool has_requests(std::string_view protocol) {
  return equals_ignoring_case(protocol, "http") || is_http2(protocol);
}

} // namespace praetor::http::xds

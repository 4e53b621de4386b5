#pragma once

// Discovery chains: how traffic reaches a service. The configuration entries
// that concern it are compiled into a graph of routes, splits and resolvers,
// with sets of instances at its ends. The result depends on the arguments
// alone.

#include "protocol/model/mesh/config_entry.hpp"

#include <functional>
#include <set>
#include <variant>

namespace praetor::model {

/// Gives access to configuration entries. Names ignore letter case.
class entry_source {
public:
  virtual ~entry_source() = default;
  /// Null if there is none.
  virtual config_entry_ptr find(entry_kind kind,
                                std::string_view name) const = 0;
  /// All entries of the kind, sorted by name.
  virtual config_entry_list list(entry_kind kind) const = 0;
  /// The destinations of intentions that permit single requests.
  virtual std::set<std::string> services_with_permissions() const { return {}; }

  template <class Body>
  const Body* body(entry_kind kind, std::string_view name) const {
    auto found = find(kind, name);
    return found ? std::get_if<Body>(&found->body) : nullptr;
  }
};

/// The protocol in the defaults for the service, in lower case.
std::string protocol_of(const entry_source& entries, std::string_view service);

struct chain_request {
  std::string service;
  std::string datacenter;     // where to look for the service
  std::string own_datacenter; // where the clients are
  std::string trust_domain;
  // The client's overrides; empty or 0: as configured.
  std::string protocol;
  std::string mesh_gateway_mode;
  span connect_timeout{};
  /// False while the log is applied, because the targets in peers must not
  /// change which entries of a stored log are accepted.
  bool follows_peers = false;
};

/// A set of instances at an end of the chain.
struct chain_target {
  std::string id;
  std::string service;
  std::string subset;
  std::string name_space;
  std::string datacenter;
  std::string mesh_gateway_mode;
  service_subset how;
  bool external = false;
  std::string sni;
  std::string name;
  std::string peer = {}; // if set, there is no datacenter and no SNI
  span connect_timeout{};
  bool is_dialed_directly = false;
  friend bool operator==(const chain_target&, const chain_target&) = default;
};

struct chain_route {
  service_route definition;
  std::string next; // the key of a node
  friend bool operator==(const chain_route&, const chain_route&) = default;
};

struct chain_split {
  traffic_share weight;
  std::string next;
  /// The nested splits that lead here, outermost first. They point into the
  /// entries, so this is empty once the chain is compiled.
  std::vector<const service_split*> origins = {};
  friend bool operator==(const chain_split&, const chain_split&) = default;
};

struct chain_resolver {
  span connect_timeout{};
  bool is_default = false;
  std::string target;
  std::vector<std::string> failover; // targets
  span request_timeout{};
  friend bool operator==(const chain_resolver&,
                         const chain_resolver&) = default;
};

using chain_routes = std::vector<chain_route>;
using chain_splits = std::vector<chain_split>;

struct chain_node {
  std::string name;
  std::variant<chain_routes, chain_splits, chain_resolver> what;
  /// A splitter has the first hash-based one among its resolvers.
  std::optional<load_balancer_config> load_balancer = {};
  /// One for each split, unless the chain exceeds `definition_bytes`.
  std::vector<service_split> split_definitions = {};
  friend bool operator==(const chain_node&, const chain_node&) = default;
};

/// "router", "splitter" or "resolver".
inline std::string_view type_of(const chain_node& node) {
  constexpr std::string_view types[] = {"router", "splitter", "resolver"};
  static_assert(std::size(types) ==
                std::variant_size_v<decltype(chain_node::what)>);
  return types[node.what.index()];
}
/// Type and name: the key of the node in `compiled_chain::nodes`.
inline std::string key_of(const chain_node& node) {
  return std::string(type_of(node)) + ":" + node.name;
}

struct compiled_chain {
  std::string service;
  std::string datacenter;
  std::string customization; // hash of the client's overrides, or empty
  std::string protocol;
  std::string start; // the key of a node
  std::map<std::string, chain_node> nodes;
  std::map<std::string, chain_target> targets;
  string_map service_meta = {}; // of the service-defaults entry
  std::vector<std::string> automatic_virtual_ips = {};
  std::vector<std::string> manual_virtual_ips = {};
  friend bool operator==(const compiled_chain&,
                         const compiled_chain&) = default;
};

/// Compiles the chain, or says why the entries do not form one.
result<compiled_chain> compile_chain(const chain_request& asked,
                                     const entry_source& entries);

/// Rejects a put (an entry) or a removal (null) that would break others: a
/// chain that no longer compiles, or a listener with the wrong protocol.
status check_change(const entry_source& entries, entry_kind kind,
                    const std::string& name, const config_entry_ptr& next);

/// Rejects permissions for single requests to a service whose protocol has no
/// requests.
status check_permitted(const entry_source& entries, const std::string& service);

} // namespace praetor::model

#pragma once

// The bodies of requests about the mesh, as bodies.hpp has the others.

#include "protocol/model/mesh/config_entry.hpp"
#include "protocol/model/mesh/intention.hpp"

#include <string_view>

namespace praetor::http {

/// A kind that Consul's community edition knows, but keeps no entry of.
inline constexpr std::string_view sameness_kind = "sameness-group";

/// PUT /v1/config, and config_entries.bootstrap of an agent's configuration.
/// The entry is normalised, and not checked yet. Fails with errc::unsupported
/// for `sameness_kind`.
result<model::config_entry> read_config_entry(std::string_view body);

/// POST and PUT /v1/connect/intentions.
result<model::intention> read_intention(std::string_view body);
/// An intention as another datacenter has stored it, even if it could not be
/// written today: leaving it out might allow what it denies.
result<model::intention> read_stored_intention(std::string_view body);

/// The kind of entry that is a way to see the intentions for a destination.
inline constexpr std::string_view intentions_kind = "service-intentions";

struct service_intentions_entry {
  std::string name; // of the destination
  std::vector<model::intention> sources;
  std::string fault; // the first violated rule; empty: none
};
/// PUT /v1/config of that kind; nothing when the body is of another, or none
/// at all.
result<std::optional<service_intentions_entry>>
read_service_intentions(std::string_view body);

/// What a client wants to be different in a discovery chain.
struct chain_overrides {
  model::mesh_gateway_choice mesh_gateway;
  std::string protocol;
  span connect_timeout{};
};

/// POST /v1/discovery-chain/.
result<chain_overrides> read_chain_overrides(std::string_view body);

/// PUT /v1/connect/ca/configuration.
struct authority_order {
  std::string provider;
  std::string config_json; // compact; empty: none
  bool without_cross_signing = false;
};
result<authority_order> read_authority_order(std::string_view body);

/// POST /v1/agent/connect/authorize.
struct authorization {
  std::string target;
  std::string client_uri;
  std::string client_serial;
};
result<authorization> read_authorization(std::string_view body);

} // namespace praetor::http

#pragma once

// Expands the services that gateways and `exported-services` name, including
// their wildcards, up to `link_bytes`.

#include "protocol/model/mesh/mesh_answer.hpp"
#include "storage/state/mesh/mesh_table.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

/// `gateway` is an ingress or a terminating gateway, here and below.
bool has_wildcard(const model::config_entry& gateway);

/// Whether the service is linked to the gateway. A wildcard links only services
/// that are registered, and external destinations.
bool is_behind(const state& from, const model::config_entry& gateway,
               const std::string& service);

/// Sorted by service and port.
result<model::gateway_link_list>
gateway_links(const state& from, const model::config_entry& gateway,
              bool with_instances);

/// Each service once, with the consumers of all its mentions. A `consumer`
/// selects one peer.
result<model::exported_services>
expand_exports(const state& from, const model::exported_services& exports,
               const std::string& consumer);

/// Checks an entry of any kind against the services that exist now.
status check_link_sizes(const state& from, const model::config_entry& entry);

} // namespace praetor::storage

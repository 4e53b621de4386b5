#pragma once

// The results of queries about the service mesh. A `read_answer` contains one.

#include "protocol/model/discovery/floor.hpp"
#include "protocol/model/mesh/federation_state.hpp"
#include "protocol/model/mesh/gateway_status.hpp"
#include "protocol/model/mesh/intention.hpp"
#include "protocol/model/mesh/mesh_authority.hpp"
#include "protocol/model/peering/mesh_peers.hpp"
#include "protocol/model/query.hpp"

#include <variant>

namespace praetor::model {

/// A service that is linked to a gateway.
struct gateway_link {
  std::string gateway;
  std::string service;
  std::string kind; // of the gateway
  int port = 0;
  std::string protocol;
  std::vector<std::string> hosts;
  std::string ca_file;
  std::string cert_file;
  std::string key_file;
  std::string sni;
  bool from_wildcard = false;
  modify_index created = 0;
  modify_index modified = 0;
  entry_list instances; // of the service, if the query wants them
};

using gateway_link_list = std::vector<gateway_link>;

/// The intentions that match each name of the query.
using intention_matches = std::map<std::string, intention_list>;

/// A service that intentions allow a transparent proxy to call.
struct intention_upstream {
  std::string name;
  std::vector<std::string> virtual_ips;
  std::string protocol = {};
  bool is_dialed_directly = false; // according to config entries
  std::optional<external_destination> destination = {};
  std::string peer = {}; // of an imported service
};
using intention_upstream_list = std::vector<intention_upstream>;

struct mesh_answer {
  std::variant<config_entry_list, gateway_link_list, intention_list,
               intention_matches, result<compiled_chain>, mesh_authority_ptr,
               exported_services, intention_upstream_list,
               federation_state_list, mesh_peers, floor_status>
      what;
  /// The status of the API gateways and routes in a list of config entries.
  std::map<config_entry_ptr, condition_list> conditions = {};
};

} // namespace praetor::model

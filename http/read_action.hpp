#pragma once

#include "http/read_options.hpp"
#include "protocol/model/query.hpp"

namespace praetor::http {

/// In what shape records are shown, where there are several.
enum class read_form : std::uint8_t {
  plain,
  summaries,         // of services, for web views
  instance_health,   // of services or nodes, for the web UI
  overview,          // numbers of nodes, services and checks
  first_token,       // of access control, with its secret as "ID", too
  rules,             // of a token, in the current syntax
  decision,          // of an intention: whether it allows a connection
  pem,               // certificates one after another
  settings,          // of the authority, instead of its certificates
  expanded,          // a token with the policies and roles that it is linked to
  federation_state,  // of this datacenter, by its mesh gateways
  federation_states, // the same as a list
  mesh_gateways,     // these alone, by datacenter
  events,            // of changes, one after the other
  topology,          // who calls whom in the mesh
  imported_services, // of all peerings
  with_datacenters,  // tokens with the secondary that they are local to
};

/// A read of the replicated state. `cache_key` names the answer: equal keys
/// at equal states give equal bytes.
struct read_action {
  model::read_query query;
  read_options options;
  bool pretty = false;
  bool raw = false;     // kv: the value itself
  bool as_list = false; // catalog/node-services: a list of services
  read_form form = read_form::plain;
  bool tells_consistency = false; // X-Consul-Effective-Consistency
  bool tells_source = true;       // X-Consul-Index and its like
  std::string datacenter = {};    // ours, where the answer names it
  bool shows_wan_addresses = false;
  std::string cache_key;
  bool is_allowed = false;    // to who asks, without another look
  bool takes_records = false; // see `rendered::records`
  /// Not 0: a huge service is represented by the sample with this number.
  std::uint8_t sample = 0;
};

/// An agent with `translate_wan_addrs` sends its datacenter in this header,
/// because only the server learns where a prepared query fails over to.
inline constexpr const char* lan_datacenter_header = "X-Praetor-LAN-Datacenter";

/// Execute a prepared query, or tell only what would be looked for.
struct query_action {
  model::query_run run;
  bool explain = false;
  read_options options;
  bool pretty = false;
  std::string datacenter; // our own
  bool shows_wan_addresses = false;
  std::string cache_key;
  /// If set, the instances of all other datacenters show their WAN addresses.
  std::string lan_datacenter = {};
};

} // namespace praetor::http

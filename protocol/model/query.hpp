#pragma once

// Queries of the replicated state, and their results. A client may wait for a
// change by sending the index of its last result (a blocking query);
// `watched_by` names the changes that can affect a query.

#include "protocol/base/outlined_variant.hpp"
#include "protocol/base/result.hpp"
#include "protocol/model/acl/acl.hpp"
#include "protocol/model/autopilot.hpp"
#include "protocol/model/coordinate.hpp"
#include "protocol/model/prepared_query.hpp"
#include "protocol/model/query_parameters.hpp"
#include "protocol/model/records.hpp"

#include <utility>
#include <variant>

namespace praetor::model {

enum class query_kind : std::uint8_t {
  kv_get,
  kv_list,
  kv_keys,
  catalog_nodes,
  catalog_services,
  catalog_service,
  catalog_connect,
  catalog_node,
  health_node,
  health_checks,
  health_service,
  health_connect,
  health_state,
  session_info,
  session_list,
  session_node,
  prepared_get,
  prepared_list,
  // For the web UI and operators:
  node_dump,    // all nodes with their services and checks
  node_info,    // one node with the same
  service_dump, // all instances, or those of the named kind
  usage,
  autopilot,
  gateway_services, // services linked to the named gateway
  // Network coordinates: of all nodes, or of one.
  coordinate_list,
  coordinate_node,
  // ACL records: one, or all of a kind.
  acl_record,
  acl_list,
  // The service mesh (mesh_answer.hpp):
  config_entry,    // "kind/name"
  config_entries,  // of the named kind, or all
  gateway_dump,    // like gateway_services, with instances
  ingress_service, // the ingress gateways for the service
  intention,
  intentions,
  intention_match,
  discovery_chain,
  mesh_authority,
  exported_services, // to the named peer, or to all
  // The journal (change.hpp):
  changes,
  key_history, // the versions of a key that are still known
  keys_at,
  federation_states,
  // The services that the named one may call.
  intention_upstreams,
  health_floor, // the state of a service's MinHealthyPercent
  failures,     // only an index; see actors/serving/summaries.cpp
  // Cluster peering (mesh_answer.hpp):
  peerings, // only an index; callers read the state
  mesh_peers,
  imported_upstreams, // the imported services that have virtual IPs
};
inline constexpr auto query_kind_last = query_kind::imported_upstreams;

/// Whether the result is the instances, proxies or gateways of one service.
inline bool lists_instances(query_kind kind) {
  using enum query_kind;
  return kind == health_service || kind == health_connect ||
         kind == catalog_service || kind == catalog_connect ||
         kind == ingress_service;
}

struct read_query {
  query_kind kind = query_kind::kv_get;
  /// The key, prefix, node, service, state or session to read.
  std::string name;
  std::string separator;         // kv_keys
  std::vector<std::string> tags; // all must match, ignoring letter case
  bool tag_filter = false;       // `?tag=` was given, perhaps empty
  std::vector<std::pair<std::string, std::string>> node_meta;
  bool passing_only = false;          // health_service
  std::string filter;                 // expression over the result's records
  std::string near;                   // sort by distance from this node
  std::optional<std::string> segment; // of the coordinates
  acl_kind acl = acl_kind::token;     // kind of ACL record
  acl_selector linked = acl_selector::any; // to the record `name`
  intention_default default_intention = intention_default::unused;
  bool merge_central_config = false;
  bool with_links = false;    // a token's policies and roles
  bool for_operators = false; // federation states, not only their gateways
  bool for_gateway = false;   // mesh_peers
  bool global = false;        // usage of all datacenters
  bool recurse = false;       // keys_at
  bool by_locality = false;   // `near` sorts by zone, not by round-trip time
  modify_index at = 0;        // keys_at
  /// kv_list, health_service: the client has the answer of this index, and
  /// wants the difference.
  std::optional<modify_index> delta_after;
  /// Selects the catalog that was imported from this peer.
  std::string peer;
  query_parameters<page_request> page;
  query_parameters<change_filter> changes;
  query_parameters<intention_selector> intentions;
  query_parameters<chain_request> chain;
  query_parameters<responder_settings> responder;

  /// Whether a service_dump is for the topology of the mesh.
  bool is_topology() const {
    return default_intention != intention_default::unused;
  }
};

using kv_list = std::vector<std::shared_ptr<const kv_entry>>;
using key_list = std::vector<std::string>;
using node_list = std::vector<std::shared_ptr<const node>>;
using tags_by_service = std::map<std::string, std::vector<std::string>>;
using entry_list = std::vector<service_entry>;
using check_list = std::vector<std::shared_ptr<const check>>;
using session_list = std::vector<std::shared_ptr<const session>>;
using prepared_list = std::vector<query_ptr>;
using coordinate_list = std::vector<node_coordinate>;
struct mesh_answer;
using mesh_answer_ptr = std::shared_ptr<const mesh_answer>;
struct change_answer;
using change_answer_ptr = std::shared_ptr<const change_answer>;
struct list_delta;

/// A node and its services, sorted by id. Without a node, it is unknown.
struct node_services {
  std::shared_ptr<const model::node> node;
  std::vector<std::shared_ptr<const service>> services;
};

/// A node with its services and all its checks.
struct node_info {
  std::shared_ptr<const model::node> node;
  std::vector<std::shared_ptr<const service>> services;
  std::vector<std::shared_ptr<const check>> checks;
};
using node_info_list = std::vector<node_info>;

/// The numbers of records.
struct usage_counts {
  std::uint64_t nodes = 0;
  std::uint64_t names = 0; // of services
  std::uint64_t instances = 0;
  std::uint64_t billable = 0; // without gateways, proxies and "consul"
  std::map<std::string, std::uint64_t> mesh_instances; // by kind
};

using any_records =
    std::variant<kv_list, key_list, node_list, tags_by_service, entry_list,
                 node_services, check_list, session_list, prepared_list,
                 node_info_list, usage_counts, autopilot_ptr, coordinate_list,
                 acl_records, mesh_answer_ptr, change_answer_ptr>;
struct answer_records : any_records {
  using any_records::any_records;
  PRAETOR_OUTLINED_COPIES(answer_records);
};

struct read_answer {
  /// The index with which the client waits for the next change; at least 1.
  modify_index index = 1;
  answer_records records;
  /// Of those keys or sessions in the answer that end by themselves; null: of
  /// none.
  std::shared_ptr<const time_limits> limits = {};
  /// Null: the records are the whole answer.
  std::shared_ptr<const list_delta> delta = {};
};

/// The names of changes, for blocking queries. Topics are `kind:name`. Keys of
/// the key/value store are kept apart, because they are watched by prefix.
namespace topic {
inline constexpr const char* all_nodes = "nodes:";
inline constexpr const char* all_services = "services:";
/// The names and tags of all services.
inline constexpr const char* service_list = "service-list:";
inline constexpr const char* all_checks = "checks:";
inline constexpr const char* all_sessions = "sessions:";
inline constexpr const char* all_queries = "queries:";
inline constexpr const char* autopilot = "autopilot:";
inline constexpr const char* coordinates = "coordinates:";
inline constexpr const char* acl = "acl:";
inline constexpr const char* all_config = "config:";
inline constexpr const char* gateways = "gateways:"; // and their links
/// The services that a gateway's wildcard stands for.
inline constexpr const char* wildcard_links = "wildcard:";
inline constexpr const char* intentions = "intentions:";
inline constexpr const char* authority = "authority:";
inline constexpr const char* federation = "federation:";
inline constexpr const char* changes = "changes:"; // of any kind
/// A peering, its trust bundle or the names of its services.
inline constexpr const char* peerings = "peerings:";
/// A topic of the catalog that was imported from a peer.
inline std::string imported(const std::string& peer, const std::string& topic) {
  return "peer:" + peer + ':' + topic;
}
/// Followed by a folded service name, it is the topic of that service.
inline constexpr const char* all_virtual_ips = "vip:";
/// "kind" or "kind/name".
inline std::string config(std::string_view folded) {
  return all_config + std::string(folded);
}
inline std::string node(const std::string& folded) {
  return "n:" + folded;
}
inline std::string service(const std::string& folded) {
  return "s:" + folded;
}
inline std::string connect(const std::string& folded) {
  return "x:" + folded;
}
/// The checks that apply to the instances of `service` and of `connect`.
inline std::string service_health(const std::string& folded) {
  return "sh:" + folded;
}
inline std::string connect_health(const std::string& folded) {
  return "xh:" + folded;
}
inline std::string node_checks(const std::string& folded) {
  return "nc:" + folded;
}
inline std::string service_checks(const std::string& folded) {
  return "sc:" + folded;
}
inline std::string checks_in_state(const std::string& folded) {
  return "cs:" + folded;
}
inline std::string node_coordinates(const std::string& folded) {
  return "co:" + folded;
}
/// The name of the destination, which may be "*".
inline std::string intentions_to(const std::string& folded) {
  return "i:" + folded;
}
inline std::string session(const std::string& id) {
  return "z:" + id;
}
inline std::string node_sessions(const std::string& folded) {
  return "zn:" + folded;
}
} // namespace topic

/// The changes made by a batch of commands. There may be duplicates.
struct change_set {
  std::vector<std::string> keys;
  /// The entries of these keys before and after, in the same order, for the
  /// journal; null: there was none.
  struct versions {
    std::shared_ptr<const kv_entry> before;
    std::shared_ptr<const kv_entry> after;
  };
  std::vector<versions> entries;
  std::vector<std::string> topics;
  /// The whole state was replaced, so every result may have changed.
  bool everything = false;
  bool empty() const { return keys.empty() && topics.empty() && !everything; }
};

/// The changes that can affect the result of a query.
struct interest {
  enum class shape : std::uint8_t { key, key_prefix, topics };
  shape what = shape::topics;
  std::string key;
  std::vector<std::string> topics;
};

interest watched_by(const read_query& query);

/// Whether the proxies in the result get the defaults from config entries.
bool merges_central_config(const read_query& query);

/// Whether the query names that key or a prefix of it.
bool reads_key(const read_query& query, std::string_view key);
/// Whether it asks for the instances, the checks or the changes of that
/// service.
bool reads_service(const read_query& query, std::string_view service);

/// Converts ASCII letters to lower case. Names of nodes and services are
/// compared this way.
std::string fold(std::string_view name);
bool equal_folded(std::string_view a, std::string_view b);

} // namespace praetor::model

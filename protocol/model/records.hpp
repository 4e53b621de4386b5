#pragma once

// The records that the cluster replicates, as plain structs: keys, nodes,
// services, checks and sessions. They carry the Raft indexes of their creation
// and of their last change. Clients distinguish "absent" (null) from "empty"
// ({}), so maps that may be absent are optional.

#include "protocol/base/ids.hpp"
#include "protocol/base/rare.hpp"
#include "protocol/base/time.hpp"
#include "protocol/base/wall_time.hpp"
#include "protocol/model/stored_json.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::model {

using string_map = std::map<std::string, std::string>;

/// One key of the key/value store.
struct kv_entry {
  std::string key;
  std::string value;
  std::uint64_t flags = 0;
  /// How often the key was acquired as a lock; 0 after a plain write.
  std::uint64_t lock_index = 0;
  /// The session that holds the lock, or empty.
  rare<std::string> session;
  modify_index created = 0;
  modify_index modified = 0;

  friend bool operator==(const kv_entry&, const kv_entry&) = default;
};

/// When a key or a session ends by itself. Few have such a limit, so it is kept
/// beside their records.
struct time_limit {
  span ttl{};      // what a renewal gives again
  wall_ns end = 0; // by the clock of the leader
  modify_index renewed = 0;
  friend bool operator==(const time_limit&, const time_limit&) = default;
};
/// By the name of the key, or the id of the session.
using time_limits = std::map<std::string, time_limit, std::less<>>;

/// One node of the catalogue. The name is its key and ignores letter case.
struct node {
  node_id id; // empty for nodes registered without one
  std::string name;
  std::string address;
  std::string datacenter;
  std::optional<string_map> tagged_addresses;
  std::optional<string_map> meta;
  modify_index created = 0;
  modify_index modified = 0;
  stored_json<node_extras> later_json;

  friend bool operator==(const node&, const node&) = default;
};

struct service_address {
  std::string address;
  int port = 0;
  friend bool operator==(const service_address&,
                         const service_address&) = default;
};

/// Weights of an instance in SRV answers (RFC 2782).
struct service_weights {
  int passing = 1;
  int warning = 1;
  friend bool operator==(const service_weights&,
                         const service_weights&) = default;
};

/// The proxy settings of a sidecar or gateway. Parts that only proxies read are
/// stored as compact JSON text, as they came; empty text means absent.
struct service_proxy {
  std::string destination_name;
  std::string destination_id;
  std::string local_address;
  int local_port = 0;
  std::string mesh_gateway_mode;
  std::string config_json;
  stored_upstreams upstreams_json;
  stored_json<exposure> expose_json;
  stored_json<proxy_extras> later_json;
  friend bool operator==(const service_proxy&, const service_proxy&) = default;
};

/// One instance of a service on one node. (node, id) is its key.
struct service {
  std::string node;
  std::string kind; // "" is a typical service; "connect-proxy" and so on
  std::string id;
  std::string name;
  std::vector<std::string> tags;
  std::string address; // empty: that of the node
  std::optional<std::map<std::string, service_address>> tagged_addresses;
  std::optional<string_map> meta;
  int port = 0;
  std::string socket_path;
  service_weights weights;
  bool enable_tag_override = false;
  rare<service_proxy> proxy;
  bool connect_native = false;
  modify_index created = 0;
  modify_index modified = 0;
  stored_json<service_extras> later_json;

  friend bool operator==(const service&, const service&) = default;
};

/// The service that an instance serves in the mesh: a sidecar's destination.
inline const std::string& connect_target(const service& instance) {
  return instance.kind == "connect-proxy" ? instance.proxy->destination_name
                                          : instance.name;
}

namespace check_status {
inline constexpr const char* passing = "passing";
inline constexpr const char* warning = "warning";
inline constexpr const char* critical = "critical";
inline constexpr const char* maintenance = "maintenance";

/// Whether a check can report it; maintenance is shown of services alone.
inline bool is_known(std::string_view status) {
  return status == passing || status == warning || status == critical;
}
} // namespace check_status

/// How a check is run, as far as the catalogue shows it.
struct check_spec {
  std::string http;
  bool tls_skip_verify = false;
  std::string method;
  std::map<std::string, std::vector<std::string>> header;
  std::string body;
  std::string tcp;
  span interval{};
  span timeout{};
  span deregister_after{};
  stored_json<check_extras> later_json;
  friend bool operator==(const check_spec&, const check_spec&) = default;
};

/// The state of one health check. (node, id) is its key. With a service id it
/// is about that instance, otherwise about the whole node.
struct check {
  std::string node;
  std::string id;
  std::string name;
  std::string status = check_status::critical;
  std::string notes;
  std::string output;
  std::string service_id;
  std::string service_name;
  std::vector<std::string> service_tags;
  std::string type; // "ttl", "http", ...; empty for external checks
  rare<check_spec> definition;
  modify_index created = 0;
  modify_index modified = 0;

  friend bool operator==(const check&, const check&) = default;
};

/// Whether the end of a session releases its keys or removes them.
enum class session_behavior : std::uint8_t { release, remove };

/// A session, the holder of locks. It ends when its node is removed, when
/// one of its checks becomes critical or is removed, or when its TTL expires.
struct session {
  session_id id;
  std::string name;
  std::string node;
  span lock_delay = std::chrono::seconds(15);
  session_behavior behavior = session_behavior::release;
  std::string ttl; // as given, for clients; empty: none
  std::vector<std::string> node_checks;
  std::vector<std::string> service_checks; // check ids
  /// Checks that had to pass when the session was created, and that end it like
  /// the others, but are hidden from clients (Consul's old `Checks` field).
  std::vector<std::string> hidden_checks;
  modify_index created = 0;
  modify_index modified = 0;

  friend bool operator==(const session&, const session&) = default;
};

struct locality {
  std::string region;
  std::string zone;

  bool empty() const { return region.empty() && zone.empty(); }
  friend auto operator<=>(const locality&, const locality&) = default;
};

/// One instance, its node, and the checks that apply to it: the node's first,
/// then its own. Health queries and DNS are answered from these.
struct service_entry {
  std::shared_ptr<const model::node> node;
  std::shared_ptr<const model::service> service;
  std::vector<std::shared_ptr<const model::check>> checks;
  /// Null unless the service has PrioritizeByLocality.
  std::shared_ptr<const locality> location = {};
  /// MinHealthyPercent keeps the instance in answers although a check fails.
  bool is_held = false;
  /// Only in responses to `?near=_zone`.
  std::optional<std::uint8_t> priority = {};
};

/// The worst status among checks: critical, else warning, else passing.
/// Maintenance counts as critical.
inline const char*
worst_status(const std::vector<std::shared_ptr<const check>>& checks) {
  const char* worst = check_status::passing;
  for (auto& one : checks) {
    if (one->status == check_status::critical ||
        one->status == check_status::maintenance)
      return check_status::critical;
    if (one->status == check_status::warning)
      worst = check_status::warning;
  }
  return worst;
}

} // namespace praetor::model

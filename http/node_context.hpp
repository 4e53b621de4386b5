#pragma once

#include "http/message.hpp"
#include "protocol/base/ids.hpp"
#include "protocol/base/time.hpp"
#include "protocol/base/wall_time.hpp"

#include <functional>

namespace praetor::http {

/// What routes have to know of the node they serve. Fixed until a reload.
struct node_context {
  std::string datacenter = "dc1";
  std::string domain = "consul."; // of DNS
  bool connect = false;           // there is an authority for the mesh
  bool denies_by_default = false; // a request that no ACL rule names
  std::string node_name;
  std::string version;        // of the API, as `agent/self` tells it
  bool always_pretty = false; // -dev indents every answer
  bool ui = false;
  std::string ui_path = "/ui/"; // where the web view is, slashes around
  std::string ui_dir;           // of a web view that is not ours
  /// Returns `enable_debug`, which a reload can change.
  std::function<bool()> debug = [] { return false; };
  std::uint64_t kv_value_bytes_max = 512 * 1024;
  std::uint64_t txn_bytes_max = 512 * 1024;
  span session_ttl_min = std::chrono::seconds(10);
  /// How long a blocking query waits when the client names no time, and at
  /// most (Consul's defaults).
  span wait_default = std::chrono::minutes(5);
  span wait_max = std::chrono::minutes(10);
  /// Above zero, any server may answer what is asked of the catalogue and of
  /// health without a wish for consistency.
  span discovery_max_stale{};
  bool uses_cache = true; // `?cached` may be answered from memory
  /// Whether a path with characters that nobody can print is refused.
  bool refuses_unprintable = true;
  std::vector<header> extra_headers; // http_config.response_headers
  std::vector<std::string> blocked;  // http_config.block_endpoints
  bool translate_wan_addresses = false;
  /// Who asks is of another datacenter and wants the addresses that it can
  /// reach: those tagged "wan".
  bool shows_wan_addresses = false;
  bool prometheus = false; // metrics are kept for it
  /// Makes the id of a new session; handed in, since routes have no chance of
  /// their own.
  std::function<std::string()> make_id;
  /// The same for the time.
  std::function<wall_ns()> wall_time = [] { return wall_ns{0}; };
  bool acl = false;        // access control is on
  bool copies_acl = false; // from the primary datacenter
  /// What holds for tokens that cannot be looked up.
  std::string acl_down_policy = "extend-cache";
  /// Which keeps access control and tells the mesh what to do; empty: ours.
  std::string primary_datacenter = {};
  /// The index that an operator has left on the disk, to get a first token
  /// once more; 0: none.
  std::function<modify_index()> bootstrap_reset = {};
  /// http_config.allowed_hosts; empty: the agent answers to any name.
  std::vector<std::string> allowed_hosts = {};
  /// The HTTP port, if a loopback listener there serves without a token; or 0.
  int open_loopback_port = 0;
  /// The names of the node and of its machine.
  std::vector<std::string> own_names = {};
  std::string alt_domain = {};
  /// Whether a connection that no intention matches is denied.
  bool intentions_deny_by_default = false;
  bool validates_kv_keys = false;
  bool peering = true; // peering.enabled
  bool disables_coordinates = false;
  /// True on servers that federate through mesh gateways.
  bool stores_federation_states = false;
  bool serves_default_reads = false; // outage.serve_default_reads
};

} // namespace praetor::http

#pragma once

// Everything that code outside a handler needs to know about a route. It is
// part of the route's row, so that no other code has to interpret a path.

#include "http/message.hpp"

namespace praetor::http {

/// How Consul divides the records of a route.
enum class scoping : std::uint8_t {
  namespaced,
  strict,      // namespaced, and Consul rejects even `?ns=default`
  partitioned, // reads ignore the namespace
  global,      // reads ignore the namespace and the partition
  unchecked,   // not part of the API
};

/// Selects the size limit of the body and the permission that a large body
/// needs. See routes/bodies.cpp.
enum class body_class : std::uint8_t {
  json,
  value,
  transaction,
  event,
  credentials,
  archive,
  acl_read,
  acl_write,
  agent_write,
  keyring_write,
  operator_write,
};

/// What may follow the pattern. See record_path.hpp.
enum class path_name : std::uint8_t {
  normalized, // required if it reaches a file system, certificate or script
  record,     // any name, if the client has escaped it
  key,        // the same, but unprintable characters need `?literal`
  new_key,    // the same, and a PUT needs `?literal` to avoid normalization
};

/// How an agent caches the responses of servers.
enum class cache_rule : std::uint8_t {
  none,
  polled,     // with `?cached`; the route cannot block
  subscribed, // with `?cached`; refreshed in the background
  always,     // subscribed, unless the request has `?consistent`
};

enum class trait : std::uint8_t {
  read_only, // every method is a read, not only GET and HEAD
  renewal,   // a write that may be repeated, has priority and is never shed
  shared,    // identical reads may share one RPC and its response
  /// Exempt from rate limits and load shedding. Operators must be able to
  /// repair an overloaded cluster, and agents to resolve tokens.
  unlimited,
  peer,          // accepts `?peer`
  max_stale,     // discovery_max_stale applies
  any_token,     // may succeed with a token that does not exist
  seen_default,  // proxies that block on it send `?seen-default`
  change_feed,   // may block without `?index`
  snapshot,      // may take several RPCs, with no timeout or error prefix
  download,      // responds with a snapshot in chunks
  acl_records,   // a forwarded request has its datacenter's permissions
  login,         // responds with the token that the audit log attributes it to
  health_status, // 429 reports a warning, not a rejection
  no_dc_alias,   // `?datacenter` does not mean `?dc`
  no_authmethod_ns, // rejects even `?authmethod-ns=default`
  checks_method,    // the handler rejects methods and answers OPTIONS itself
  checks_body_size, // the handler rejects an oversized body itself
  node_command,     // a server may have any agent execute it
  acl_home,         // runs in the datacenter that stores its ACL records
  needs_acls,       // responds with 401 if ACLs are disabled
  needs_ui,         // exists only if the web UI is enabled
};

/// The NAME in Consul's metrics `client.api.catalog_NAME`.
struct catalog_counter {
  const char* name = nullptr;
};

/// Has no default, so that a row without a policy does not compile.
class route_policy {
public:
  explicit constexpr route_policy(scoping kind) : scope(kind) {}

  /// Returns a copy with these values set and these traits added.
  constexpr route_policy with(auto... changes) const {
    auto changed = *this;
    (changed.set(changes), ...);
    return changed;
  }
  constexpr bool has(trait wanted) const {
    return (traits_ & bit(wanted)) != 0;
  }

  bool is_read(std::string_view verb) const {
    return verb == "GET" || verb == "HEAD" || has(trait::read_only);
  }
  /// Whether a request may be sent again if its response was lost.
  bool is_repeatable(std::string_view verb) const {
    return is_read(verb) || has(trait::renewal);
  }

  catalog_counter counter;
  scoping scope;
  body_class body = body_class::json;
  path_name name = path_name::normalized;
  cache_rule cache = cache_rule::none;

private:
  static constexpr std::uint32_t bit(trait flag) {
    return 1U << static_cast<unsigned>(flag);
  }
  constexpr void set(catalog_counter value) { counter = value; }
  constexpr void set(scoping value) { scope = value; }
  constexpr void set(body_class value) { body = value; }
  constexpr void set(path_name value) { name = value; }
  constexpr void set(cache_rule value) { cache = value; }
  constexpr void set(trait flag) { traits_ |= bit(flag); }

  std::uint32_t traits_ = 0;
};

/// Searches the table of routes/table.cpp. A `request` has the result already.
found_route find_route(std::string_view path);

/// Whether the query parameter is a boolean that needs no value, as `recurse`.
bool is_flag_parameter(std::string_view name);

} // namespace praetor::http

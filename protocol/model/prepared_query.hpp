#pragma once

// Prepared queries: searches for services that the cluster stores under a name,
// and that clients and DNS execute. Clients distinguish "absent" from "empty",
// so lists and maps that may be absent are optional.

#include "protocol/base/result.hpp"
#include "protocol/model/records.hpp"
#include "protocol/model/text_pattern.hpp"

namespace praetor::model {

/// If this is set, the query answers for every name that starts with its own,
/// and that name is interpolated into its texts.
struct query_template {
  std::string type; // "name_prefix_match"; empty: none
  std::string regexp;
  bool remove_empty_tags = false;
  friend bool operator==(const query_template&,
                         const query_template&) = default;
};

/// A peer takes precedence over a datacenter.
struct query_target {
  std::string peer;
  std::string datacenter;
  friend bool operator==(const query_target&, const query_target&) = default;
};

/// Where else to look if there are no instances here.
struct query_failover {
  int nearest_n = 0;
  std::optional<std::vector<std::string>> datacenters;
  std::vector<query_target> targets = {}; // excludes the other two fields
  friend bool operator==(const query_failover&,
                         const query_failover&) = default;
};

struct service_query {
  std::string service;
  query_failover failover;
  bool only_passing = false;
  std::optional<std::vector<std::string>> ignore_check_ids;
  std::string near;
  std::optional<std::vector<std::string>> tags; // "!tag": must not be there
  std::optional<string_map> node_meta;
  std::optional<string_map> service_meta;
  bool connect = false;
  std::string peer = {}; // from which the service is imported
  friend bool operator==(const service_query&, const service_query&) = default;
};

struct prepared_query {
  std::string id;
  std::string name;
  std::string session; // removed together with this session; empty: none
  std::string token;
  query_template pattern;
  service_query wanted;
  std::string dns_ttl; // as given
  modify_index created = 0;
  modify_index modified = 0;
  friend bool operator==(const prepared_query&,
                         const prepared_query&) = default;
};

using query_ptr = std::shared_ptr<const prepared_query>;

inline constexpr const char* template_by_prefix = "name_prefix_match";

inline bool is_template(const prepared_query& query) {
  return !query.pattern.type.empty();
}

/// Validates a query. Errors are worded as in Consul.
status check_query(const prepared_query& query);

/// Validates `Peer` and `Failover.Targets` before the query enters the log.
status check_targets(const service_query& wanted);

/// The log and snapshots store the targets in the list of datacenters, after a
/// marker.
query_failover pack_targets(query_failover failover);
void unpack_targets(query_failover& failover);

/// The log and snapshots store `Peer` as a suffix of the service name.
std::string pack_service_peer(const service_query& wanted);
void unpack_service_peer(service_query& wanted);

/// The query that a template stands for under one name.
result<prepared_query> render(const prepared_query& query,
                              std::string_view name, pattern_compiler compile);

/// Checks the query if it is a template, before it enters the log.
status check_template(const prepared_query& query, pattern_compiler compile);
/// The same without all that depends on the query's regular expression, for
/// applying the log.
status check_template(const prepared_query& query);

/// The arguments of one execution.
struct query_run {
  std::string name; // or the id
  bool connect = false;
  int limit = 0;         // no limit unless positive
  std::string near;      // a node, "_agent", "_ip", or empty
  std::string agent;     // the node that "_agent" means
  std::string client_ip; // the address that "_ip" means, or empty
  friend bool operator==(const query_run&, const query_run&) = default;
};

/// The result of one execution.
struct query_found {
  prepared_query query; // rendered
  std::vector<service_entry> entries;
  std::string datacenter; // of the instances; empty: this one
  int failovers = 0;      // other datacenters and peers that were asked
  std::string peer = {};  // of the instances; overrides the datacenter
};

/// Whether to ask other datacenters, because there are no instances here.
/// Instances of a failover peer yield to the datacenters listed before it.
inline bool needs_failover(const query_found& found) {
  auto& wanted = found.query.wanted.failover;
  return (found.entries.empty() || found.failovers > 0) &&
         (wanted.nearest_n > 0 || !wanted.targets.empty() ||
          (wanted.datacenters && !wanted.datacenters->empty()));
}

} // namespace praetor::model

#pragma once

// The servers of a datacenter and their addresses. Servers exchange these
// lists; a simulation hands them out.

#include "protocol/base/ids.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace praetor::actors {

/// Servers in a list at most, far more than a cluster has. Further ones are
/// refused.
inline constexpr std::size_t server_list_max = 256;

/// The `generation_key` of a server that has stopped for a later generation.
inline constexpr std::uint64_t superseded_key = UINT64_MAX;

/// One server's record of itself.
struct server_record {
  node_id id;
  std::string name;
  std::string datacenter;
  std::string address;     // "host:port" for traffic between servers
  std::string lan_address; // "host:port" of its gossip, for joining
  /// Its `bootstrap_expect`. 0: the server waits until a cluster adds it.
  std::uint64_t expect = 0;
  /// Whether it belongs to a cluster: it has a log, or has voted.
  bool has_history = false;
  /// Grows whenever the server changes its record, restarts included. The
  /// highest version wins.
  std::uint64_t version = 0;
  /// Whether its gossip tags name a release that cannot share a cluster with
  /// this one. It is only a hint, and is not sent between servers.
  bool claims_unsupported_release = false;
  /// The `generation_id::key` that its gossip tag claims, or 0. It is only a
  /// hint, and is not sent between servers either.
  std::uint64_t generation_key = 0;
  friend bool operator==(const server_record&, const server_record&) = default;
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, server_record& x) {
  auto& [id, name, datacenter, address, lan_address, expect, has_history,
         version, claims_unsupported_release, generation_key] = x;
  return f(id, name, datacenter, address, lan_address, expect, has_history,
           version);
}

/// Sorted by id.
struct server_list {
  std::vector<server_record> servers;
  /// The `generation_key` of each member whose role as a server is not
  /// confirmed. Only for a client agent, and not sent between nodes.
  std::vector<std::uint64_t> unconfirmed_keys = {};
  /// The servers that have responded as such a release. Not sent either.
  std::vector<node_id> unsupported = {};
  friend bool operator==(const server_list&, const server_list&) = default;
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, server_list& x) {
  auto& [servers, unconfirmed_keys, unsupported] = x;
  return f(servers);
}

} // namespace praetor::actors

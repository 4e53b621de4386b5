#pragma once

// The response of GET /v1/agent/self.

#include "http/records/agent/debug_settings.hpp"
#include "http/rendered.hpp"
#include "protocol/model/filter/filter.hpp"

#include <optional>

namespace praetor::http {

/// Statistics of one gossip pool.
struct serf_stats {
  std::size_t members = 0; // including failed members and those that left
  std::size_t failed = 0;
  std::size_t left = 0;
  std::uint64_t event_time = 1; // Lamport time of the next user event
  int health_score = 0;
  bool encrypted = false;
};

/// The Raft statistics of a server.
struct raft_stats {
  struct peer {
    std::string id; // empty if the catalog does not list the server
    std::string address;
    bool is_voter = true;
  };

  bool is_leader = false;
  bool is_candidate = false;
  std::string leader_address;
  std::uint64_t current_term = 0;
  std::uint64_t applied_index = 0;
  std::uint64_t snapshot_index = 0;
  std::uint64_t snapshot_term = 0;
  std::optional<span> since_leader_contact; // empty if there never was any
  std::vector<peer> configuration;
  std::uint64_t cluster_id = 0; // 0: none was committed yet
  std::uint64_t generation = 0;
};

struct self_info {
  model::node node;
  std::string datacenter;
  std::string primary_datacenter;
  std::string version; // of Consul
  std::string release; // of praetor
  debug::settings debug_config;
  std::optional<model::coordinate> coordinate; // absent if disabled
  model::member member;

  std::size_t services = 0;
  std::size_t checks = 0; // including TTL checks
  std::size_t ttl_checks = 0;

  bool acls_enabled = false;
  bool bootstrap = false;
  std::size_t known_datacenters = 0;
  std::size_t known_servers = 0;
  std::optional<raft_stats> raft; // set on servers only
  std::optional<serf_stats> lan;
  std::optional<serf_stats> wan;

  std::size_t cpu_count = 0;
  std::size_t threads = 0;
  int grpc_port = -1;
  int grpc_tls_port = -1;
};

rendered_ptr render_self(const self_info& info, bool pretty);

} // namespace praetor::http

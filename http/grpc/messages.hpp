#pragma once

// Encodes the responses of the public gRPC services that show stored records.

#include "protocol/model/mesh/discovery_chain.hpp"
#include "protocol/model/mesh/mesh_authority.hpp"
#include "protocol/model/records.hpp"

namespace praetor::http::grpc {

struct listed_server {
  std::string id;
  std::string address; // without a port
  std::string version;
};

/// WatchServersResponse.
std::string servers_message(const std::vector<listed_server>& servers);

/// WatchRootsResponse; empty if the CA has no active root.
std::string roots_message(const model::mesh_authority& ca);

struct proxy_location {
  std::string datacenter;
  std::string node;
  bool has_acls = false;
};

/// GetEnvoyBootstrapParamsResponse.
std::string bootstrap_message(const model::service& instance,
                              const model::entry_source& entries,
                              const proxy_location& location);

} // namespace praetor::http::grpc

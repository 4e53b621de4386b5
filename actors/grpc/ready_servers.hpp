#pragma once

#include "http/grpc/messages.hpp"
#include "storage/state/store.hpp"

namespace praetor::actors {

/// The Raft peers whose gossip health check passes. A `consul` service in the
/// catalog does not suffice, because clients send their credentials to these
/// addresses. `peer_addresses` have the form "host:port".
std::vector<http::grpc::listed_server>
ready_servers(const storage::catalog_table& catalog,
              std::vector<std::string> peer_addresses, bool wants_wan);

} // namespace praetor::actors

#pragma once

// Configures the proxies that exist only in the catalog. A server has one such
// actor, on a client loop. It reads each stream's token and catalog record from
// the local state, and sends the plan of the stream's group to its session.

#include "actors/messages/proxy_board.hpp"
#include "actors/proxies/plan_groups.hpp"
#include "actors/serving/serving.hpp"
#include "http/grpc_connection.hpp"

namespace praetor::actors {

/// A new plan for a stream or, without one, the status that closes it. An
/// update with neither says that the stream is authorized. Local.
struct catalog_update {
  std::int32_t call = 0;
  shared_plan_ptr plan = {};
  std::string address = {}; // for `xds::with_address`; empty if not needed
  http::grpc_code code = http::grpc_code::ok;
  std::string cause = {};
};

using catalog_reader_actor =
    caf::typed_actor<caf::reacts_to<at::report, catalog_update>>;

/// Local.
struct catalog_subscription {
  catalog_reader_actor session;
  std::int32_t call = 0;
  std::string token = {};
  std::string node = {};
  std::string proxy = {}; // its service ID
  std::string envoy_version = {};
  std::string address = {}; // of the connection
  client_id account{};      // applies once the token is verified
};

using catalog_proxies_actor =
    caf::typed_actor<caf::reacts_to<at::watch, catalog_subscription>,
                     caf::reacts_to<at::unwatch, catalog_subscription>,
                     caf::reacts_to<at::report, feed_news>,
                     caf::reacts_to<at::tick>>;

struct catalog_proxies_parts {
  io::loop* on = nullptr;
  const serving_parts* services = nullptr; // of that loop
  own_api::opener open_api;
  http::xds::proxy_site site;
  std::shared_ptr<proxy_board> board;
  bool balances_streams = true;
  bool has_audit_log = false;
};

catalog_proxies_actor spawn_catalog_proxies(caf::actor_system& system,
                                            catalog_proxies_parts parts);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::catalog_update)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(praetor::actors::catalog_subscription)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<const praetor::actors::catalog_proxies_parts>)

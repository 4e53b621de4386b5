#pragma once

// A server that others ask, and the ways to it.

#include "actors/dns/dns_responder.hpp"
#include "actors/serving/blocking_queries.hpp"
#include "actors/serving/rpc/rpc_server.hpp"
#include "actors/transport/carrier.hpp"

#include "tests/support/stand_ins.hpp"

#include <doctest/doctest.h>

#include <set>

namespace praetor::actors {

/// Addresses that are reached, and those that are not.
struct rpc_carrier final : io::carrier {
  std::map<std::string, caf::actor> rpc_servers;
  std::set<std::string> reached;
  caf::actor reach(const std::string& address, caf::atom_value name,
                   io::priority) override {
    reached.insert(address);
    return name == rpc_server_name ? rpc_servers.at(address)
                                   : rpc_servers.at("gateway");
  }
  void offer(caf::atom_value, caf::actor) override {}
  void start() override {}
  void stop() override {}
};

/// A server's portal, with the server behind it.
struct rpc_server_fixture {
  tests::actor_world world;
  tests::fake_raft raft{world};
  response_cache readers{raft.readers};
  serving_parts serving;
  rpc_carrier to_leader;
  rpc_server_actor there;

  explicit rpc_server_fixture(const std::string& datacenter = "dc1") {
    serving.readers = &readers;
    serving.time = &world.time;
    auto node_context = std::make_shared<http::node_context>();
    node_context->datacenter = datacenter;
    node_context->make_id = [] { return tests::uuid_of('1'); };
    serving.node_context = std::move(node_context);
    serving.cluster = raft.gate();
    serving.watches =
        world.spawn(blocking_queries, &readers,
                    static_cast<clock*>(&world.time), std::uint64_t{1});
    raft.listeners.push_back(
        caf::actor_cast<state_listener_actor>(serving.watches));
    auto parts = std::make_shared<rpc_server_parts>();
    parts->with = &serving;
    parts->carrier = &to_leader;
    auto rules = std::make_shared<dns::settings>();
    rules->datacenter = datacenter;
    raft.readers->gossip.set_datacenters({datacenter});
    parts->dns =
        world.spawn(dns_responder, std::shared_ptr<const dns::settings>(rules),
                    raft.readers, std::uint64_t{1}, dns_helpers{});
    there = world.spawn(rpc_server, std::move(parts));
  }

  tests::reply_ptr<remote_reply> ask(std::string method, std::string target,
                                     std::string body = {},
                                     std::uint64_t ticket = 1) {
    return world.ask<remote_reply>(there, at::call::value,
                                   remote_request{ticket,
                                                  "web1",
                                                  std::move(method),
                                                  std::move(target),
                                                  {},
                                                  std::move(body)});
  }
};

} // namespace praetor::actors

// A client agent leaves a server that does not respond, if another one does.

#include "actors/lookups/servers/server_client.hpp"
#include "actors/raft/leader_requests.hpp"
#include "actors/serving/rpc/status_probe.hpp"

#include "tests/support/actor_world.hpp"
#include "tests/support/proposals.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace server_failover_test {

using namespace std::chrono_literals;

struct fake_server {
  bool responds = true;
  bool confirms_leader = true;
  bool responds_to_pings = true;
  bool returns_withdrawn = false;
  int requests = 0;
  int probes = 0;
  int status_probes = 0;
  bool is_current = true;
  agent::service_level level = agent::service_level::full;
  modify_index applied = UINT64_MAX;
  modify_index last_min_index = 0;
  server_tag tag{};
  std::string last_target;
  caf::typed_response_promise<remote_reply> held;
  caf::typed_response_promise<model::outcome> held_sync;
  caf::actor actor;

  caf::message_handler handlers(caf::event_based_actor* self) {
    return {
        [=, this](at::call, const remote_request& request) {
          auto promise = self->make_response_promise<remote_reply>();
          if (known_index_in(request)) {
            ++status_probes;
            if (responds_to_pings)
              promise.deliver(to_reply({level, is_current}, storage::state()));
            return promise;
          }
          ++requests;
          last_target = request.target;
          held = promise;
          const auto terms = terms_of(request, tag);
          last_min_index = terms.min_index.value_or(0);
          if ((!is_current && terms.requires_current) ||
              last_min_index > applied)
            held.deliver(reply(no_leader()));
          else if (responds)
            held.deliver(reply({errc::ok, {}}));
          return promise;
        },
        [=, this](at::propose, const proposal&, const agent_credentials&) {
          return held_sync = self->make_response_promise<model::outcome>();
        },
        [=, this](at::probe) {
          ++probes;
          auto promise = self->make_response_promise<read_index_reply>();
          if (confirms_leader)
            promise.deliver(read_index_reply{{errc::ok, {}}, {}});
          return promise;
        },
        [this](at::unwatch, std::uint64_t) {
          if (returns_withdrawn)
            held.deliver(reply(no_leader()));
        },
    };
  }

  static remote_reply reply(error failure) {
    remote_reply response;
    response.status = failure.code == errc::ok ? 200 : 500;
    response.body = failure.text;
    response.failure = std::move(failure);
    return response;
  }
};

struct fake_servers final : io::carrier {
  std::map<std::string, fake_server> by_address;
  span distance{};
  bool uses_control_lane = false;

  caf::actor reach(const std::string& address, caf::atom_value /*name*/,
                   io::priority lane) override {
    uses_control_lane |= lane == io::priority::control;
    return by_address.at(address).actor;
  }
  void offer(caf::atom_value /*name*/, caf::actor /*actor*/) override {}
  span round_trip(const std::string& /*address*/) override { return distance; }
  void start() override {}
  void stop() override {}
};

remote_reply response_of(const tests::reply_ptr<remote_reply>& request) {
  REQUIRE(request->value);
  return request->value.value_or(remote_reply{});
}

/// A client agent that has just started, and five servers that it may join.
struct starting_fixture {
  tests::actor_world world;
  fake_servers servers;
  server_list known;
  cluster_client_actor gateway;

  starting_fixture() {
    for (const auto* name : {"a", "b", "c", "d", "e"}) {
      auto& server = servers.by_address[name];
      server.actor = world.stand_in<caf::actor>(
          [&server](auto* self) { return server.handlers(self); });
      auto& record = known.servers.emplace_back();
      record.id = record.address = name;
      record.name = name;
      server.tag = tag_of_server(name, "");
    }
    auto parts = std::make_shared<server_client_parts>();
    parts->readers = std::make_shared<shared_state>();
    parts->time = &world.time;
    parts->carrier = &servers;
    parts->store = std::make_shared<answer_store>(store_settings());
    gateway = world.spawn(server_client, std::move(parts));
  }

  void join() { world.tell(gateway, at::update::value, known); }

  tests::reply_ptr<remote_reply> call(const char* method,
                                      const char* target = "/v1/kv/a") {
    return world.ask<remote_reply>(
        gateway, at::call::value,
        remote_request{9, "web1", method, target, {}, {}});
  }
};

/// The agent has joined, and its server `current` has stopped responding.
struct failover_fixture : starting_fixture {
  fake_server* current = nullptr;

  failover_fixture() {
    join();
    call("PUT");
    for (auto& [name, server] : servers.by_address)
      if (std::exchange(server.requests, 0) > 0)
        current = &server;
    current->responds = current->confirms_leader = false;
  }

  int elsewhere(int fake_server::*counter) {
    int sum = 0;
    for (auto& [name, server] : servers.by_address)
      sum += &server == current ? 0 : server.*counter;
    return sum;
  }

  void set_others_confirm(bool confirms) {
    for (auto& [name, server] : servers.by_address)
      server.confirms_leader = confirms && &server != current;
  }
};

TEST_CASE_FIXTURE(starting_fixture, "requests wait for the first join") {
  const auto read = call("GET");
  const auto write = call("PUT");
  world.pass(first_join_wait / 2);
  join();
  world.pass(leader_retry);
  CHECK(response_of(read).status == 200);
  CHECK(response_of(write).status == 200);
}

TEST_CASE_FIXTURE(starting_fixture, "requests wait no longer without a join") {
  const auto write = call("PUT");
  world.pass(first_join_wait + leader_retry);
  CHECK(response_of(write).failure.text == "No known Consul servers");
  CHECK(response_of(call("GET")).failure.text == "No known Consul servers");
}

TEST_CASE_FIXTURE(failover_fixture,
                  "requests do not wait after gossip has dropped all servers") {
  const auto query = call("GET", "/v1/kv/a?index=5");
  world.pass(first_join_wait);
  world.tell(gateway, at::update::value, server_list{});
  world.pass(1s);
  world.inside(current->actor, [this] {
    remote_reply change{.status = 200, .facts = {.state_index = 6}};
    seal(change);
    current->held.deliver(change);
  });
  REQUIRE(response_of(query).status == 200);
  CHECK(response_of(call("PUT")).failure.text == "No known Consul servers");
}

TEST_CASE_FIXTURE(failover_fixture, "a write at a lost server fails in time, "
                                    "and the next goes to another server") {
  current->responds_to_pings = false;
  auto write = call("PUT");
  world.pass(lost_write_wait - leader_retry);
  CHECK(write->pending());
  world.pass(3 * leader_retry);
  CHECK(response_of(write).failure.code == errc::in_doubt);
  CHECK(elsewhere(&fake_server::requests) == 0);
  CHECK(response_of(call("PUT")).status == 200);
}

TEST_CASE_FIXTURE(failover_fixture, "what is safe to repeat succeeds at "
                                    "another server") {
  tests::reply_ptr<remote_reply> response;
  SUBCASE("a read") {
    response = call("GET");
  }
  SUBCASE("a session renewal") {
    response = call("PUT", "/v1/session/renew/1");
  }
  SUBCASE("a write that a server without a leader returns") {
    current->returns_withdrawn = true;
    response = call("PUT");
  }
  world.pass(500ms);
  CHECK(response_of(response).status == 200);
  CHECK(elsewhere(&fake_server::requests) == 1);
}

TEST_CASE_FIXTURE(failover_fixture,
                  "a slow write stays with a server that responds to pings") {
  current->confirms_leader = true;
  auto write = call("PUT");
  world.pass(5s);
  CHECK(write->pending());
  CHECK(elsewhere(&fake_server::probes) == 0);
  current->confirms_leader = false;
  world.pass(1s);
  CHECK(write->pending());
  current->responds_to_pings = false;
  world.pass(1s);
  CHECK(write->value);
}

TEST_CASE_FIXTURE(failover_fixture,
                  "the agent's own write leaves a server that "
                  "is cut off from the leader") {
  auto command = tests::received_proposal("check");
  command.credentials = std::make_shared<const agent_credentials>();
  auto sync = world.ask<model::outcome>(gateway, at::propose::value, command);
  auto write = call("PUT");
  CHECK(sync->pending());
  world.pass(2 * lost_write_wait);
  CHECK(sync->value.value_or(model::outcome{}).failure.code == errc::in_doubt);
  CHECK(write->pending());
}

TEST_CASE_FIXTURE(failover_fixture,
                  "on a slow network, a write is presumed lost later") {
  for (int i = 0; i < 100; ++i) {
    call("PUT");
    world.pass(100ms);
    world.inside(current->actor, [this] {
      current->held.deliver(fake_server::reply({errc::ok, {}}));
    });
  }
  current->responds_to_pings = false;
  auto write = call("PUT");
  world.pass(2 * lost_write_wait);
  CHECK(write->pending());
  world.pass(2 * lost_write_wait);
  CHECK(write->value);
}

TEST_CASE_FIXTURE(failover_fixture,
                  "a write waits while no server has a leader") {
  set_others_confirm(false);
  current->responds_to_pings = false;
  auto write = call("PUT");
  world.pass(3s);
  CHECK(write->pending());
  set_others_confirm(true);
  world.pass(2s);
  CHECK(write->value);
}

TEST_CASE_FIXTURE(failover_fixture,
                  "a blocking query stays while its server "
                  "is current, and then moves with its wait") {
  auto query = call("GET", "/v1/kv/a?wait=2m&index=5");
  world.pass(1min);
  CHECK(query->pending());
  CHECK(current->probes == 0);
  CHECK(elsewhere(&fake_server::status_probes) == 0);
  current->is_current = false;
  world.pass(500ms);
  CHECK(response_of(query).status == 200);
  CHECK(std::ranges::any_of(servers.by_address, [](const auto& entry) {
    const auto& target = entry.second.last_target;
    return target.starts_with("/v1/kv/a?wait=59") &&
           target.ends_with("ms&index=5");
  }));
}

TEST_CASE_FIXTURE(failover_fixture, "a canceled query does not move") {
  auto query = call("GET", "/v1/kv/a?index=5");
  world.tell(gateway, at::unwatch::value, std::uint64_t{9});
  current->is_current = false;
  world.pass(1s);
  CHECK_FALSE(query->pending());
  CHECK(elsewhere(&fake_server::requests) == 0);
}

TEST_CASE_FIXTURE(failover_fixture, "a read gets a current server if there is "
                                    "one, and otherwise any") {
  current->responds = true;
  current->is_current = false;
  int moved = 1;
  SUBCASE("one is behind") {}
  SUBCASE("all are behind") {
    moved = 0;
    for (auto& [name, server] : servers.by_address)
      server.is_current = false;
  }
  auto read = call("GET", "/v1/kv/a?stale");
  world.pass(300ms);
  CHECK(response_of(read).status == 200);
  CHECK(elsewhere(&fake_server::requests) == moved);
}

TEST_CASE_FIXTURE(failover_fixture,
                  "a write stays at a server that is only behind") {
  current->confirms_leader = true;
  current->is_current = false;
  auto write = call("PUT");
  world.pass(5s);
  CHECK(write->pending());
  CHECK(response_of(call("PUT")).status == 200);
}

TEST_CASE_FIXTURE(starting_fixture, "a read follows the host's write, even if "
                                    "all servers were behind just before") {
  join();
  const auto write = [&](modify_index index) {
    for (auto& [name, server] : servers.by_address) {
      server.responds = false;
      server.applied = index;
      server.requests = 0;
    }
    const auto written = call("PUT");
    for (auto& [name, server] : servers.by_address) {
      server.responds = true;
      if (server.requests > 0)
        world.inside(server.actor, [&held = server.held, index] {
          remote_reply reply{.status = 200, .facts = {.changed_at = index}};
          reply.facts.read_from = index;
          seal(reply);
          held.deliver(reply);
        });
    }
    REQUIRE(response_of(written).status == 200);
  };
  const auto min_index_of_read = [&] {
    for (auto& [name, server] : servers.by_address)
      server.last_min_index = UINT64_MAX;
    remote_request request{9, "web1", "GET", "/v1/kv/a?stale", {}, {}};
    request.plan.subject_index = 5;
    const auto read =
        world.ask<remote_reply>(gateway, at::call::value, request);
    world.pass(5s);
    REQUIRE(response_of(read).status == 200);
    modify_index lowest = UINT64_MAX;
    for (const auto& [name, server] : servers.by_address)
      lowest = std::min(lowest, server.last_min_index);
    return lowest;
  };
  write(9);
  for (auto& [name, server] : servers.by_address) {
    server.level = agent::service_level::stale_reads;
    server.is_current = server.confirms_leader = false;
    server.applied = 5;
  }
  REQUIRE(min_index_of_read() == 5);
  write(10);
  CHECK(min_index_of_read() == 10);
}

TEST_CASE_FIXTURE(failover_fixture, "a renewal bypasses large writes") {
  call("PUT", "/v1/session/renew/1");
  CHECK_FALSE(servers.uses_control_lane);
  world.ask<remote_reply>(
      gateway, at::call::value,
      remote_request{
          1, "web1", "PUT", "/v1/kv/a", {}, std::string(99999, 'x')});
  call("PUT", "/v1/session/renew/1");
  CHECK(servers.uses_control_lane);
}

TEST_CASE_FIXTURE(failover_fixture, "only identical reads share an RPC") {
  current->responds = true;
  remote_request first{1, "web1", "GET", "/v1/kv/a", {}, {}};
  auto second = first;
  second.ticket = 2;
  int rpcs = 2;
  SUBCASE("identical reads") {
    rpcs = 1;
  }
  SUBCASE("another key") {
    second.target += "b";
  }
  SUBCASE("another token") {
    second.headers.push_back({"X-Consul-Token", "secret"});
  }
  SUBCASE("writes") {
    first.method = second.method = "PUT";
  }
  SUBCASE("prepared queries") {
    first.target = second.target = "/v1/query/web/execute";
  }
  auto early =
      world.post_request<remote_reply>(gateway, at::call::value, first);
  auto late = world.ask<remote_reply>(gateway, at::call::value, second);
  CHECK(current->requests == rpcs);
  CHECK(response_of(early).status == 200);
  CHECK(response_of(late).status == 200);
}

TEST_CASE_FIXTURE(failover_fixture, "a read does not join an RPC in flight") {
  call("GET");
  call("GET");
  CHECK(current->requests == 2);
}

TEST_CASE_FIXTURE(failover_fixture, "a shared RPC moves to another server") {
  remote_request read{1, "web1", "GET", "/v1/kv/a", {}, {}};
  auto early = world.post_request<remote_reply>(gateway, at::call::value, read);
  auto late = call("GET");
  world.pass(500ms);
  CHECK(response_of(early).status == 200);
  CHECK(response_of(late).status == 200);
  CHECK(elsewhere(&fake_server::requests) == 1);
}

TEST_CASE_FIXTURE(failover_fixture,
                  "a distant server has time for retransmissions") {
  servers.distance = 600ms;
  current->responds_to_pings = false;
  auto write = call("PUT");
  world.pass(3 * servers.distance);
  CHECK(current->probes == 0);
  world.pass(5s);
  CHECK(write->pending());
  CHECK(response_of(call("PUT")).status == 200);
  world.pass(5s);
  CHECK(response_of(write).failure.code == errc::in_doubt);
}

TEST_CASE_FIXTURE(starting_fixture,
                  "an agent that joins contacts only one of the servers") {
  for (const auto& server : std::exchange(known.servers, {})) {
    known.servers.push_back(server);
    join();
  }
  world.pass(1s);
  CHECK(std::ranges::count_if(servers.by_address, [](const auto& entry) {
          return entry.second.status_probes > 0;
        }) == 1);
}

} // namespace server_failover_test
} // namespace praetor::actors

// Whole servers whose appliers are stalled, as they are by a large command.

#include "actors/sim/world.hpp"
#include "storage/state/codec.hpp"

#include <doctest/doctest.h>
#include <spdlog/fmt/fmt.h>
#include <spdlog/spdlog.h>

namespace apply_backlog_test {

using namespace praetor;
using namespace praetor::actors::sim;
using namespace std::chrono_literals;

using response_ptr = std::shared_ptr<std::optional<told>>;

world_options three_servers() {
  spdlog::set_level(spdlog::level::off);
  world_options options;
  options.nodes = 3;
  options.is_audited = false;
  return options;
}

asked write_of(model::command command) {
  return {.is = asked::write, .command = std::move(command)};
}

asked put(std::size_t bytes = 1) {
  return write_of(model::kv_operation{.verb = model::kv_verb::set,
                                      .key = "key",
                                      .value = std::string(bytes, 'x')});
}

session_id id_of(std::size_t number) {
  return fmt::format("ffffffff-0000-4000-8000-{:012x}", number);
}

asked acquire(std::size_t session) {
  return write_of(model::kv_operation{
      .verb = model::kv_verb::lock, .key = "lock", .session = id_of(session)});
}

asked create_session(std::size_t number, const char* ttl, span exact_ttl = {}) {
  model::session_create command;
  command.session.id = id_of(number);
  command.session.node = "host";
  command.session.ttl = ttl;
  command.session.lock_delay = 15s;
  command.ttl = exact_ttl;
  return write_of(command);
}

struct backlog_fixture {
  backlog_fixture() {
    REQUIRE(cluster.begin());
    REQUIRE(cluster.run_for(1s));
    leader = cluster.leader().value_or(0);
    follower = (leader + 1) % cluster.size();
    model::catalog_register host;
    host.node.name = "host";
    host.node.address = "10.1.1.1";
    call(leader, write_of(host));
  }

  response_ptr send(std::size_t server, asked request) {
    auto response = std::make_shared<std::optional<told>>();
    request.answer = [response](const told& given) { *response = given; };
    cluster.at(server).ask(std::make_shared<const asked>(std::move(request)));
    cluster.after_event();
    return response;
  }
  told await(const response_ptr& response) {
    REQUIRE(cluster.run_until([&] { return response->has_value(); }, 60s));
    return response->value_or(told());
  }
  told call(std::size_t server, asked request) {
    auto response = await(send(server, std::move(request)));
    REQUIRE_MESSAGE(response.is == told::done, response.why.text);
    REQUIRE(response.outcome.failure.code == errc::ok);
    return response;
  }
  /// Returns the response to the write that the server is stuck at.
  response_ptr stall(std::size_t server, span duration) {
    cluster.run_for(100ms);
    cluster.at(server).stall_applier(duration);
    auto response = send(leader, put());
    cluster.run_for(100ms);
    return response;
  }
  /// Like a client library, it sends a renewal only after the last response.
  void keep_renewing(std::size_t server, span duration) {
    for (auto end = cluster.time.now() + duration; cluster.time.now() < end;) {
      call(server, {.is = asked::renew, .session = id_of(0)});
      cluster.run_for(400ms);
    }
  }
  std::size_t session_count() {
    return cluster.at(leader).newest()->catalog.sessions().size();
  }
  const raft::core& core(std::size_t server) {
    return *cluster.at(server).core();
  }

  world cluster{three_servers()};
  std::size_t leader = 0;
  std::size_t follower = 0;
};

TEST_CASE("a backlog costs no election and no renewed session") {
  for (span exact_ttl : {0s, 1s})
    for (bool is_leader_stalled : {true, false}) {
      CAPTURE(exact_ttl.count());
      CAPTURE(is_leader_stalled);
      backlog_fixture servers;
      auto first_term = servers.core(servers.leader).current_term();
      servers.call(servers.leader, create_session(0, "1s", exact_ttl));
      servers.stall(is_leader_stalled ? servers.leader : servers.follower, 5s);
      servers.keep_renewing(servers.follower, 7s);
      CHECK(servers.session_count() == 1);
      CHECK(servers.core(servers.leader).current_term() == first_term);
      servers.cluster.run_for(3s);
      CHECK(servers.session_count() == 0);
    }
}

TEST_CASE_FIXTURE(backlog_fixture,
                  "a new leader's backlog expires no session") {
  call(leader, create_session(0, "1s", 1s));
  stall(follower, 4s);
  cluster.at(leader).transfer_leadership(cluster.at(follower).id());
  cluster.after_event();
  keep_renewing(leader, 6s);
  CHECK(core(follower).is_leader());
  CHECK(session_count() == 1);
}

TEST_CASE_FIXTURE(backlog_fixture, "a restore expires no renewed session") {
  call(leader, create_session(0, "1s", 1s));
  model::restore_part restore{.id = "restore", .last = true};
  storage::state_encoder encoder(*cluster.at(leader).newest());
  for (auto chunk = encoder.next(); !chunk.empty(); chunk = encoder.next())
    restore.bytes += chunk;
  restore.bytes = storage::compress_state(restore.bytes);
  keep_renewing(leader, 2s);
  auto last_part = restore;
  last_part.number = 1;
  last_part.bytes = restore.bytes.substr(10);
  restore.bytes.resize(10);
  restore.last = false;
  call(leader, write_of(restore));
  cluster.at(leader).stall_applier(900ms);
  call(leader, write_of(last_part));
  cluster.run_for(500ms);
  CHECK(session_count() == 1);
}

TEST_CASE_FIXTURE(backlog_fixture, "a backlog moves no reads to the leader") {
  stall(follower, 3s);
  cluster.run_for(2s);
  const auto& shared = *cluster.at(follower).handles().readers;
  CHECK(shared.raft.is_backlogged());
  CHECK(!shared.is_lagging_follower());
}

TEST_CASE_FIXTURE(backlog_fixture, "a read waits for a long backlog") {
  stall(leader, 10s);
  asked read;
  read.query.kind = model::query_kind::kv_get;
  read.query.name = "key";
  auto response = send(leader, read);
  cluster.run_for(9s);
  CHECK(!response->has_value());
  CHECK(cluster.at(leader).handles().readers->raft.apply_lag() > 8s);
  CHECK(await(response).is == told::done);
}

TEST_CASE_FIXTURE(backlog_fixture,
                  "a committed write succeeds after its leader has changed") {
  auto response = stall(leader, 5s);
  cluster.at(leader).transfer_leadership({});
  cluster.after_event();
  CHECK(await(response).is == told::done);
  CHECK(!core(leader).is_leader());
}

TEST_CASE_FIXTURE(backlog_fixture, "a backlog does not bypass the lock delay") {
  call(leader, create_session(0, ""));
  call(leader, create_session(1, ""));
  REQUIRE(call(leader, acquire(0)).outcome.accepted);
  stall(leader, 4s);
  send(leader, write_of(model::session_destroy{id_of(0)}));
  cluster.run_for(2s);
  CHECK(!call(leader, acquire(1)).outcome.accepted);
}

TEST_CASE_FIXTURE(backlog_fixture, "the lock delay starts with the expiry") {
  call(leader, create_session(1, ""));
  call(leader, create_session(0, "1s"));
  REQUIRE(call(leader, acquire(0)).outcome.accepted);
  cluster.run_for(1600ms);
  stall(leader, 900ms);
  cluster.run_for(400ms);
  CHECK(!call(leader, acquire(1)).outcome.accepted);
}

TEST_CASE_FIXTURE(backlog_fixture, "a new leader keeps the lock delay") {
  call(leader, create_session(0, ""));
  call(leader, create_session(1, ""));
  REQUIRE(call(leader, acquire(0)).outcome.accepted);
  stall(follower, 3s);
  call(leader, write_of(model::session_destroy{id_of(0)}));
  cluster.at(leader).transfer_leadership(cluster.at(follower).id());
  cluster.after_event();
  cluster.run_for(500ms);
  CHECK(!call(leader, acquire(1)).outcome.accepted);
}

TEST_CASE_FIXTURE(backlog_fixture, "many sessions expire in bounded steps") {
  for (std::size_t i = 0; i < actors::expiries_in_flight_max + 20; ++i)
    send(leader, create_session(i, "1s"));
  stall(leader, 4s);
  auto before = core(leader).last_index().value;
  cluster.run_for(3s);
  CHECK(core(leader).last_index().value - before ==
        actors::expiries_in_flight_max);
  cluster.run_for(2s);
  CHECK(session_count() == 0);
}

#ifndef PRAETOR_UNOPTIMIZED // too slow for this much data

TEST_CASE_FIXTURE(backlog_fixture, "a backlog is bounded by bytes") {
  constexpr std::size_t value_bytes = std::size_t{512} << 10;
  constexpr auto writes_max = actors::apply_backlog_bytes_max / value_bytes;
  stall(follower, 1h);
  stall(leader, 1h);
  for (std::size_t i = 0; i < writes_max; ++i) {
    send(leader, put(value_bytes));
    cluster.run_for(20ms);
  }
  CHECK(await(send(leader, put())).why.code == errc::unavailable);
  cluster.at(leader).stall_applier({});
  cluster.run_for(1s);
  for (std::size_t i = 0; i < writes_max + 10; ++i)
    call(leader, put(value_bytes));
  auto last = core(leader).last_index();
  CHECK(core(follower).last_index().value + 5 < last.value);
  cluster.at(follower).stall_applier({});
  CHECK(cluster.run_until(
      [&] { return cluster.at(follower).newest()->applied >= last.value; },
      10s));
}

#endif

} // namespace apply_backlog_test

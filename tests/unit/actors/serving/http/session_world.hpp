#pragma once

// HTTP sessions among stand-ins: clients write bytes to them and read what
// comes back.

#include "actors/serving/blocking_queries.hpp"
#include "actors/serving/http/http_session.hpp"
#include "tests/support/fake_stream.hpp"
#include "tests/support/stand_ins.hpp"

#include <doctest/doctest.h>

namespace praetor::actors::session_world {

inline bool has(const std::string& text, const std::string& part) {
  return text.find(part) != std::string::npos;
}

struct session_fixture {
  tests::agent_log agent;
  tests::session_log sessions;
  log_hub log;
  std::string date = "Thu, 01 Jan 1970 00:00:00 GMT";
  http_services services;
  tests::actor_world world;
  tests::fake_raft raft{world};
  response_cache cache{raft.readers};

  session_fixture() {
    services.readers = &cache;
    services.time = &world.time;
    services.date = &date;
    auto node_context = std::make_shared<http::node_context>();
    node_context->make_id = [] { return tests::uuid_of('9'); };
    services.node_context = node_context;
    services.cluster = tests::record_sessions(world, sessions, raft.handle);
    services.agent = tests::record_agent(world, agent);
    services.watches =
        world.spawn(blocking_queries, &cache, static_cast<clock*>(&world.time),
                    std::uint64_t{1});
    services.log = &log;
    raft.listeners.push_back(
        caf::actor_cast<state_listener_actor>(services.watches));
    world.settle();
  }
  // Sessions that still wait speak to the others as they end.
  ~session_fixture() {
    for (auto& one : open)
      world.kill(one);
  }

  struct connected {
    http_session_actor actor;
    std::shared_ptr<tests::client_side> client;
  };
  std::vector<http_session_actor> open;

  connected connect(bool is_ready = true) {
    connected made;
    made.client = std::make_shared<tests::client_side>();
    made.client->is_ready = is_ready;
    made.actor =
        world.spawn(http_session, static_cast<const http_services*>(&services));
    auto stream = std::make_shared<std::unique_ptr<io::byte_stream>>(
        std::make_unique<tests::fake_stream>(made.client));
    world.tell(made.actor, at::adopt::value, stream_handover{stream});
    open.push_back(made.actor);
    return made;
  }
  void send(connected& to, std::string bytes) {
    world.tell(
        to.actor, at::received::value,
        received_bytes{std::make_shared<const std::string>(std::move(bytes))});
  }
  void hang_up(connected& from) { world.tell(from.actor, at::closed::value); }
  void send_get(connected& to, const std::string& target) {
    send(to, "GET " + target + " HTTP/1.1\r\nHost: x\r\n\r\n");
  }
  void send_put(connected& to, const std::string& target,
                const std::string& body) {
    send(to, put_text(target, body));
  }
  static std::string put_text(const std::string& target,
                              const std::string& body) {
    return "PUT " + target + " HTTP/1.1\r\nHost: x\r\nContent-Length: " +
           std::to_string(body.size()) + "\r\n\r\n" + body;
  }
  const blocking_queries_state& watches() {
    return static_cast<blocking_queries_ptr>(
               caf::actor_cast<caf::abstract_actor*>(services.watches))
        ->state;
  }
};

/// The same with access control, a root token and one that writes below web/.
struct access_fixture : session_fixture {
  access_control access{[] {
                          access_rules rules;
                          rules.allows_by_default = false;
                          rules.datacenter = "dc1";
                          rules.node = "n1";
                          return rules;
                        }(),
                        std::make_shared<token_store>(own_tokens{}),
                        &world.time};

  access_fixture() {
    services.access = &access;
    auto about = std::make_shared<http::node_context>(*services.node_context);
    about->acl = true; // routes pass tokens on
    services.node_context = about;
    services.bounds.open_body_bytes = 100;
    change(model::acl_begin{"root", "10000000-0000-4000-8000-000000000001", 1});
    model::acl_policy_put policy;
    policy.policy.id = "10000000-0000-4000-8000-000000000002";
    policy.policy.name = "web";
    policy.policy.rules = R"(key_prefix "web/" { policy = "write" })";
    change(policy);
    model::acl_token_put writer;
    writer.token.accessor = "10000000-0000-4000-8000-000000000003";
    writer.token.secret = "10000000-0000-4000-8000-000000000004";
    writer.policies = {{"", "web"}};
    change(writer);
  }
  void change(decltype(model::acl_change::what) what) {
    REQUIRE(raft.put(model::acl_change{what}).failure.text == "");
  }
  static std::string head(const std::string& target, const std::string& more) {
    return "PUT " + target + " HTTP/1.1\r\nHost: x\r\nContent-Length: 1000" +
           "\r\n" + more + "\r\n";
  }
};

} // namespace praetor::actors::session_world

// The life of a peering, with a fault at every proposal, leadership check and
// frame of either cluster.

#include "http/records/peering/token.hpp"
#include "protocol/model/mesh/mesh_change.hpp"
#include "tests/sim/peering_world.hpp"
#include "tests/support/certificates.hpp"

#include <doctest/doctest.h>
#include <spdlog/spdlog.h>

namespace handshake_simulation {

using verb = actors::peering_request::verb_of;

model::peering_ptr record_in(const cluster& side) {
  auto stored = storage::find_peer(side.state, "peer");
  return stored ? stored->peering : nullptr;
}

std::string secret_of(const cluster& side) {
  auto record = record_in(side);
  return record ? record->secrets.active : "";
}

void change_mesh(cluster& side, const model::mesh_change& change) {
  REQUIRE(side.commit(model::mesh_command{encode_change(change)}));
}

struct world {
  timeline time;
  cluster acceptor{time};
  cluster dialer{time};
  std::set<std::string> token_secrets; // all that were ever stored
  std::set<std::string> stream_secrets;
  int exported_port = 0;

  world() {
    spdlog::set_level(spdlog::level::off);
    start(acceptor, "acceptor", dialer);
    start(dialer, "dialer", acceptor);
  }

  static void start(cluster& side, const std::string& name, cluster& other) {
    static const auto root = tests::make_authority().certificate;
    side.other = &other;
    side.config.datacenter = name;
    side.config.addresses.advertise_wan = "127.0.0.1";
    side.elect();
    change_mesh(side,
                model::authority_set{name,
                                     "consul",
                                     "{}",
                                     false,
                                     {{.id = "root", .certificate = root}}});
    model::exported_services exports;
    exports.services.push_back({"web", "", {{"", "peer", ""}}});
    change_mesh(side, model::config_put{{"default", exports}});
  }

  void check_safety() {
    auto record = record_in(acceptor);
    if (!record)
      return;
    const auto& [token, pending, active] = record->secrets;
    token_secrets.insert(token);
    stream_secrets.insert({pending, active});
    if (auto secret = secret_of(dialer);
        !secret.empty() && secret != pending && secret != active)
      FAIL("the dialer is locked out");
  }

  void run_until(const std::string& goal,
                 const std::function<bool()>& is_reached) {
    for (auto deadline = time.now + 60s; !is_reached(); check_safety()) {
      if (time.now > deadline)
        FAIL("timed out waiting for ", goal);
      auto event = time.events.extract(time.events.begin());
      time.now = event.key();
      event.mapped()();
    }
  }

  result<std::string> call(cluster& side, verb action,
                           const std::string& token = {}) {
    std::optional<result<std::string>> reply;
    auto& leader = side.leader();
    leader.manager.execute({.verb = action, .name = "peer", .token = token},
                           [&](const auto& outcome) {
                             REQUIRE(!reply);
                             reply = outcome;
                           });
    run_until("a reply", [&] { return reply || leader.has_crashed; });
    return reply.value_or(server::injected());
  }

  // A run has at most two faults.
  static std::string
  retry(const std::function<result<std::string>()>& attempt) {
    auto reply = attempt();
    for (int retries = 0; !reply; ++retries) {
      REQUIRE_MESSAGE(retries < 2, reply.failure().text);
      reply = attempt();
    }
    return *reply;
  }

  std::string generate_token() {
    return retry([&] { return call(acceptor, verb::generate_token); });
  }

  void establish() {
    retry([&] {
      auto reply = call(dialer, verb::establish, generate_token());
      if (reply)
        return reply;
      // A new token is valid, even if the exchange has to be repeated.
      REQUIRE(reply.failure().code != errc::denied);
      dialer.commit_late_proposal();
      if (!secret_of(dialer).empty())
        await_stream();
      return reply;
    });
  }

  // Requires a single connection that carries changes in both directions.
  void await_stream() {
    ++exported_port;
    for (auto* side : {&acceptor, &dialer})
      REQUIRE(side->commit(model::catalog_register{
          .node = {.name = "node", .address = "127.0.0.1"},
          .service = model::service{
              .id = "web", .name = "web", .port = exported_port}}));
    auto is_active = [&](cluster& side) {
      auto imported =
          storage::catalog_of(side.state, "peer").service("node", "web");
      return imported && imported->port == exported_port &&
             side.leader().sockets.size() == 1 &&
             record_in(side)->state == model::peering_state::active;
    };
    run_until("the stream", [&] {
      return is_active(acceptor) && is_active(dialer) &&
             secret_of(acceptor) == secret_of(dialer);
    });
  }

  void require_denied(const std::string& stream_secret,
                      const std::string& token_secret) {
    peering::frame_reader reader;
    std::optional<peering::frame> reply;
    auto client = std::make_shared<endpoint>(endpoint{[&](const auto& input) {
      REQUIRE(input);
      reader.append(*input);
      reply = *reader.next(peering::frame_bytes_max);
    }});
    acceptor.leader().accept(client);
    client->send(time, encode_frame(peering::hello{record_in(dialer)->peer_id,
                                                   stream_secret, token_secret,
                                                   "dialer"}));
    run_until("the denial", [&] { return reply.has_value(); });
    const auto* farewell = std::get_if<peering::goodbye>(&*reply);
    REQUIRE((farewell && farewell->is_denied));
    client->send(time, server::injected());
  }

  // Ends the faults, and offers every secret but the current one.
  void check_old_secrets() {
    time.plan = nullptr;
    run_until("the last fault",
              [&, end = time.now + 2s] { return time.now > end; });
    for (const auto& secret : token_secrets)
      require_denied(std::string(36, 'x'), secret);
    for (const auto& secret : stream_secrets)
      if (secret != secret_of(dialer))
        require_denied(secret, "");
  }
};

void sweep(bool starts_peered, const std::function<void(world&)>& scenario) {
  tests::for_each_fault([&](tests::fault_plan& plan) {
    world peers;
    if (starts_peered) {
      peers.establish();
      peers.await_stream();
    }
    peers.time.plan = &plan;
    scenario(peers);
    peers.await_stream();
    peers.check_old_secrets();
    peers.await_stream();
  });
}

TEST_CASE("a peering is established despite a fault at every step") {
  sweep(false, [](world& peers) {
    peers.generate_token(); // the next token revokes it
    peers.establish();
  });
}

TEST_CASE("a dialer that stores the peering for its gateways survives faults") {
  sweep(false, [](world& peers) {
    model::mesh_config mesh;
    mesh.peering.emplace().peer_through_mesh_gateways = true;
    change_mesh(peers.dialer, model::config_put{{"mesh", mesh}});
    peers.establish();
  });
}

TEST_CASE("a token of another peering locks out no dialer behind gateways") {
  sweep(false, [](world& peers) {
    model::mesh_config mesh;
    mesh.peering.emplace().peer_through_mesh_gateways = true;
    change_mesh(peers.dialer, model::config_put{{"mesh", mesh}});
    auto* plan = std::exchange(peers.time.plan, nullptr);
    auto token = *http::decode_peering_token(peers.generate_token());
    token.peering_id = "11111111-2222-4333-8444-555555555555";
    peers.establish();
    peers.time.plan = plan;
    REQUIRE(!peers.call(peers.dialer, verb::establish,
                        http::encode_peering_token(token)));
  });
}

TEST_CASE("peers reconnect despite a fault at every step") {
  sweep(true, [](world& peers) { peers.dialer.leader().reset_all(); });
}

TEST_CASE("no fault locks a dialer out while its secret is replaced") {
  sweep(true, [](world& peers) {
    auto previous = secret_of(peers.dialer);
    peers.establish();
    REQUIRE(secret_of(peers.dialer) != previous);
  });
}

TEST_CASE("a secret that was never used is replaced despite every fault") {
  sweep(false, [](world& peers) {
    peers.establish();
    peers.establish();
  });
}

TEST_CASE("a deleted peering is terminated and recreated despite every fault") {
  sweep(true, [](world& peers) {
    world::retry([&] { return peers.call(peers.acceptor, verb::remove); });
    peers.run_until("the termination", [&] {
      return record_in(peers.dialer)->state == model::peering_state::terminated;
    });
    peers.establish();
  });
}

} // namespace handshake_simulation

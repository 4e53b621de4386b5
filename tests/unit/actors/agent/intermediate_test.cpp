#include "actors/agent/agent.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/pki/certificates.hpp"
#include "http/pki/intermediate.hpp"
#include "http/records/mesh/encode_mesh.hpp"
#include "storage/state/mesh/mesh_reads.hpp"
#include "tests/support/stand_ins.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace intermediate_test {

using namespace std::chrono_literals;

constexpr std::uint64_t begin_ms = 1'800'000'000'000;

std::shared_ptr<agent_info> facts_of(const std::string& datacenter) {
  auto facts = std::make_shared<agent_info>();
  facts->node.name = "n";
  facts->node.meta.emplace();
  auto& config = facts->config;
  config.server = true;
  config.datacenter = datacenter;
  config.primary_datacenter = "dc1";
  config.connect.enabled = true;
  return facts;
}

/// The leading server of a datacenter.
struct lone_server {
  tests::actor_world& world;
  tests::probe_log probes;
  tests::fake_raft raft{world};
  std::uint64_t wall_ms = begin_ms;
  agent_actor own;

  lone_server(tests::actor_world& in, const std::string& datacenter,
              datacenters_actor others)
      : world(in) {
    auto parts = std::make_shared<agent_context>();
    parts->info = facts_of(datacenter);
    parts->cluster = raft.gate();
    parts->published = raft.readers;
    parts->lan = tests::lone_prober(world, "n");
    parts->datacenters = std::move(others);
    parts->time = &world.time;
    parts->start_probe = probes.starter();
    parts->wall_ms = [this] { return wall_ms; };
    own = world.spawn(agent, std::move(parts));
    world.tell(own, at::lead::value, true);
  }
  ~lone_server() { world.tell(own, at::stop::value); }

  http::rendered_ptr call(http::agent::request what) {
    http::agent_action asked;
    asked.request = std::move(what);
    auto reply =
        world.ask<http::rendered_ptr>(own, at::call::value, std::move(asked));
    world.pass(10s);
    REQUIRE(reply->value);
    return *reply->value;
  }
  model::mesh_authority_ptr authority() {
    return storage::mesh_of(raft.state()).authority();
  }
};

/// Two datacenters; the second reaches the first by this test.
struct datacenter_pair {
  tests::actor_world world;
  lone_server primary{world, "dc1", {}};
  int signatures = 0;
  bool is_permitted = true;
  bool has_token = true;
  std::string verdicts = R"([{"Allow":true}])";
  std::vector<http::header> headers;
  std::string entries = "[]";
  std::string intentions = "[]";
  std::vector<caf::typed_response_promise<remote_reply>> waiting;
  datacenters_actor router = way_to_primary();
  lone_server secondary{world, "dc2", router};

  datacenters_actor way_to_primary() {
    return world.stand_in<datacenters_actor>(
        [this](caf::event_based_actor* self) {
          return caf::message_handler{
              [this, self](at::call, const std::string& where,
                           const remote_request& asked) {
                CHECK(where == "dc1");
                auto promise = self->make_response_promise<remote_reply>();
                answer(self, promise, asked);
                return promise;
              }};
        });
  }

  /// Fails the blocking queries, so that the secondary reads again.
  void wake() {
    world.inside(router, [&] {
      for (auto& blocked : std::exchange(waiting, {}))
        blocked.deliver(remote_reply());
    });
    world.pass(5s);
  }

  /// Empty unless the secondary's job of that name is failing.
  std::string job_error(const std::string& name) const {
    for (const auto& job : secondary.raft.readers->jobs.records())
      if (job.name == name && job.failing_since)
        return job.last_error;
    return {};
  }

  void answer(caf::event_based_actor* self,
              caf::typed_response_promise<remote_reply> promise,
              const remote_request& asked) {
    remote_reply told;
    told.status = 200;
    told.source.index = primary.raft.state().applied;
    if (asked.method == "PUT") {
      CHECK(asked.target == "/v1/internal/connect/sign-intermediate");
      ++signatures;
      return sign(self, promise, asked.body);
    }
    if (asked.target == "/v1/internal/acl/authorize") {
      told.body = verdicts;
      promise.deliver(told);
      return;
    }
    told.headers = headers;
    if (!asked.target.ends_with("index=0"))
      return waiting.push_back(promise); // nothing changes
    told.body = asked.target.starts_with("/v1/config/") ? entries : intentions;
    if (asked.target.starts_with("/v1/connect/ca/roots")) {
      told.body.clear();
      http::json_writer json(told.body);
      http::write_roots(json, primary.authority());
    }
    if (!has_token) {
      told.status = 403;
      told.body = "ACL not found";
    }
    promise.deliver(told);
  }

  void sign(caf::event_based_actor* self,
            caf::typed_response_promise<remote_reply> promise,
            const std::string& request) {
    if (!is_permitted) {
      remote_reply refused;
      refused.status = 403;
      refused.body = "Permission denied";
      promise.deliver(refused);
      return;
    }
    http::agent_action asked;
    asked.request = http::agent::sign_intermediate{request};
    self->request(caf::actor_cast<caf::actor>(primary.own), caf::infinite,
                  at::call::value, std::move(asked))
        .then([promise](const http::rendered_ptr& given) mutable {
          remote_reply told;
          told.status = given->status;
          told.body = *given->body;
          promise.deliver(told);
        });
  }
};

std::string member(const http::rendered& answer, const char* name) {
  auto value = http::parse_json(*answer.body);
  REQUIRE(value);
  return http::text_at(value->get_object(), name);
}

TEST_CASE_FIXTURE(datacenter_pair, "a secondary datacenter signs by a "
                                   "certificate of the primary") {
  auto leaf = secondary.call(http::agent::leaf_certificate{"web", 0, {}});
  REQUIRE(leaf->status == 200);
  CHECK(member(*leaf, "ServiceURI").ends_with("/ns/default/dc/dc2/svc/web"));
  CHECK(member(*leaf, "ServiceURI").find(primary.authority()->trust_domain()) !=
        std::string::npos);
  auto chain = http::parse_certificates(member(*leaf, "CertPEM"));
  REQUIRE(chain.size() == 2);
  auto root =
      http::parse_certificates(primary.authority()->active()->certificate);
  CHECK(X509_verify(chain[0].get(), X509_get0_pubkey(chain[1].get())) == 1);
  CHECK(X509_verify(chain[1].get(), X509_get0_pubkey(root[0].get())) == 1);
  CHECK(secondary.authority()->active()->private_key !=
        primary.authority()->active()->private_key);
  world.pass(60s);
  CHECK(signatures == 1);
  secondary.wall_ms += 200ull * 24 * 3600 * 1000;
  world.pass(10s);
  CHECK(signatures == 2);
}

TEST_CASE_FIXTURE(datacenter_pair, "without that certificate there are none, "
                                   "and the question is repeated") {
  is_permitted = false;
  auto refused = secondary.call(http::agent::leaf_certificate{"web", 0, {}});
  CHECK(refused->status == 500);
  CHECK(*refused->body == http::no_intermediate_text);
  is_permitted = true;
  world.pass(20s);
  CHECK(secondary.call(http::agent::leaf_certificate{"web", 0, {}})->status ==
        200);
}

TEST_CASE_FIXTURE(datacenter_pair, "only the primary signs for others") {
  auto ask = [](lone_server& server) {
    return server.call(http::agent::sign_intermediate{"zap"});
  };
  CHECK(ask(secondary)->status == 503);
  auto refused = ask(primary);
  CHECK(refused->status == 500);
  CHECK(*refused->body ==
        "the certificate signing request has no valid signature");
}

TEST_CASE_FIXTURE(
    datacenter_pair,
    "mesh replication reports a deleted token until it is replaced") {
  has_token = false;
  world.pass(5s);
  CHECK(job_error("replication-intentions") == "ACL not found");
  CHECK(job_error("replication-config-entries") == "ACL not found");
  has_token = true;
  world.pass(5s);
  CHECK(job_error("replication-intentions").empty());
}

TEST_CASE_FIXTURE(
    datacenter_pair,
    "mesh replication does not delete a record that it cannot decode") {
  const std::string intention = R"([{"SourceName":"a","DestinationName":"b",
    "ID":"11111111-1111-1111-1111-111111111111","Action":)";
  intentions = intention + R"("deny"}])";
  entries = R"([{"Kind":"mesh"},{"Kind":"service-defaults","Name":"a"},
    {"Kind":"service-defaults","Name":"deleted"}])";
  auto replica = [&]() -> const storage::mesh_table& {
    return storage::mesh_of(secondary.raft.state());
  };
  world.pass(5s);
  REQUIRE(replica().entries().size() == 3);
  REQUIRE(replica().intentions().size() == 1);

  intentions = intention + "{}}]";
  entries = R"([{"Kind":"mesh","Future":1},
    {"Kind":"service-defaults","Name":"a","Future":1},
    {"Kind":"service-defaults","Name":"added"}])";
  wake();
  CHECK(replica().intentions().size() == 1);
  CHECK(replica().find(model::entry_kind::mesh, "mesh"));
  CHECK(replica().find(model::entry_kind::service_defaults, "a"));
  CHECK(replica().find(model::entry_kind::service_defaults, "added"));
  CHECK_FALSE(replica().find(model::entry_kind::service_defaults, "deleted"));
  CHECK(job_error("replication-config-entries")
            .starts_with("failed to decode mesh/mesh: "));
}

TEST_CASE_FIXTURE(datacenter_pair,
                  "a list that ACLs may have filtered deletes nothing") {
  auto count = [&] {
    return storage::mesh_of(secondary.raft.state()).entries().size();
  };
  entries = R"([{"Kind":"service-defaults","Name":"hidden"}])";
  world.pass(5s);
  entries = R"([{"Kind":"service-defaults","Name":"visible"}])";
  SUBCASE("the primary marks the list") {
    headers = {{"X-Consul-Results-Filtered-By-ACLs", "true"}};
  }
  SUBCASE("an earlier release does not") {
    verdicts = R"([{"Resource":"service","Allow":false}])";
  }
  wake();
  CHECK(count() == 2);
  CHECK(job_error("replication-config-entries").find("replication token") !=
        std::string::npos);
  headers.clear();
  verdicts = R"([{"Allow":true}])";
  world.pass(3s);
  CHECK(count() == 1);
  CHECK(job_error("replication-config-entries").empty());
}

TEST_CASE_FIXTURE(datacenter_pair,
                  "a rejected replication write is reported and retried") {
  entries = R"([{"Kind":"service-router","Name":"tcp"}])";
  world.pass(5s);
  CHECK(job_error("replication-config-entries")
            .starts_with("failed to store service-router/tcp: "));
  entries = "[]";
  world.pass(3s);
  CHECK(job_error("replication-config-entries").empty());
}

} // namespace intermediate_test
} // namespace praetor::actors

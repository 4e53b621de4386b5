#include "actors/certificates/keeper.hpp"
#include "actors/certificates/signer.hpp"
#include "http/pki/mesh_certificates.hpp"
#include "protocol/model/mesh/mesh_change.hpp"
#include "storage/state/mesh/mesh_reads.hpp"
#include "tests/support/stand_ins.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace certificates_test {

using namespace std::chrono_literals;

const std::string cluster_id = "0a6cee96-db57-7716-99c7-d5a5dd8fddea";
constexpr std::int64_t now = 1'800'000'000;

/// A server that signs, and the client agent "web1" that asks it.
struct signing_fixture {
  // Of the servers that the client's gateway was told.
  std::vector<server_list> updates;
  std::vector<caf::typed_response_promise<remote_reply>> questions;
  std::vector<signed_identity> used, trusted;
  std::uint64_t serial = 0;
  int switches = 0;              // between TLS and none
  std::string files = "FILES\n"; // whom the server trusts by its ca_file
  tests::actor_world world;
  tests::fake_raft raft{world};
  std::unique_ptr<access_control> access;
  std::shared_ptr<token_store> tokens =
      std::make_shared<token_store>(own_tokens{"", "secret", "", ""});
  cluster_client_actor gateway;
  certificate_signer_actor signer;
  certificate_keeper_actor keeper;

  struct one_way final : io::carrier {
    caf::actor there;
    caf::actor reach(const std::string&, caf::atom_value name,
                     io::priority by) override {
      CHECK(name == certificate_signer_name);
      CHECK(by == io::priority::control);
      return there;
    }
    void offer(caf::atom_value, caf::actor) override {}
    void start() override {}
    void stop() override {}
  } carrier;

  void begin(bool with_acls = false) {
    auto made = std::make_shared<certificate_signer_parts>();
    made->datacenter = "dc1";
    made->domain = "consul.";
    made->readers = raft.readers;
    made->time = &world.time;
    made->seconds = [] { return now; };
    made->use = [this](signed_identity more) {
      trusted.push_back(std::move(more));
      return status();
    };
    made->own = [this] { return signed_identity{"", "", files, true}; };
    if (with_acls) {
      access_rules rules;
      rules.allows_by_default = false;
      rules.datacenter = "dc1";
      access = std::make_unique<access_control>(rules, tokens, &world.time);
      made->rights.access = access.get();
    }
    signer = world.spawn(certificate_signer, std::move(made));
    raft.listeners.push_back(caf::actor_cast<state_listener_actor>(signer));
    carrier.there = caf::actor_cast<caf::actor>(signer);
    auto parts = std::make_shared<certificate_keeper_parts>();
    parts->node = "web1";
    parts->datacenter = "dc1";
    parts->tokens = tokens;
    parts->cluster = gateway = world.stand_in<cluster_client_actor>(
        [this](caf::event_based_actor* self) {
          return caf::message_handler{
              [this](at::update, const server_list& known) {
                updates.push_back(known);
              },
              [this, self](at::call, const remote_request& asked) {
                CHECK(asked.target.starts_with("/v1/connect/ca/roots?index="));
                auto promise = self->make_response_promise<remote_reply>();
                questions.push_back(promise);
                return promise;
              }};
        });
    parts->carrier = &carrier;
    parts->jobs = &raft.readers->jobs;
    parts->time = &world.time;
    parts->use = [this](signed_identity more) {
      used.push_back(std::move(more));
      return status();
    };
    parts->switch_tls = [this] { return ++switches > 0; };
    keeper = world.spawn(certificate_keeper, std::move(parts));
  }
  ~signing_fixture() {
    world.kill(keeper);
    world.kill(signer);
  }

  // A new root, which signs from now on.
  std::string make_root() {
    model::authority_set change;
    change.cluster_id = cluster_id;
    change.provider = "consul";
    auto root = http::issue_root({{}, cluster_id, ++serial, now, nullptr});
    REQUIRE(root);
    auto id = root->id;
    change.root.push_back(*root);
    auto newest = raft.readers->state.newest();
    auto old = storage::mesh_of(*newest).authority();
    change.index = old ? old->modified : 0;
    raft.put(model::mesh_command{model::encode_change(change)});
    return id;
  }
  void know_server() {
    server_list known;
    known.servers.emplace_back().address = "10.0.0.1:8300";
    world.tell(keeper, at::update::value, known);
  }
  void answer_roots(const std::string& active, modify_index index) {
    remote_reply told;
    told.status = 200;
    told.body = R"({"ActiveRootID":")" + active + "\"}";
    told.source.index = index;
    REQUIRE(!questions.empty());
    auto promise = questions.back();
    questions.pop_back();
    world.inside(gateway, [&] { promise.deliver(told); });
  }
  std::string refusal(certificate_request asked) {
    auto reply = world.ask<certificate_reply>(signer, std::move(asked));
    REQUIRE(reply->value);
    return reply->value->failure.text;
  }
};

TEST_CASE_FIXTURE(signing_fixture, "a client hears of servers once one has "
                                   "signed its certificate") {
  begin();
  know_server();
  CHECK(updates.empty()); // there is no authority yet
  make_root();
  CHECK(trusted.size() == 1);
  world.pass(certificate_retry_min);
  REQUIRE(used.size() == 1);
  CHECK(http::parse_key_pair(used[0].certificate, used[0].key));
  CHECK(used[0].authorities.starts_with("FILES\n-----BEGIN CERTIFICATE"));
  CHECK(used[0].names_servers);
  REQUIRE(updates.size() == 1);
  CHECK(updates[0].servers.size() == 1);
  know_server();
  CHECK(updates.size() == 2);
  CHECK(used.size() == 1);
}

TEST_CASE_FIXTURE(signing_fixture, "a server that trusts nobody names no "
                                   "authorities") {
  files = "";
  make_root();
  begin();
  know_server();
  REQUIRE(used.size() == 1);
  CHECK(used[0].certificate != "");
  CHECK(used[0].authorities == "");
}

TEST_CASE_FIXTURE(signing_fixture, "a client goes on without a certificate "
                                   "where servers sign none") {
  begin();
  auto why = caf::sec::cannot_connect_to_node; // has no TLS
  auto earlier =
      world.stand_in<certificate_signer_actor>([&why](caf::event_based_actor*) {
        return caf::message_handler{[&why](const certificate_request&)
                                        -> caf::result<certificate_reply> {
          return caf::make_error(why);
        }};
      });
  carrier.there = caf::actor_cast<caf::actor>(earlier);
  know_server();
  CHECK(switches == 1);
  CHECK(updates.empty());
  why = caf::sec::remote_lookup_failed;
  world.pass(certificate_retry_min);
  CHECK(switches == 1);
  CHECK(updates.size() == 1);
  CHECK(used.empty());
  know_server();
  CHECK(updates.size() == 2);
  // The server is replaced by one that does.
  make_root();
  carrier.there = caf::actor_cast<caf::actor>(signer);
  world.pass(certificate_retry_max);
  CHECK(used.size() == 1);
  CHECK(updates.size() == 3);
}

TEST_CASE_FIXTURE(signing_fixture, "a certificate is renewed before it ends, "
                                   "and when another root signs") {
  make_root();
  begin();
  know_server();
  CHECK(trusted.size() == 1); // what was there before
  REQUIRE(used.size() == 1);
  world.pass(40h); // of 72
  CHECK(used.size() == 1);
  world.pass(9h);
  CHECK(used.size() == 2);
  auto next = make_root();
  CHECK(trusted.size() == 2);
  CHECK(used.size() == 2);
  answer_roots(next, 7);
  CHECK(used.size() == 3);
  world.pass(certificate_retry_min);
  answer_roots(next, 7);
  CHECK(used.size() == 3);
  world.pass(certificate_retry_min);
  CHECK(questions.size() == 1); // waits at the server
}

TEST_CASE_FIXTURE(signing_fixture, "the token must allow to write the node") {
  make_root();
  begin(true);
  raft.put(model::acl_change{
      model::acl_begin{"root", "10000000-0000-4000-8000-000000000002", 1}});
  know_server();
  CHECK(used.empty()); // nobody knows that token
  certificate_request asked;
  asked.datacenter = "dc1";
  asked.node = "web1";
  asked.token = "secret";
  CHECK(refusal(asked) == "ACL not found");
  asked.token = "";
  CHECK(refusal(asked).starts_with("Permission denied: "));
  tokens->set({"", "root", "", ""});
  world.pass(certificate_retry_max);
  CHECK(used.size() == 1);
}

TEST_CASE_FIXTURE(signing_fixture, "no certificate is signed for a server's "
                                   "name or for another datacenter") {
  make_root();
  begin();
  certificate_request asked;
  CHECK(refusal(asked) == "the certificate request has no node name");
  asked.node = "web1";
  asked.datacenter = "dc2";
  CHECK(refusal(asked) == "the requesting agent is in datacenter \"dc2\", but "
                          "this server is in \"dc1\"");
  asked.datacenter = "dc1";
  asked.dns_names = {"server.dc1.consul"};
  CHECK(refusal(asked) ==
        "auto_encrypt.dns_san: \"server.dc1.consul\" is reserved for servers");
  asked.dns_names = {};
  for (int i = 0; i < signatures_per_second; ++i)
    CHECK(refusal(asked) ==
          "the certificate signing request has no valid signature");
  CHECK(refusal(asked) ==
        "the rate limit of 50 certificate requests per second is exceeded");
}

} // namespace certificates_test
} // namespace praetor::actors

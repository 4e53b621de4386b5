#include "actors/base/wall_clock.hpp"
#include "actors/enrollment/absence_tracker.hpp"
#include "actors/enrollment/admission.hpp"
#include "actors/enrollment/api_records.hpp"
#include "actors/enrollment/record_times.hpp"
#include "actors/enrollment/renewal.hpp"
#include "actors/enrollment/secrets.hpp"
#include "actors/enrollment/server.hpp"
#include "actors/transport/link_tls.hpp"
#include "http/pki/agent_certificates.hpp"
#include "http/pki/host_certificates.hpp"
#include "protocol/model/enrollment/rotation.hpp"
#include "storage/state/codec.hpp"
#include "storage/state/enrollment/host_tokens.hpp"
#include "storage/state/enrollment/revoked_nodes.hpp"
#include "storage/state/enrollment/snapshot.hpp"
#include "storage/state/review/review.hpp"
#include "tests/support/actor_world.hpp"

#include <doctest/doctest.h>

namespace praetor::actors::enrollment_test {

using model::host_role;

struct enrolled_cluster {
  storage::state state;
  model::cluster_trust trust = make_cluster_trust(
      *http::make_agent_ca(wall_seconds()), std::string(32, 'k'), 1h);
  model::host_record founder = host("server1", host_role::server);
  model::join_token_record token;

  enrolled_cluster() {
    REQUIRE(apply(model::trust_create{trust, founder}).empty());
    token.id = http::join_token_id("secret");
    token.secret_hash = http::join_secret_hash("secret");
    token.created_at = 1;
    token.expires_at = INT64_MAX;
    token.uses_max = 2;
    REQUIRE(apply(model::join_token_create{token}).empty());
  }

  static model::host_record host(const std::string& node,
                                 host_role role = host_role::client) {
    model::host_request request;
    request.node = node;
    request.role = role;
    auto record = make_host_record(request, "dc1");
    record.id = record.agent_token.accessor;
    record.join_token_id = http::join_token_id("secret");
    return record;
  }

  std::string apply(const model::enrollment_change& change) {
    model::change_set changes;
    return storage::apply(state, state.applied + 1, to_command(change), changes)
        .failure.text;
  }

  std::string enroll(const model::host_record& record,
                     std::string replaces = {}) {
    return apply(model::host_enroll{record, std::move(replaces)});
  }

  bool has_tokens(const model::host_record& record) const {
    return state.acl.token_of_secret(record.agent_token.secret) != nullptr;
  }

  void restore(const storage::state& backup) {
    storage::state_encoder encoder(backup);
    std::string bytes;
    for (auto part = encoder.next(); !part.empty(); part = encoder.next())
      bytes += part;
    model::change_set changes;
    const model::restore_part whole{"id", 0, true,
                                    storage::compress_state(bytes)};
    REQUIRE(
        storage::apply(state, state.applied + 1, whole, changes).failure.text ==
        "");
  }

  model::host_identity server() const {
    model::host_identity identity;
    identity.host = founder;
    identity.trust = trust;
    REQUIRE(renew_server_certificate(identity, {}, "consul.", wall_now()));
    return identity;
  }

  static bool is_server_for(const std::string& pin,
                            const model::host_identity& peer) {
    io::link_tls joining("consul");
    io::link_tls serving("consul");
    tls_identity own;
    REQUIRE(add_signed({peer.certificate, peer.key, {}}, own));
    REQUIRE(serving.configure(own, {}));
    REQUIRE(joining.trust_only(pin, {}));
    praetor::io::tls_stream client(joining.dial());
    praetor::io::tls_stream server(serving.accept());
    for (int flight = 0; flight < 2; ++flight) {
      client.on_bytes(server.take_outgoing());
      server.on_bytes(client.take_outgoing());
    }
    return client.is_open() &&
           joining.kind_of(*client.raw()) == io::peer_kind::server;
  }

  static bool says(const std::string& text, const char* part) {
    return text.find(part) != std::string::npos;
  }
};

TEST_CASE("every truncation of a join token is reported as one") {
  const model::join_token token{
      host_role::server, "ab", "cd", {"[::1]:8300", "provider=aws a=b"}};
  auto text = format_join_token(token);
  CHECK(*model::parse_join_token(" " + text + "\r\n") == token);
  for (std::size_t size = 1; size < text.size(); ++size)
    for (const auto& part : {text.substr(0, size), text.substr(size)})
      CHECK(enrolled_cluster::says(model::parse_join_token(part).failure().text,
                                   "truncated"));
}

TEST_CASE("a request for a join token is validated") {
  CHECK(read_join_token_request(R"({"Role":"client","Uses":3})", 0)
            ->record.uses_max == 3);
  for (const std::string field :
       {R"("Uses":-1)", R"("Uses":"1")", R"("TTL":"0s")", R"("Use":1)",
        R"("Addresses":[1])", R"("Addresses":["a b"])"})
    CHECK(!read_join_token_request(R"({"Role":"client",)" + field + "}", 0));
  CHECK(!read_join_token_request("{}", 0));
}

TEST_CASE_FIXTURE(enrolled_cluster, "a join token counts each host once") {
  CHECK(token_of_join_secret(state, "secret"));
  CHECK(!token_of_join_secret(state, "other"));
  CHECK(says(enroll(host("server2", host_role::server)), "client token"));
  CHECK(says(enroll(host("SERVER1"), founder.id), "by a server"));
  CHECK(says(enroll(host("a\"b")), "node name"));
  auto web = host("Web.example");
  CHECK(enroll(web).empty());
  CHECK(enroll(web).empty());
  CHECK(says(enroll(host("web.example")), "has just joined"));
  CHECK(has_tokens(web));
  CHECK(enroll(host("web.example"), web.id).empty());
  CHECK(!has_tokens(web));
  CHECK(says(enroll(host("third")), "used up"));
  CHECK(state.acl.indexes().bootstrap != 0);
}

TEST_CASE_FIXTURE(enrolled_cluster, "a live node keeps its name") {
  model::host_request request;
  request.node = "web";
  name_holder member{"id", true, false};
  auto check = [&](bool may_write, wall_ns now = INT64_MAX) {
    return check_name_is_free(state, request, &member, may_write, now, {});
  };
  CHECK(check(true).failure().code == errc::conflict);
  request.node_id = "id";
  CHECK(!check(false));
  CHECK(check(true)); // a member that was configured by hand
  auto web = host("web");
  REQUIRE(enroll(web).empty());
  CHECK(!check(true));
  member.is_alive = false;
  CHECK(!check(false, web.enrolled_at));
  CHECK(check(false));
}

TEST_CASE_FIXTURE(enrolled_cluster,
                  "a successor waits until gossip notices the loss") {
  model::host_request request;
  request.node = founder.node;
  request.role = host_role::server;
  const name_holder member{"id", true, true, "10.0.0.1"};
  auto gives_up = [&](const std::string& raft_peer) {
    return is_join_rejection(
        check_name_is_free(state, request, &member, false, 0, {raft_peer})
            .failure());
  };
  CHECK(gives_up("10.0.0.1:8300"));
  CHECK(!gives_up("10.0.0.2:8300")); // after `recover`
  request.addresses = {member.address};
  CHECK(!gives_up("10.0.0.1:8300"));
}

struct ephemeral_group : enrolled_cluster {
  static constexpr wall_ns day = span(24h).count();
  model::host_record web = member("web");
  wall_ns start = web.enrolled_at;
  absence_tracker tracker;

  ephemeral_group() {
    token = {.id = "group",
             .secret_hash = "",
             .description = "",
             .created_at = start,
             .expires_at = start + (90 * day),
             .forget_after = 10min};
    REQUIRE(apply(model::join_token_create{token}).empty());
    REQUIRE(enroll(web).empty());
    lead({});
  }
  static model::host_record member(const std::string& node) {
    auto record = host(node);
    record.join_token_id = "group";
    return record;
  }
  void lead(span time, int own_days = 0, int witnessed_days = 0) {
    for (const auto& change :
         tracker.review(state, time, start + (own_days * day),
                        start + (witnessed_days * day)))
      REQUIRE(apply(change).empty());
  }
  bool returns() {
    return apply(model::host_readmit{web.id}).empty() && has_tokens(web);
  }
};

TEST_CASE_FIXTURE(ephemeral_group,
                  "a forgotten host returns until that is ruled out") {
  const auto backup = state;
  lead(9min);
  CHECK(has_tokens(web));
  lead(1min);
  CHECK(has_tokens(founder));
  for (const auto& archive : {backup, state}) {
    restore(archive);
    CHECK(!has_tokens(web));
    CHECK(!find_host_by_name(state, "web"));
  }
  SUBCASE("from a snapshot, and with one wrong clock") {
    auto saved = state;
    state.enrollment = nullptr;
    each_enrollment_record_from(saved, "", [&](auto&, auto& bytes) {
      return restore_enrollment_record(state, bytes).has_value();
    });
    lead(1s, 31, 0);
    lead(1s, 0, 31);
    CHECK(returns());
    CHECK(is_ephemeral_node(state, "web"));
  }
  SUBCASE("after a month") {
    lead(1s, 31, 31);
    CHECK(!returns());
  }
  SUBCASE("after its name is taken") {
    REQUIRE(enroll(member("web")).empty());
    CHECK(!returns());
  }
  SUBCASE("after its token is revoked") {
    REQUIRE(apply(model::join_token_revoke{token.id}).empty());
    CHECK(!returns());
  }
}

TEST_CASE_FIXTURE(ephemeral_group,
                  "doctor warns before a group's token expires") {
  auto warnings_on_day = [&](int number) {
    storage::review_findings findings;
    review_join_tokens(state, {.now = start + (number * day)}, findings);
    return std::ranges::count(findings, health::severity::warning,
                              &health::finding::level);
  };
  CHECK(warnings_on_day(75) == 0);
  CHECK(warnings_on_day(77) == 1);
  SUBCASE("until it is revoked") {
    REQUIRE(apply(model::join_token_revoke{token.id}).empty());
  }
  SUBCASE("until it has a successor") {
    token.id = "another group";
    token.expires_at += 90 * day;
    REQUIRE(apply(model::join_token_create{token}).empty());
    CHECK(warnings_on_day(77) == 1);
    token.id = "successor";
    token.created_at += 77 * day;
    REQUIRE(apply(model::join_token_create{token}).empty());
  }
  CHECK(warnings_on_day(77) == 0);
}

TEST_CASE_FIXTURE(enrolled_cluster, "the ACL API cannot lock a host out") {
  model::acl_remove removal;
  removal.id = founder.dns_token.accessor;
  CHECK(!storage::check_host_tokens_remain(state, {removal}));
  model::acl_token_put update;
  update.how = model::acl_token_put::kind::update;
  update.token.accessor = founder.admin_token.accessor;
  CHECK(!storage::check_host_tokens_remain(state, {update}));
  update.token.accessor = founder.agent_token.accessor;
  CHECK(storage::check_host_tokens_remain(state, {update}));
}

TEST_CASE_FIXTURE(enrolled_cluster,
                  "a restore undoes no change of hosts or keys") {
  auto gone = host("gone");
  auto added = host("added");
  REQUIRE(enroll(gone).empty());
  const auto backup = state;
  trust = *model::request_revocation(trust, {}, gone);
  REQUIRE(apply(model::trust_update{trust}).empty());
  REQUIRE(apply(model::host_revoke{gone.id, 2}).empty());
  CHECK(says(enroll(host("gone"), gone.id), "newer token"));
  REQUIRE(enroll(added).empty());
  CHECK(says(apply(model::trust_update{trust}), "concurrently"));
  ++trust.generation;
  REQUIRE(apply(model::trust_update{trust}).empty());
  auto acl = storage::acl_with_current_hosts(backup, state);
  CHECK(acl.token(added.agent_token.accessor));
  CHECK(!acl.token(gone.agent_token.accessor));
  for (const auto& archive : {backup, state, storage::state()}) {
    restore(archive);
    CHECK(*storage::trust_of(state) == trust);
    CHECK(has_tokens(added));
    CHECK(!has_tokens(gone));
    CHECK(state.acl.indexes().bootstrap != 0);
  }
}

TEST_CASE_FIXTURE(enrolled_cluster,
                  "restored servers serve both clusters' hosts") {
  const enrolled_cluster lost;
  const auto own_pin = trust.authorities[0].pin;
  restore(lost.state);
  trust = *storage::trust_of(state);
  CHECK(has_tokens(founder));
  CHECK(!has_tokens(lost.founder));
  CHECK(is_server_for(own_pin, server()));
  CHECK(is_server_for(lost.trust.authorities[0].pin, server()));
}

TEST_CASE("a generated token stays as it was when new servers restore") {
  for (const bool is_revoked : {false, true}) {
    enrolled_cluster lost;
    enrolled_cluster successor;
    for (auto* cluster : {&lost, &successor}) {
      auto for_servers = cluster->token;
      for_servers.id = "servers";
      for_servers.role = host_role::server;
      REQUIRE(cluster->apply(model::join_token_create{for_servers}).empty());
    }
    const auto web = enrolled_cluster::host("web");
    REQUIRE(successor.enroll(web).empty());
    if (is_revoked)
      for (const auto& id : {lost.token.id, std::string("servers")})
        REQUIRE(lost.apply(model::join_token_revoke{id}).empty());
    storage::revoke_lost_servers(lost.state, successor.state);
    successor.restore(lost.state);
    CHECK(storage::find_join_token(successor.state, "servers")->is_revoked ==
          is_revoked);
    CHECK(successor.has_tokens(web) != is_revoked);
    CHECK(successor.has_tokens(successor.founder));
  }
}

TEST_CASE_FIXTURE(enrolled_cluster, "a pin verifies servers across rotations") {
  const auto first = server();
  const auto& pin = first.trust.authorities[0].pin;
  for (int rotation = 0; rotation < 2; ++rotation) {
    auto next = *http::make_agent_ca(wall_seconds());
    trust.authorities.push_back(next);
    CHECK(is_server_for(pin, server()));
    REQUIRE(http::activate_agent_ca(trust, next.pin));
    trust.authorities.resize(1);
    ++trust.generation;
    CHECK(is_server_for(pin, server()));
    CHECK(is_server_for(next.pin, server()));
    CHECK(!is_server_for(next.pin, first));
  }
  auto foreign = enrolled_cluster().server();
  foreign.certificate += first.trust.authorities[0].certificate;
  CHECK(!is_server_for(pin, foreign));
}

TEST_CASE_FIXTURE(enrolled_cluster, "a client gets no CA key or server name") {
  auto client = identity_for(*state.enrollment, host("web"));
  CHECK(!says(encode_host_identity(client), "PRIVATE KEY"));
  auto csr = *http::make_signing_request();
  model::host_request request;
  request.signing_request = csr.request;
  request.role = host_role::server;
  const auto now = wall_now();
  auto issue = [&] {
    return http::issue_host_certificate(trust, client.host, request, "example",
                                        now / std::nano::den);
  };
  client.certificate = *issue() + trust.lineage[0];
  client.key = csr.key;
  CHECK(!is_server_for(trust.authorities[0].pin, client));
  CHECK(certificate_expiry(client.certificate) == now / std::nano::den + 3601);
  for (const auto* name : {"server.dc1.consul", "*.dc1.example"}) {
    request.dns_names = {name};
    CHECK(!issue());
  }
}

TEST_CASE_FIXTURE(enrolled_cluster,
                  "bad join tokens have their own rate limit") {
  tests::actor_world world;
  auto shared = std::make_shared<shared_state>();
  shared->state.publish(std::make_shared<const storage::state>(state));
  enrollment_server_parts parts;
  parts.config = std::make_shared<agent_config>();
  parts.shared = shared;
  parts.metrics = std::make_shared<metrics_registry>();
  parts.cluster = world.stand_in<cluster_client_actor>([](auto*) {
    return caf::message_handler{
        [](at::subscribe, const gossip_listener_actor&) {},
        [](at::read, read_mode) { return read_index_reply(); }};
  });
  parts.lan = caf::actor_cast<gossip_prober_actor>(parts.cluster);
  parts.time = &world.time;
  auto endpoint = spawn_enrollment_server(world.system(), nullptr, parts);
  auto is_limited = [&](const char* secret) {
    model::host_request join;
    join.credential.assign(32, 'c');
    join.join_secret = secret;
    remote_request message;
    message.body = encode_host_request(join);
    auto reply =
        world.post_request<remote_reply>(endpoint, at::call::value, message);
    world.settle();
    REQUIRE(reply->value);
    return says(reply->value->failure.text, "rate limit");
  };
  for (int i = 0; i <= failed_joins_per_second; ++i)
    CHECK(is_limited("other") == (i == failed_joins_per_second));
  for (int i = 0; i <= joins_per_second; ++i)
    CHECK(is_limited("secret") == (i == joins_per_second));
  world.pass(1s);
  CHECK(!is_limited("other"));
}

TEST_CASE_FIXTURE(enrolled_cluster, "revoking an absent host frees its name") {
  auto gone = host("web");
  REQUIRE(enroll(gone).empty());
  REQUIRE(apply(model::host_revoke{gone.id, 2}).empty());
  CHECK(!has_tokens(gone));
  CHECK(enroll(host("web"), gone.id).empty());
}

TEST_CASE_FIXTURE(enrolled_cluster,
                  "a clock that is ahead locks no name and deletes no token") {
  auto web = host("web");
  REQUIRE(enroll(web).empty());
  const auto now = web.enrolled_at + span(1min).count();
  const auto ahead = now + span(9 * 365 * 24h).count();
  for (const auto witnessed : {wall_ns{0}, wall_ns{5}, now}) {
    auto time = revocation_time(*state.enrollment, ahead, witnessed);
    CHECK(time > web.enrolled_at);
    CHECK(time <= now);
  }
  CHECK(revocation_time(*state.enrollment, 5, now) > web.enrolled_at);
  CHECK(token_creation_time(*state.enrollment, ahead, now) == now);
  CHECK(token_creation_time(*state.enrollment, now, ahead) == now);

  REQUIRE(apply(model::trust_update{*model::request_revocation(trust, {}, web)})
              .empty());
  const auto revoked_at = now + span(8h).count();
  REQUIRE(apply(model::host_revoke{web.id, revoked_at}).empty());
  CHECK(token_creation_time(*state.enrollment, now, now) > revoked_at);
}

TEST_CASE_FIXTURE(enrolled_cluster, "an expired join token names both clocks") {
  token.id = "short";
  token.expires_at = span(48h).count();
  REQUIRE(apply(model::join_token_create{token}).empty());
  auto web = host("web");
  web.join_token_id = token.id;
  web.enrolled_at = span(72h).count();
  auto failure = check_join_token(state, web, span(24h).count()).failure();
  CHECK(failure.code == disputed_expiry);
  CHECK(says(failure.text, "server's clock shows 1970-01-04"));
  CHECK(says(failure.text, "host's clock 1970-01-02"));
  CHECK(check_join_token(state, web, web.enrolled_at).failure().code ==
        errc::denied);
}

} // namespace praetor::actors::enrollment_test

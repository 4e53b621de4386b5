#include "tests/unit/actors/lookups/store/store_hosts.hpp"

#include "actors/serving/views/view_protocol.hpp"
#include "storage/state/views/record_patch.hpp"

namespace answer_store_test {

TEST_CASE_FIXTURE(host,
                  "any read saves an answer, and only stale ones get it") {
  put("/v1/health/service/web?tag=a&passing=1&consistent&dc=dc1", "first");
  const std::string target = "/v1/health/service/web?passing&tag=a";
  now += 10s;
  CHECK(find(target + "&stale&wait=1s") == "first");
  CHECK(find(target + "&max_stale=11s") == "first");
  for (const auto* other : {"", "&consistent", "&stale&max_stale=9s",
                            "&stale&dc=dc2", "&stale&tag=b"})
    CHECK(find(target + other) == "none");
  token = "another";
  CHECK(find(target + "&stale") == "none");
}

TEST_CASE_FIXTURE(host, "a token that was restored can be revoked again") {
  for (const modify_index index : {2U, 4U}) {
    grant = std::nullopt;
    put(web, "permitted", index);
    CHECK(find(web) == "permitted");
    grant = token_grant{token_grant::revoked};
    reply("ACL not found", index + 1, 403);
    CHECK(find(web) == "none");
  }
}

TEST_CASE_FIXTURE(host, "the newest answer stays, whatever arrives later") {
  put(web, "new", 9);
  put(web, "old", 8);
  put(web, "No cluster leader", 0, 500);
  CHECK(find(web) == "new");
  put(web, std::string(settings.bytes_max, 'x'), 10);
  CHECK(find(web) == "none");
}

TEST_CASE_FIXTURE(host, "reads that share a reply get its result") {
  const auto read = begin(web);
  for (modify_index index = 1; const auto* body : {"first", "second"}) {
    const auto shared = reply(body, ++index);
    for (int i = 0; i < 2; ++i) {
      const auto result = answers->complete(read, shared, now);
      CHECK(body_of(result) == body);
      CHECK(result.value_or(view_snapshot()).index == index);
    }
  }
}

TEST_CASE_FIXTURE(host, "a token loses its answers with its permissions") {
  grant = {7, 1h};
  put(web, "instances");
  SUBCASE("it is deleted") {
    grant = token_grant();
    reply("true", 2);
  }
  SUBCASE("it is deleted between a read and its response") {
    grant = token_grant();
    put(web, "instances", 2);
    put(web, "ACL not found", 3, 403);
  }
  SUBCASE("it expires") {
    now += 1h;
  }
  SUBCASE("it changes, and an earlier reply is applied late") {
    const auto read = begin(web);
    const auto earlier = reply("instances", 2);
    grant = {8};
    reply("true", 2);
    answers->complete(read, earlier, now);
  }
  CHECK(find(web) == "none");
  CHECK(save().find("instances") == std::string::npos);
}

TEST_CASE_FIXTURE(host, "some tokens are trusted only for token_ttl") {
  SUBCASE("down_policy is deny") {
    settings.denies_when_down = true;
  }
  SUBCASE("the server does not report expiries") {
    grant.reset();
  }
  start();
  put(web, "instances");
  now += settings.token_ttl;
  CHECK(find(web) == "instances");
  now += 1s;
  CHECK(find(web) == "none");
}

TEST_CASE_FIXTURE(host,
                  "a flood displaces no service, even of the same token") {
  put(web, "instances");
  for (int i = 0; i < 5000; ++i) {
    put("/v1/kv/" + std::to_string(i), std::string(1000, 'x'));
    put("/v1/health/service/" + std::to_string(i), "[]");
    REQUIRE(answers->bytes() <= settings.bytes_max);
  }
  CHECK(find(web) == "instances");
}

TEST_CASE_FIXTURE(host, "invented tokens displace only each other") {
  grant = {token_grant::no_acls};
  token.clear();
  put(web, "instances");
  for (int i = 0; i < 2000; ++i) {
    token = std::to_string(i);
    put(web, token + std::string(1000, 'x'));
  }
  token.clear();
  CHECK(find(web) == "instances");
}

TEST_CASE_FIXTURE(host, "tokens share a response, but not its updates") {
  const std::string large(settings.bytes_max / 4, 'x');
  for (int i = 0; i < 100; ++i) {
    token = std::to_string(i);
    put(web, large);
  }
  put(web, "newer");
  CHECK(save().size() < 2 * large.size());
  start();
  CHECK(find(web) == "newer");
  token = "0";
  CHECK((find(web) == large));
  answers->clear();
  CHECK(answers->bytes() == 0);
}

TEST_CASE_FIXTURE(host, "secrets reach the file only while settings allow it") {
  settings.outage = {.save_key_values = true, .save_private_keys = true};
  start();
  put("/v1/kv/a", "password");
  put(web, "BEGIN EC PRIVATE KEY");
  CHECK(save().find(token) == std::string::npos);
  start();
  CHECK(find("/v1/kv/a?stale") == "password");
  CHECK(find(web) == "BEGIN EC PRIVATE KEY");
  settings.outage = {};
  start();
  CHECK(answers->unsaved() == unsaved_change::content);
  put("/v1/kv/b", "password");
  for (const auto* secret : {"password", "PRIVATE"})
    CHECK(save().find(secret) == std::string::npos);
}

TEST_CASE_FIXTURE(host, "answers and tokens age while the agent is down") {
  grant = {7, 1h};
  put(web, "instances");
  save();
  now += 30min;
  start();
  CHECK(find(std::string(web) + "&max_stale=29m") == "none");
  CHECK(find(std::string(web) + "&max_stale=31m") == "instances");
  now += 30min;
  CHECK(find(web) == "none");
  CHECK(time_between({"a", 9s, 5h}, {"a", 10s, 1h}) == 1s);
  CHECK(time_between({"a", 9s, 5h}, {"b", 10s, 6h}) == 1h);
  CHECK(time_between({"a", 9s, 5h}, {"b", 10s, 1h}) == 10s);
}

TEST_CASE_FIXTURE(host, "a torn, damaged or foreign file is discarded") {
  put(web, "instances");
  const auto intact = save();
  auto load = [&](const std::string& bytes) {
    REQUIRE(storage::replace_file(*disk, "data", answer_file_name, bytes));
    start();
    return find(web);
  };
  for (std::size_t at = 0; at < intact.size(); ++at) {
    auto flipped = intact;
    flipped[at] ^= 1;
    REQUIRE(load(flipped) == "none");
    REQUIRE(load(intact.substr(0, at)) == "none");
  }
  CHECK(load(intact) == "instances");
  settings.node_id = "other";
  CHECK(load(intact) == "none");
  CHECK(!disk->read_all(file_path, SIZE_MAX));
}

TEST_CASE_FIXTURE(host,
                  "no copy answers once its token has seen a later state") {
  put(web, "old", 5);
  put("/v1/health/service/db?stale", "unrelated", 8);
  CHECK(find(web) == "old");
  CHECK(plan.subject_index == 5);
  put("/v1/catalog/service/WEB?consistent", "new", 9);
  CHECK(find(web) == "none");
  save();
  start();
  CHECK(find(web) == "none");
  CHECK(plan.subject_index == 9);
}

TEST_CASE_FIXTURE(host, "a change that other rules have seen leaves old data") {
  const auto read = begin(web);
  const auto version =
      answers->complete(read, reply("old", 5), now).value_or(view_snapshot());
  put("/v1/catalog/service/web?stale", "[]", 5);
  const auto own = std::exchange(token, "other");
  std::string wanted = "old";
  SUBCASE("with other rules") {
    grant = {8};
  }
  SUBCASE("but not with the same") {
    wanted = "none";
  }
  put(web, "new", 9);
  token = own;
  CHECK_FALSE(answers->allows(read, version, {}, true, now));
  answers->set_level(agent::service_level::none, now);
  CHECK(answers->allows(read, version, {}, true, now) == (wanted == "old"));
  // The copy is known to be outdated, so it denies nothing.
  CHECK(find("/v1/catalog/service/web?stale") == "none");
  CHECK(find(web) == wanted);
  save();
  start();
  CHECK(find(web) == wanted);
  answers->forget_indexes(0);
  CHECK(find(web) == wanted);
}

TEST_CASE_FIXTURE(host, "a reset lets no server go back behind the floor") {
  put(web, "instances", 9);
  answers->forget_indexes(12);
  CHECK(find(web) == "instances");
  CHECK(plan.subject_index == 12);
  answers->forget_indexes(3); // the indexes have indeed started over
  CHECK(find(web) == "instances");
  CHECK(plan.subject_index == 3);
}

TEST_CASE_FIXTURE(host, "the floor of a reset outlasts a restart") {
  put(web, "instances", 9);
  answers->forget_indexes(12);
  save();
  start();
  CHECK(answers->state_index() == 12);
  CHECK(find(web) == "instances");
  CHECK(plan.subject_index == 12);
  CHECK(find("/v1/kv/unread?stale") == "none");
  CHECK(plan.subject_index == 12);
}

TEST_CASE_FIXTURE(host,
                  "a setting extends the outage to default lookups only") {
  settings.outage.serve_default_reads = true;
  start();
  put(web, "instances");
  put("/v1/kv/a", "value");
  CHECK(find("/v1/health/service/web") == "instances");
  for (const auto* target : {"/v1/kv/a", "/v1/health/service/web?leader",
                             "/v1/health/service/web?consistent"}) {
    CHECK(find(target) == "none");
    CHECK_FALSE(plan.may_be_stale);
  }
}

TEST_CASE_FIXTURE(followed_host, "steady stale reads need no server") {
  put(web, body);
  run(1s);
  for (int i = 1; i < steady_reads_min; ++i)
    CHECK(local(web) == "none");
  CHECK(local(web) == "first");
  CHECK(local("/v1/health/service/web") == "none");
  SUBCASE("until the service changes") {
    change(web_topic, "second");
  }
  SUBCASE("until the token changes") {
    grant = {8};
    change(notices::token_topic(token), "second");
  }
  SUBCASE("until a policy changes") {
    change(notices::rules_topic(), "first");
  }
  SUBCASE("until the host writes") {
    answers->note_shown(++index);
  }
  SUBCASE("until the server is silent") {
    now += 600ms;
  }
  SUBCASE("until the servers were recovered without a write") {
    answers->set_level(agent::service_level::none, now);
    answers->set_level(agent::service_level::full, now);
    body = "earlier";
  }
  CHECK(local(web) == "none");
  run(1s);
  CHECK(local(web) == body);
}

TEST_CASE_FIXTURE(followed_host, "rare names cost only their changes") {
  for (int i = 0; i < 500; ++i)
    put("/v1/health/service/" + std::to_string(i) + "?stale", body);
  put(web, body);
  run(1min);
  CHECK(refreshes == 0);
  CHECK(polls.size() <= 5);
  for (int i = 0; i < 100; ++i) {
    change(web_topic, std::to_string(i));
    run(100ms);
  }
  run(20s);
  CHECK(refreshes == 2);
  CHECK(polls.size() <= 16);
  CHECK(find(std::string(web) + "&max_stale=1s") == "99");
  CHECK(plan.copy == request_plan::copy_state::current);
}

TEST_CASE_FIXTURE(followed_host, "an outdated copy waits, and denies nothing") {
  const auto* const passing = "/v1/health/service/web?stale&passing";
  put(web, body);
  put(passing, "[]");
  run(1min);
  CHECK(find(passing) == "[]");
  change(web_topic, "second");
  CHECK(find(passing) == "none");
  CHECK(find(web) == "first");
  CHECK(plan.copy == request_plan::copy_state::outdated);
}

TEST_CASE_FIXTURE(followed_host, "copies are read again with new permissions") {
  put(web, body);
  put("/v1/kv/a", body);
  run(1min);
  grant = {8};
  change(notices::rules_topic(), "more");
  run(3s);
  CHECK(find(web) == "more");
  CHECK(find("/v1/kv/a?stale") == "more");
}

TEST_CASE_FIXTURE(followed_host, "an unrelated policy costs a token one read") {
  for (int i = 0; i < 100; ++i)
    put("/v1/health/service/" + std::to_string(i) + "?stale", body);
  run(1min);
  change(notices::rules_topic(), body);
  // The copies keep the age that they had before the notice.
  for (const auto* name : {"0", "99"})
    CHECK(find("/v1/health/service/" + std::string(name) + "?max_stale=1s") ==
          body);
  run(1min);
  CHECK(refreshes == 1);
}

TEST_CASE_FIXTURE(followed_host, "a large copy outlives a wider policy") {
  put(web, std::string(300'000, 'x'));
  grant = {8};
  reply("true", ++index);
  run(3s);
  CHECK(find(web) == body);
}

TEST_CASE_FIXTURE(followed_host,
                  "a busy service costs its idle readers little") {
  constexpr int readers = 100;
  for (int i = 0; i < readers; ++i)
    put(std::string(web) + "&tag=" + std::to_string(i), body);
  for (int i = 0; i < 100; ++i) {
    change(web_topic, std::to_string(i));
    put(web, body, index);
    run(100ms);
  }
  CHECK(refreshes <= readers);
  run(20s);
  CHECK(find(std::string(web) + "&tag=7") == "99");
}

TEST_CASE_FIXTURE(followed_host, "a token keeps up with what another sees") {
  put(web, body);
  run(1min);
  const auto idle = std::exchange(token, "busy");
  for (int i = 0; i < 25; ++i) {
    change(web_topic, std::to_string(i));
    put(web, body, index);
    run(100ms);
  }
  answers->set_level(agent::service_level::none, now);
  token = idle;
  CHECK(find(web) == "24");
}

TEST_CASE_FIXTURE(followed_host, "unused forms keep up in a large fleet") {
  agents = 5000;
  int service_reads = 0;
  for (int round = 0; round < 5; ++round) {
    const auto read = begin("/v1/health/service/web?stale&passing");
    auto response = reply(body, ++index);
    response.facts.read_from = index;
    answers->complete(read, response, now);
    for (const auto& [refresh, rpc] :
         answers->take_work(agents, now += 1s).reads) {
      auto records = reply(storage::make_patch(nullptr, {}), index);
      records.content_type = view_protocol::patch_type;
      answers->complete(refresh, records, now);
      ++service_reads;
    }
  }
  CHECK(service_reads == 5);
}

TEST_CASE_FIXTURE(followed_host, "a response that spans topics is polled") {
  const auto* const target = "/v1/catalog/services?stale&node-meta=rack:a";
  put(target, body);
  body = "second";
  run(30s);
  CHECK(find(target) == "second");
}

TEST_CASE_FIXTURE(followed_host, "http_config.use_cache = false forwards") {
  settings.forwards_http = true;
  start();
  put(web, body);
  run(1s);
  for (int i = 0; i < 2 * steady_reads_min; ++i)
    CHECK(local(web) == "none");
}

TEST_CASE_FIXTURE(followed_host, "a watch that stayed silent keeps its copy") {
  const auto* const target = "/v1/catalog/service/web?stale&index=1";
  put(target, "instances");
  auto watch = begin(target);
  answers->begin_fetch(watch, 1, now);
  run(5s);
  put(web, "a check has failed", ++index);
  run(300ms);
  answers->end_fetch(watch, 1, now);
  answers->set_level(agent::service_level::none, now);
  CHECK(find(target) == "instances");
}

TEST_CASE_FIXTURE(host, "a new watch may be silent for lack of a leader") {
  const auto* const target = "/v1/catalog/service/web?stale&index=1";
  answers->note_contact(now, {});
  put(target, "instances");
  put(web, "another instance", 2);
  auto watch = begin(target);
  SUBCASE("unless it is a stale read") {}
  SUBCASE("in the default consistency mode") {
    watch.request.max_age = span::min();
  }
  answers->begin_fetch(watch, 1, now);
  answers->note_contact(now += 2s, {});
  answers->set_level(agent::service_level::none, now);
  CHECK(find(target) == (watch.request.max_age < 0s ? "none" : "instances"));
}

TEST_CASE_FIXTURE(followed_host, "a copy is read again beside a new watch") {
  const auto* const target = "/v1/health/state/critical?stale&index=1";
  run(3s);
  put(target, body);
  auto watch = begin(target);
  watch.request.max_age = span::min();
  answers->begin_fetch(watch, 1, now);
  int wanted_refreshes = 1;
  SUBCASE("while it is new") {}
  SUBCASE("but not once it must have started") {
    run(3s);
    wanted_refreshes = 0;
  }
  change(watch.request.about.topic, body);
  put("/v1/health/state/any", "another check", index);
  run(1500ms);
  CHECK(refreshes == wanted_refreshes);
  answers->set_level(agent::service_level::none, now);
  CHECK(find(target) == body);
}

TEST_CASE_FIXTURE(host, "a view from before a restore is behind later reads") {
  const auto read = begin(web);
  const auto version =
      answers->complete(read, reply("old", 90), now).value_or(view_snapshot());
  answers->forget_indexes(0);
  CHECK(answers->allows(read, version, {}, false, now));
  put("/v1/catalog/service/web", "new", 9);
  CHECK_FALSE(answers->allows(read, version, {}, false, now));
  answers->forget_indexes(0);
  CHECK_FALSE(answers->allows(read, version, {}, false, now));
  CHECK(find(web) == "none");
  CHECK(find("/v1/catalog/service/web?stale") == "new");
}

TEST_CASE_FIXTURE(host, "a second reset keeps the order of copies") {
  const auto* const catalog = "/v1/catalog/service/web?stale";
  put(web, "old", 90);
  put(catalog, "old", 90);
  answers->forget_indexes(0);
  for (int second = 0; second < 5; ++second)
    for (const auto& [read, rpc] : answers->take_work(1, now += 1s).reads)
      if (rpc.target.starts_with("/v1/health/"))
        answers->complete(read, reply("new", 9), now);
  answers->forget_indexes(0);
  CHECK(find(web) == "new");
  CHECK(find(catalog) == "none");
}

TEST_CASE_FIXTURE(host, "a watch from before a restore confirms no copy") {
  const auto* const target = "/v1/catalog/service/web?stale&index=90";
  put(target, "old", 90);
  auto watch = begin(target);
  answers->begin_fetch(watch, 1, now);
  answers->forget_indexes(0);
  put(web, "new", 9);
  for (int second = 0; second < 9; ++second)
    answers->note_contact(now += 1s, std::nullopt);
  answers->set_level(agent::service_level::none, now);
  CHECK(find(target) == "none");
}

TEST_CASE_FIXTURE(host, "a reply without a grant gains no later permissions") {
  put(web, "instances");
  const auto read = begin(web);
  grant = token_grant{8};
  reply("true", 2);
  grant.reset();
  const auto version = answers->complete(read, reply("instances", 2), now)
                           .value_or(view_snapshot());
  CHECK_FALSE(answers->allows(read, version, {}, false, now));
  CHECK(find(web) == "none");
}

TEST_CASE_FIXTURE(host, "a file from an old outage denies nothing") {
  put(web, "[]");
  answers->set_level(agent::service_level::none, now);
  save();
  now += 10min;
  start();
  CHECK(find(web) == "[]");
  now += 24h;
  start();
  CHECK(find(web) == "none");
}

TEST_CASE_FIXTURE(followed_host,
                  "the copies of a topic are refreshed together") {
  const auto* const tagged = "/v1/health/service/web?stale&tag=a";
  put(web, body);
  run(2s);
  change(web_topic, "second");
  run(2s); // its next refresh is now due in 18 s
  put(tagged, body, index);
  run(1s);
  change(web_topic, "third");
  run(3s);
  CHECK(find(tagged) == "third");
  CHECK(find(web) == "third");
  refreshes = 0;
  for (int i = 0; i < 360; ++i) {
    change(web_topic, std::to_string(i));
    run(100ms);
  }
  CHECK(refreshes <= 6);
}

} // namespace answer_store_test

#include "actors/serving/outage/answer_file.hpp"

#include "dns/recursion.hpp"
#include "storage/disk/simulated_disk.hpp"
#include "tests/unit/dns/fake_catalogue.hpp"

#include <doctest/doctest.h>
#include <spdlog/spdlog.h>

namespace saved_answers_test {

using namespace praetor;
using namespace praetor::actors;
using namespace std::chrono_literals;

constexpr const char* web = "/v1/health/service/web?stale";
constexpr const char* file_path = "data/last-answers";

saved_request read_of(const std::string& target, const std::string& token) {
  auto request = saved_request_of({.method = "GET",
                                   .target = target,
                                   .headers = {{"X-Consul-Token", token}}},
                                  "dc1");
  REQUIRE(request);
  return request.value_or(saved_request());
}

struct host {
  saved_answer_settings settings{.node_id = "id", .bytes_max = 1U << 20};
  std::shared_ptr<storage::simulated_disk> disk =
      std::make_shared<storage::simulated_disk>();
  std::shared_ptr<saved_answers> answers;
  std::unique_ptr<answer_file> file;
  instant now = instant(1h);
  std::string token = "the-secret";
  std::optional<token_grant> grant = token_grant{7};

  host() {
    spdlog::set_level(spdlog::level::off);
    REQUIRE(disk->create_directory("data"));
    start();
  }
  void start() {
    answers = std::make_shared<saved_answers>(settings);
    file = std::make_unique<answer_file>(answers, disk, "data", [this] {
      return host_time{"boot", now.time_since_epoch(), {}, now};
    });
    file->load();
  }
  void put(const std::string& target, const std::string& body,
           modify_index index = 1, int status = 200) const {
    answers->put(read_of(target, token), {.status = status, .body = body},
                 {now, index, grant});
  }
  std::string find(const std::string& target) const {
    auto reply = answers->find(read_of(target, token), now);
    return reply ? reply->body : "none";
  }
  std::string save() const {
    REQUIRE(file->save());
    return *disk->read_all(file_path, SIZE_MAX);
  }
};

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

TEST_CASE_FIXTURE(host, "the newest answer stays, whatever arrives later") {
  put(web, "new", 9);
  put(web, "old", 8);
  put(web, "No cluster leader", 0, 500);
  CHECK(find(web) == "new");
  put(web, std::string(settings.bytes_max, 'x'), 10);
  CHECK(find(web) == "none");
}

TEST_CASE_FIXTURE(host, "a token loses its answers with its permissions") {
  grant = {7, 1h};
  put(web, "instances");
  SUBCASE("it is deleted") {
    answers->note_grant(token, {}, now);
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
    answers->note_grant(token, {8}, now);
    answers->put_late(read_of(web, token), {.status = 200}, {now, 2, grant});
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
  put(web, "newer", 2);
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
                  "a repeated partial answer favours none of equal instances") {
  dns::fake_catalogue catalog;
  catalog.add_node("n", "10.9.9.9");
  for (int i = 0; i < 10; ++i)
    catalog.add("n", "db", i, "10.0.0." + std::to_string(i));
  const remote_question query{.packet =
                                  dns::make_address_query("db.service.consul"),
                              .saved_age_max = 1h};
  const auto request = saved_request_of(query).value_or(saved_request());
  prng chance{1};
  auto over_tcp = query;
  over_tcp.via = dns::transport::tcp;
  const auto pool = saved_request_of(over_tcp).value_or(saved_request());
  answers->put(
      pool,
      {.status = 200,
       .body =
           dns::answer(query.packet, over_tcp.via, {}, catalog, chance).bytes},
      {now});
  for (int i = 0; i < 200; ++i)
    answers->put(
        request,
        {.status = 200,
         .body =
             dns::answer(query.packet, query.via, {}, catalog, chance).bytes},
        {.received_at = now, .is_weighted = true});
  std::map<int, int> first_hosts;
  for (int i = 0; i < 100; ++i) {
    auto packet = answers->replay(request, query, now, chance);
    ++first_hosts[dns::addresses_in(packet).at(0).bytes[3]];
  }
  CHECK(
      dns::addresses_in(answers->replay(pool, over_tcp, now, chance)).size() ==
      10);
  CHECK(first_hosts.size() == 3);
  for (auto counted : first_hosts)
    CHECK(counted.second < 60);
}

} // namespace saved_answers_test

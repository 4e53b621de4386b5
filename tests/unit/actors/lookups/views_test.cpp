#include "actors/lookups/views/view_table.hpp"
#include "actors/serving/views/sent_bodies.hpp"
#include "actors/serving/views/view_protocol.hpp"
#include "protocol/base/byte_delta.hpp"

#include <doctest/doctest.h>

namespace praetor::actors::views_test {

using namespace std::chrono_literals;

std::string list_without(const std::set<int>& missing) {
  std::string list;
  for (int i = 0; i < 1000; ++i)
    if (!missing.contains(i))
      list += "{node-" + std::to_string(i) + std::string(200, '.') + "},";
  return list;
}

TEST_CASE("a delta is about as large as the changes, and needs its base") {
  auto base = list_without({3, 700});
  auto target = list_without({400, 990});
  auto delta = make_delta(base, target);
  CHECK(delta.size() < 1000);
  CHECK(apply_delta(base, delta) == target);
  CHECK_FALSE(apply_delta(list_without({}), delta));
  CHECK_FALSE(apply_delta("", delta));
  CHECK_FALSE(apply_delta(base, delta.substr(0, delta.size() - 1)));
}

TEST_CASE("a server makes a delta once, and only from a token's own body") {
  auto body = [](int missing) {
    return std::make_shared<const std::string>(list_without({missing}));
  };
  sent_bodies sent(1);
  auto base = sent.encode(body(1), 0, "a", {}).version;
  CHECK(sent.encode(body(1), 0, "b", {}).version == base);
  auto delta = sent.encode(body(2), base, "a", {}).delta;
  CHECK(delta);
  CHECK(sent.encode(body(2), base, "b", {}).delta == delta);
  CHECK_FALSE(sent.encode(body(2), base, "stranger", {}).delta);
  for (char filler = 0; filler < 40; ++filler)
    sent.encode(std::make_shared<std::string>(1 << 20, filler), 0, "a", {});
  CHECK(sent.bytes() <= sent_bodies_bytes_max);
  sent.trim(instant(sent_body_lifetime));
  CHECK(sent.bytes() == 0);
}

TEST_CASE("a delta can be computed in advance") {
  auto before = std::make_shared<const std::string>(list_without({1}));
  auto after = std::make_shared<const std::string>(list_without({2}));
  sent_bodies sent(1);
  auto base = sent.encode(before, 0, "a", {}).version;
  CHECK_FALSE(sent.prepare(after, base, "stranger", {}));
  auto missing = sent.prepare(after, base, "a", {});
  REQUIRE(missing);
  CHECK(*missing->base_body == *before);
  sent.add_delta(base, missing->version, "computed");
  CHECK_FALSE(sent.prepare(after, base, "a", {}));
  CHECK(*sent.encode(after, base, "a", {}).delta == "computed");
}

TEST_CASE("a server retains a body for long only if a fetch waits on it") {
  auto before = std::make_shared<const std::string>(list_without({1}));
  auto after = std::make_shared<const std::string>(list_without({2}));
  sent_bodies sent(1);
  auto base = sent.encode(before, 0, "a", {}).version;
  SUBCASE("no fetch of the token follows") {
    sent.retain(base, "stranger", instant(1s));
    sent.trim(instant(1min));
    CHECK(sent.bytes() == 0);
  }
  SUBCASE("one agent waits, while another times out and leaves") {
    sent.retain(base, "a", instant(1s));
    CHECK(sent.encode(before, base, "a", instant(2s)).version == base);
    sent.trim(instant(10min));
    CHECK(sent.encode(after, base, "a", instant(10min)).delta);
    sent.trim(instant(11min));
    CHECK(sent.bytes() == 0);
  }
}

TEST_CASE("a client's bodies do not displace those of another client") {
  auto body = std::make_shared<const std::string>(list_without({1}));
  sent_bodies sent(1);
  auto base = sent.encode(body, 0, "a", {}, client_id{1}).version;
  for (char filler = 0; filler < 40; ++filler)
    sent.encode(std::make_shared<const std::string>(1 << 20, filler), 0, "b",
                instant(1s), client_id{2});
  CHECK(sent.encode(body, base, "a", instant(2s), client_id{1}).delta);
}

/// A table, with the test as its clients and its server.
struct table_fixture {
  view_table table{{.bytes_max = 100'000, .views_max = 8}, 1};
  instant now{1h};
  view_query query{.key = "web", .wait = 1min};
  std::map<std::uint64_t, view_output::fetch> open; // by ticket
  std::vector<view_result> results;
  std::vector<modify_index> updates;
  std::string content_type;
  int fetches = 0;
  std::vector<http::header> headers{{view_protocol::stamp_header, "1/"}};

  void collect() {
    auto output = table.take_output();
    for (auto& fetch : output.fetches) {
      open[fetch.request.ticket] = fetch;
      ++fetches;
    }
    for (auto ticket : output.canceled)
      open.erase(ticket);
    for (auto& [listener, update] : output.updates)
      updates.push_back(update.source.value_or(http::read_source()).index);
    for (auto& [ticket, response] : output.results)
      results.push_back(response);
  }
  void ask(modify_index index = 0) {
    query.index = index;
    query.request.target = "/v1/discovery-chain/" + query.key + "?";
    ++query.request.ticket;
    table.add_client(query, now);
    collect();
  }
  void reply(int status, modify_index index = 0, std::string body = "[]") {
    auto fetch = std::ranges::find(
        open, query.key, [](auto& entry) { return entry.second.key; });
    REQUIRE(fetch != open.end());
    table.on_reply(query.key, open.extract(fetch).key(),
                   {.status = status,
                    .content_type = status == 200 ? content_type : "",
                    .headers = headers,
                    .body = std::move(body),
                    .is_read = true,
                    .source = {.index = index}},
                   now);
    collect();
  }
  void pass(span time) {
    table.advance(now += time);
    collect();
  }
  /// -1 s for a miss.
  span age() {
    return table.find(query, now).value_or(view_result{.age = -1s}).age;
  }
};

TEST_CASE_FIXTURE(table_fixture, "a client that is ahead causes one refresh") {
  ask();
  SUBCASE("during a refresh") {
    ask(99);
    reply(200, 5);
  }
  SUBCASE("during a subscription") {
    reply(200, 5);
    ask(99);
  }
  REQUIRE(open.size() == 1);
  CHECK(open.begin()->second.request.target.ends_with("?index=0"));
  reply(200, 6);
  REQUIRE(open.size() == 1);
  CHECK(open.begin()->second.request.target.find("?index=6&") !=
        std::string::npos);
}

TEST_CASE_FIXTURE(table_fixture, "a listener gets each version of the records "
                                 "until its request ends") {
  storage::record_list nodes;
  auto add_node = [&](modify_index index) {
    auto name = std::to_string(index);
    nodes.put(storage::make_listed_record(
        name, std::make_shared<const model::node>(model::node{.name = name})));
    nodes.identity.index = index;
    reply(200, index, storage::make_patch(nullptr, nodes));
  };
  content_type = view_protocol::patch_type;
  query.on_update = std::make_shared<update_listener::element_type>();
  ask();
  add_node(5);
  REQUIRE(std::exchange(results, {}).size() == 1);
  ask(5);
  add_node(6);
  add_node(7);
  REQUIRE(results.empty());
  SUBCASE("with its wait") {
    pass(1min);
    add_node(8);
  }
  SUBCASE("with a denial") {
    reply(403);
  }
  SUBCASE("with a lower index") {
    add_node(2);
  }
  SUBCASE("with a body from an earlier release") {
    content_type.clear();
    reply(200, 8);
  }
  CHECK(results.size() == 1);
  CHECK(updates == std::vector<modify_index>{6, 7});
}

TEST_CASE_FIXTURE(table_fixture, "a thousand blocking queries share a fetch") {
  query.mode = view_mode::shared;
  for (int i = 0; i < 1000; ++i)
    ask(5);
  CHECK(fetches == 1);
  pass(shared_fetch_renewal);
  CHECK(open.size() == 1);
  ask(5);
  reply(200, 6);
  CHECK(results.size() == 1000); // the reply may be older than the last request
  reply(200, 7);
  CHECK(results.size() == 1001);
  CHECK(fetches == 3);
  CHECK(table.size() == 0);
}

TEST_CASE_FIXTURE(table_fixture,
                  "shared queries have their own indexes and waits") {
  query.mode = view_mode::shared;
  query.allows_stale = true; // a stale reply may precede index 99
  ask(99);
  ask(3);
  reply(200, 5);
  CHECK(results.size() == 1);
  query.wait = 2s;
  ask(5);
  pass(3s);
  reply(200, 5);
  CHECK(results.size() == 2);
  table.remove_client(query.key, 1, now);
  collect();
  CHECK(open.empty());
}

TEST_CASE_FIXTURE(table_fixture, "a shared query with an index that was never "
                                 "issued returns at the next change") {
  query.mode = view_mode::shared;
  ask(99);
  ask(3);
  reply(200, 5);
  CHECK(results.size() == 2);
}

TEST_CASE_FIXTURE(table_fixture, "a view ages only without a subscription") {
  ask();
  reply(200, 5);
  pass(4min);
  CHECK(age() == 0s);
  reply(500);
  pass(20s);
  CHECK(age() == 20s);
  query.limits = {.max_age = 10s, .stale_if_error = 30s};
  ask();
  pass(stale_fallback_delay);
  CHECK(results.back().age == 21s);
  pass(10s);
  ask();
  reply(500);
  CHECK(results.back().content->response()->status == 500);
  pass(8s);
  reply(200, 5);
  CHECK(age() == 0s);
}

TEST_CASE_FIXTURE(table_fixture, "a view ends with its token's permissions") {
  headers.push_back({view_protocol::expiry_header, "10s"});
  ask();
  reply(200, 5);
  SUBCASE("expired") {
    pass(10s);
  }
  SUBCASE("deleted") {
    reply(403);
  }
  SUBCASE("changed") {
    headers[0].value = "2/";
    reply(view_protocol::reset_status);
  }
  CHECK(age() == -1s);
}

TEST_CASE_FIXTURE(table_fixture, "an evicted view reports new permissions") {
  ask(5);
  reply(200, 5, std::string(60'000, 'x'));
  REQUIRE(table.bytes() == 0);
  headers = {{view_protocol::stamp_header, "2/"}};
  reply(view_protocol::reset_status);
  REQUIRE(results.empty());
  reply(200, 5);
  CHECK(results.size() == 1);
}

TEST_CASE_FIXTURE(table_fixture, "a delta that does not fit is fetched whole") {
  headers.push_back({view_protocol::version_header, "7"});
  ask();
  reply(200, 5);
  headers.push_back({view_protocol::delta_header, "1"});
  reply(200, 6, make_delta("another base", "another body"));
  REQUIRE(open.size() == 1);
  CHECK(open.begin()->second.request.headers.at(0).value == "0");
}

TEST_CASE_FIXTURE(table_fixture, "views are limited, and dropped when idle") {
  for (std::size_t size : {10, 20'000, 60'000}) {
    for (int i = 0; i < 20; ++i) {
      query.key += 'x';
      ask();
      reply(200, 5, std::string(size, 'x'));
    }
    CHECK(table.bytes() <= 100'000);
    CHECK(table.size() == (size == 10 ? 8 : 4));
    CHECK(open.size() == table.size());
  }
  CHECK(results.size() == 60);
  pass(cached_view_idle_max);
  CHECK(table.bytes() == 0);
  CHECK(open.empty());
}

} // namespace praetor::actors::views_test

#include "protocol/health/check.hpp"

#include <doctest/doctest.h>

namespace health_check_test {

using namespace praetor;
using namespace praetor::health;
using namespace std::chrono_literals;

constexpr instant start{1000s};

model::check_definition http_check(span interval = 10s) {
  model::check_definition definition;
  definition.http = "http://127.0.0.1/";
  definition.interval = interval;
  return definition;
}

model::check_definition ttl_check(span ttl = 10s) {
  model::check_definition definition;
  definition.ttl = ttl;
  return definition;
}

check make(const model::check_definition& definition, std::string status = "") {
  return check(make_settings(definition), std::move(status), prng(7), start);
}

std::string complaint(const model::check_definition& definition) {
  auto said = validate(definition);
  return said ? "" : said.failure().text;
}

constexpr auto no_ttl = "TTL must be > 0 for TTL checks";
constexpr auto no_interval =
    "Interval must be > 0 for Script, HTTP, or TCP checks";

TEST_CASE("a wish of one kind with its time is valid") {
  CHECK(complaint(ttl_check()) == "");
  CHECK(complaint(http_check()) == "");
  model::check_definition alias;
  alias.alias_service = "web";
  CHECK(complaint(alias) == "");
  alias.interval = 5s;
  CHECK(complaint(alias) == "");
}

TEST_CASE("a wish without a usable time is refused in the known words") {
  CHECK(complaint({}) == no_ttl);
  CHECK(complaint(ttl_check(-1s)) == no_ttl);
  model::check_definition interval_only;
  interval_only.interval = 1s;
  CHECK(complaint(interval_only) == no_ttl);
  CHECK(complaint(http_check(0s)) == no_interval);
  CHECK(complaint(http_check(-1s)) == no_interval);
  auto both_kinds = http_check(0s);
  both_kinds.ttl = 5s;
  CHECK(complaint(both_kinds) == no_interval);
}

TEST_CASE("every probed kind needs an interval") {
  for (int kind = 0; kind < 7; ++kind) {
    model::check_definition definition;
    (kind == 0   ? definition.http
     : kind == 1 ? definition.tcp
     : kind == 2 ? definition.udp
     : kind == 3 ? definition.grpc
     : kind == 4 ? definition.h2ping
     : kind == 5 ? definition.os_service
                 : definition.args.emplace_back()) = "x";
    CHECK(complaint(definition) == no_interval);
    definition.interval = 1s;
    CHECK(complaint(definition) == "");
  }
}

TEST_CASE("interval and TTL exclude each other") {
  auto definition = ttl_check();
  definition.interval = 1s;
  CHECK(complaint(definition) == "Interval and TTL cannot both be specified");
  definition.alias_service = "web";
  CHECK(complaint(definition) == "Interval and TTL cannot both be specified");
  definition.interval = 0s;
  CHECK(complaint(definition) == "TTL must be not be set for Alias checks");
}

TEST_CASE("a negative size of the output is refused") {
  auto definition = ttl_check();
  definition.output_max_size = -1;
  CHECK(complaint(definition) == "MaxOutputMaxSize must be positive");
}

TEST_CASE("settings apply defaults and limits") {
  auto web = make_settings(http_check(20ms));
  CHECK(web.interval == 1s);
  CHECK(web.timeout == 10s);
  CHECK(web.ttl == 0s);
  model::check_definition script;
  script.args = {"true"};
  script.interval = 5s;
  CHECK(make_settings(script).timeout == 30s);
  script.timeout = 3s;
  script.deregister_after = 1s;
  CHECK(make_settings(script).timeout == 3s);
  CHECK(make_settings(script).deregister_after == 1min);
  CHECK(make_settings(ttl_check(400ms)).ttl == 400ms);
  CHECK(make_settings(ttl_check()).interval == 0s);
}

TEST_CASE("a wish can lower the agent's limit of output, not raise it") {
  auto definition = ttl_check();
  definition.output_max_size = 10;
  CHECK(make_settings(definition, {100}).output_max_size == 10);
  definition.output_max_size = 1000;
  CHECK(make_settings(definition, {100}).output_max_size == 100);
  definition.output_max_size = 0;
  CHECK(make_settings(definition, {100}).output_max_size == 100);
}

TEST_CASE("a check starts critical unless told otherwise") {
  CHECK(make(ttl_check()).status() == "critical");
  CHECK(make(ttl_check(), "passing").status() == "passing");
  CHECK(make(ttl_check()).output() == "");
}

TEST_CASE("times beyond all reason do not overflow") {
  auto definition = ttl_check(span::max());
  definition.deregister_after = span::max();
  auto one = make(definition);
  CHECK(one.on_ttl_update("passing", "", start));
  CHECK_FALSE(one.on_tick(start + 24h));
  CHECK(make_settings(http_check(span::max())).interval == wait_max);
}

TEST_CASE("a restored check goes on with what it last said") {
  auto one = make(http_check());
  one.restore("passing", "fine");
  CHECK(one.status() == "passing");
  CHECK(one.output() == "fine");
  CHECK(one.on_result({"passing", "fine"}, start) == change{"passing", "fine"});
  CHECK_FALSE(one.on_result({"passing", "fine"}, start));
}

TEST_CASE("first delays are below the interval and differ between seeds") {
  bool differ = false;
  span last{-1};
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    check one(make_settings(http_check(2s)), "", prng(seed), start);
    auto delay = one.first_delay();
    CHECK(delay >= 0s);
    CHECK(delay < 2s);
    differ = differ || (last >= 0s && delay != last);
    last = delay;
  }
  CHECK(differ);
}

TEST_CASE("only what changed is reported") {
  auto one = make(http_check());
  CHECK(one.on_result({"passing", "ok"}, start) == change{"passing", "ok"});
  CHECK_FALSE(one.on_result({"passing", "ok"}, start));
  CHECK(one.on_result({"passing", "OK"}, start) == change{"passing", "OK"});
  CHECK(one.on_result({"critical", "OK"}, start) == change{"critical", "OK"});
  CHECK(one.on_result({"warning", "w"}, start) == change{"warning", "w"});
}

TEST_CASE("the first result counts at once, later ones by the thresholds") {
  auto definition = http_check();
  definition.success_before_passing = 3;
  definition.failures_before_critical = 2;
  auto one = make(definition);
  CHECK(one.on_result({"passing", ""}, start));
  CHECK_FALSE(one.on_result({"critical", "no"}, start));
  CHECK(one.status() == "passing");
  CHECK(one.on_result({"critical", "no"}, start));
  CHECK(one.status() == "critical");
  CHECK_FALSE(one.on_result({"passing", "a"}, start));
  CHECK_FALSE(one.on_result({"warning", "b"}, start));
  CHECK(one.on_result({"passing", "c"}, start) == change{"passing", "c"});
}

TEST_CASE("a first failure counts at once") {
  auto definition = http_check();
  definition.failures_before_critical = 5;
  auto one = make(definition, "passing");
  CHECK(one.on_result({"critical", "no"}, start) == change{"critical", "no"});
}

TEST_CASE("a result of the other kind begins the count anew") {
  auto definition = http_check();
  definition.failures_before_critical = 2;
  auto one = make(definition);
  CHECK(one.on_result({"passing", ""}, start));
  for (int i = 0; i < 5; ++i) {
    CHECK_FALSE(one.on_result({"critical", ""}, start));
    CHECK_FALSE(one.on_result({"passing", ""}, start));
  }
  CHECK(one.status() == "passing");
}

TEST_CASE("the next probe is an interval after the last one ended") {
  auto one = make(http_check(10s));
  CHECK(one.next_probe(start + 3s) == start + 13s);
}

TEST_CASE("probes begin with slots, so that those of many checks share them") {
  auto slow = make(http_check(10s));
  instant even{100s};
  CHECK(slow.next_probe(even + 49ms) == even + 10s);
  CHECK(slow.next_probe(even + 50ms) == even + 10s + 100ms);
  auto fast = make(http_check(1s));
  CHECK(fast.next_probe(even + 14ms) == even + 1s + 10ms);
  CHECK(fast.next_probe(even + 15ms) == even + 1s + 20ms);
}

TEST_CASE("a TTL check takes what clients say") {
  auto one = make(ttl_check());
  CHECK(one.on_ttl_update("warning", "hm", start) == change{"warning", "hm"});
  CHECK_FALSE(one.on_ttl_update("warning", "hm", start + 5s));
  CHECK(one.next_deadline() == start + 15s);
}

TEST_CASE("a TTL that runs out makes the check critical, once") {
  auto one = make(ttl_check(), "passing");
  CHECK(one.next_deadline() == start + 10s);
  CHECK_FALSE(one.on_tick(start + 9s));
  CHECK(one.on_tick(start + 10s) == change{"critical", "TTL expired"});
  CHECK_FALSE(one.next_deadline());
  CHECK_FALSE(one.on_tick(start + 100s));
}

TEST_CASE("an expired TTL repeats the last output") {
  auto one = make(ttl_check());
  CHECK(one.on_ttl_update("passing", "all good", start));
  CHECK(one.on_tick(start + 10s) ==
        change{"critical",
               "TTL expired (last output before timeout follows): all good"});
  CHECK(one.on_ttl_update("passing", "again", start + 20s));
  CHECK(one.next_deadline() == start + 30s);
}

TEST_CASE("a check without a TTL has no deadline") {
  auto one = make(http_check());
  CHECK_FALSE(one.next_deadline());
  CHECK_FALSE(one.on_tick(start + 24h));
}

TEST_CASE("deregistration is wanted after being critical for long enough") {
  auto definition = http_check();
  definition.deregister_after = 2min;
  auto one = make(definition);
  CHECK_FALSE(one.wants_deregistration(start + 24h));
  CHECK(one.on_result({"critical", "x"}, start));
  CHECK(one.on_result({"critical", "y"}, start + 1min));
  CHECK_FALSE(one.wants_deregistration(start + 2min));
  CHECK(one.deregistration_due() == start + 2min);
  CHECK(one.wants_deregistration(start + 2min + 1ns));
  CHECK(one.on_result({"passing", ""}, start + 3min));
  CHECK_FALSE(one.wants_deregistration(start + 24h));
}

TEST_CASE("the first critical result is told, and starts the wait") {
  auto definition = http_check();
  definition.deregister_after = 1min;
  auto one = make(definition);
  CHECK(one.on_result({"critical", ""}, start) == change{"critical", ""});
  CHECK_FALSE(one.on_result({"critical", ""}, start));
  CHECK(one.wants_deregistration(start + 61s));
}

TEST_CASE("a check without deregister_after stays for ever") {
  auto one = make(http_check());
  CHECK(one.on_result({"critical", "x"}, start));
  CHECK_FALSE(one.wants_deregistration(start + 10000h));
}

TEST_CASE("long updates keep their first bytes and say so") {
  CHECK(truncate_update("abc", 3) == "abc");
  CHECK(truncate_update("abcde", 3) == "abc ... (captured 3 of 5 bytes)");
  auto definition = ttl_check();
  definition.output_max_size = 3;
  auto one = make(definition);
  CHECK(one.on_ttl_update("passing", "abcde", start));
  CHECK(one.output() == "abc ... (captured 3 of 5 bytes)");
}

TEST_CASE("long script output keeps its last bytes and says so") {
  CHECK(truncate_script("abc", 3, 3) == "abc");
  CHECK(truncate_script("abcde", 5, 3) == "Captured 3 of 5 bytes\n...\ncde");
  CHECK(truncate_script("cde", 900, 3) == "Captured 3 of 900 bytes\n...\ncde");
}

TEST_CASE("an alias is not probed") {
  model::check_definition definition = http_check();
  definition.alias_service = "web";
  CHECK(complaint(definition) == "Interval cannot be set for Alias checks");
}

TEST_CASE("of several kinds the first in Consul's order is probed") {
  model::check_definition definition;
  CHECK(std::string(model::kind_of(definition)) == "");
  definition.docker_container_id = "c"; // without a command to run there
  definition.ttl = 1s;
  CHECK(std::string(model::kind_of(definition)) == "ttl");
  definition.args = {"true"};
  CHECK(std::string(model::kind_of(definition)) == "docker");
  definition.docker_container_id.clear();
  CHECK(std::string(model::kind_of(definition)) == "script");
  definition.grpc = "127.0.0.1:1";
  CHECK(std::string(model::kind_of(definition)) == "grpc");
  definition.tcp = "127.0.0.1:1";
  CHECK(std::string(model::kind_of(definition)) == "tcp");
  definition.http = "http://127.0.0.1";
  CHECK(std::string(model::kind_of(definition)) == "http");
}

TEST_CASE("failures are a warning before they are critical") {
  auto definition = http_check();
  definition.failures_before_warning = 2;
  definition.failures_before_critical = 4;
  auto one = make(definition);
  CHECK(one.on_result({"passing", "ok"}, start) == change{"passing", "ok"});
  CHECK_FALSE(one.on_result({"critical", "a"}, start));
  CHECK(one.on_result({"critical", "b"}, start) == change{"warning", "b"});
  CHECK(one.on_result({"critical", "c"}, start) == change{"warning", "c"});
  CHECK(one.on_result({"critical", "d"}, start) == change{"critical", "d"});
  CHECK(one.on_result({"critical", "e"}, start) == change{"critical", "e"});
  definition.failures_before_warning = 5;
  CHECK(complaint(definition) == "FailuresBeforeWarning can't be higher than "
                                 "FailuresBeforeCritical");
}

check damped(const model::check_definition& definition, int limit) {
  return check(make_settings(definition, {100, {limit, 60s}}), "passing",
               prng(7), start);
}

TEST_CASE("a check that changes too often is held in its worse state") {
  auto one = damped(http_check(), 2);
  CHECK(one.on_result({"critical", "a"}, start + 1s)->status == "critical");
  CHECK(one.on_result({"passing", "b"}, start + 2s)->status == "passing");
  auto held = one.on_result({"warning", "c"}, start + 3s);
  REQUIRE(held);
  CHECK(held->status == "warning");
  CHECK(held->output ==
        "Flapping: more than 2 status changes within 1m0s; the check keeps its "
        "worse status until it is stable. Last result, warning: c");
  CHECK(one.on_result({"passing", "d"}, start + 4s)->status == "warning");
  CHECK(one.on_result({"critical", "e"}, start + 5s)->status == "critical");
  CHECK(one.on_result({"passing", "f"}, start + 6s)->status == "critical");
  // The last three changes are within the window until the first one leaves it.
  CHECK_FALSE(one.on_result({"passing", "f"}, start + 63s));
  CHECK(one.on_result({"passing", "g"}, start + 64s) == change{"passing", "g"});
}

TEST_CASE("slow changes and new outputs are no flapping") {
  auto one = damped(http_check(), 1);
  CHECK(one.on_result({"critical", "a"}, start + 10s)->status == "critical");
  CHECK(one.on_result({"critical", "b"}, start + 11s) ==
        change{"critical", "b"});
  CHECK(one.on_result({"passing", "c"}, start + 70s) == change{"passing", "c"});
}

TEST_CASE("a TTL check that was held settles without another word") {
  auto one = damped(ttl_check(100s), 1);
  one.on_ttl_update("critical", "a", start + 1s);
  one.on_ttl_update("passing", "b", start + 2s);
  CHECK(one.status() == "critical");
  CHECK(one.next_deadline() == start + 61s);
  CHECK_FALSE(one.on_tick(start + 60s));
  CHECK(one.on_tick(start + 61s) == change{"passing", "b"});
  CHECK(one.next_deadline() == start + 102s);
}

} // namespace health_check_test

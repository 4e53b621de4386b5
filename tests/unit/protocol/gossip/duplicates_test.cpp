#include "protocol/gossip/duplicates.hpp"

#include "protocol/gossip/codec.hpp"
#include "protocol/gossip/core.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace praetor::gossip::duplicates_test {
namespace {

using namespace std::chrono_literals;

// A server, and a member "web" with the ID "1" on the host "old".
struct pool {
  instant now{1h};
  core server = start("server", "0", "server");
  core holder = start("web", "1", "old");

  pool() { REQUIRE(join(holder).empty()); }

  core start(const char* name, const char* id, const char* host,
             std::uint64_t incarnation = 1) const {
    auto chosen = lan_settings();
    chosen.stall = {};
    chosen.admit.lets_in =
        std::make_shared<const std::function<bool(const std::string&)>>(
            [](const std::string& address) { return address != "denied"; });
    return {chosen,
            {.name = name,
             .at = {.host = host, .port = 8301},
             .tags = {{"id", id}},
             .incarnation = incarnation},
            prng(1),
            now};
  }
  void deliver(core& from, core& to) const {
    for (const auto& request : from.take_output().exchanges)
      if (request.to == to.self().at)
        from.on_answer(request.which,
                       to.serve(request.bytes, from.self().at, now), now);
  }
  // Returns the failure.
  std::string join(core& joiner) {
    REQUIRE(joiner.join(server.self().at, now));
    deliver(joiner, server);
    return std::get<join_ended>(joiner.take_output().events.back()).failure;
  }
  void hear(const message& claim) {
    server.handle(new_packet() + encode(claim), {}, now);
    server.tick(now);
  }
  void suspect_holder() {
    hear(suspect{.incarnation = 1, .name = "web", .from = "other"});
  }
};

TEST_CASE_FIXTURE(pool, "a duplicate cannot join, and the holder logs it") {
  for (auto [name, id] :
       {std::pair{"web", "2"}, {"WEB", "2"}, {"web", "1"}, {"api", "1"}}) {
    auto copy = start(name, id, "new", 9);
    CHECK(is_identity_in_use(join(copy)));
    CHECK(copy.members().size() == 1);
    CHECK(server.members().size() == 2);
    deliver(server, holder);
    CHECK(std::ranges::any_of(holder.take_output().events, [](auto& entry) {
      const auto* line = std::get_if<note>(&entry);
      return line && line->text.ends_with(duplicate_remedy);
    }));
  }
}

TEST_CASE_FIXTURE(pool,
                  "an agent that moved joins once its old address fails") {
  auto moved = start("web", "1", "new", 9);
  CHECK(is_name_in_use(join(moved)));
  suspect_holder();
  deliver(server, moved);
  CHECK(server.find("web")->at.host == "new");
  CHECK(moved.find("server") != nullptr);
}

TEST_CASE_FIXTURE(pool, "a copy does not take over from a suspected member") {
  auto copy = start("web", "1", "new", 9);
  join(copy);
  now += 11s;
  suspect_holder();
  deliver(server, copy);
  CHECK(is_name_in_use(join(copy)));
  CHECK(server.find("web")->at.host == "old");
}

TEST_CASE_FIXTURE(pool, "a claimant in a denied network is not contacted") {
  auto moved = start("web", "1", "denied", 9);
  join(moved);
  suspect_holder();
  deliver(server, moved);
  CHECK(moved.members().size() == 1);
}

TEST_CASE_FIXTURE(pool, "copies wait while the member restarts") {
  auto older = start("web", "1", "other", 8);
  auto copy = start("web", "1", "new", 9);
  join(copy);
  now += 11s;
  hear(dead{.incarnation = 1, .name = "web", .from = "web"});
  deliver(server, copy);
  CHECK(is_name_in_use(join(older)));
  CHECK(is_name_in_use(join(copy)));
  SUBCASE("for 30 s") {
    now += 30s;
  }
  SUBCASE("until force-leave") {
    REQUIRE(server.force_leave("web", false, now));
  }
  CHECK(join(copy).empty());
}

TEST_CASE_FIXTURE(pool, "a duplicate that has stopped does not get the name") {
  auto copy = start("web", "2", "new", 9);
  join(copy);
  hear(dead{.incarnation = 1, .name = "web", .from = "web"});
  auto restarted = start("web", "1", "old", 10);
  CHECK(join(restarted).empty());
}

TEST_CASE_FIXTURE(pool, "a duplicate stays out if an older member accepts it") {
  auto copy = start("web", "2", "new", 9);
  auto which = copy.join(server.self().at, now);
  REQUIRE(which);
  copy.on_answer(*which, server.serve(encode_stream(push_pull{}), {}, now),
                 now);
  CHECK(copy.members().size() == 1);
}

} // namespace
} // namespace praetor::gossip::duplicates_test

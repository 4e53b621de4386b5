#include "actors/sim/scenario/shrink.hpp"

#include "tests/sim/short_runs.hpp"
#include "tests/support/seed.hpp"

#include <doctest/doctest.h>
#include <spdlog/spdlog.h>

#include <algorithm>

namespace praetor::actors::sim {
namespace play_test {

using namespace std::chrono_literals;

recorded_run recorded(const std::string& text) {
  spdlog::set_level(spdlog::level::off);
  auto story = parse_script(text);
  REQUIRE(story);
  auto done = play(*story, {.lines = {}, .records = true});
  CHECK(done.failure == "");
  return std::move(done.recorded);
}

// When the node went down for the first time.
instant fall_of(const recorded_run& run, std::size_t node) {
  auto found = std::ranges::find_if(run.roles, [&](auto& one) {
    return one.node == node && one.role == drawn_role::down;
  });
  REQUIRE(found != run.roles.end());
  return found->at;
}

// Faults in any order, each on one server or on all three.
std::string random_faults(prng& chance) {
  static const std::vector<std::pair<std::string, std::string>> steps = {
      {"crash ", ""},     {"restart ", ""},
      {"pause ", ""},     {"pause ", " 300ms"},
      {"resume ", ""},    {"isolate ", ""},
      {"disk ", " full"}, {"disk ", " failing-sync"},
      {"put y 1 on ", ""}};
  std::string text;
  for (auto left = 2 + chance.below(10); left > 0; --left) {
    auto& [before, after] = steps[chance.below(steps.size())];
    auto chosen = chance.below(4);
    for (std::size_t node = 0; node < 3; ++node)
      if (chosen == node || chosen == 3)
        text += before + static_cast<char>('a' + node) + after + "\n";
    text += chance.below(3) == 0 ? "wait 10s\n" : "";
  }
  return text;
}

TEST_CASE("a cluster recovers from any story once all is mended") {
  for (std::uint64_t i = 0; i < tests::sweep_size(200); ++i) {
    prng chance(tests::seed() + i);
    auto text = "wait leader\nput x 1\n" + random_faults(chance) +
                "heal\ndisk a ok\ndisk b ok\ndisk c ok\n"
                "resume a\nresume b\nresume c\nwait 10s\n"
                "restart a\nrestart b\nrestart c\nwait leader\n"
                "expect within 10s put z 1\nexpect get x = 1\n"
                "expect within 10s state equal\n";
    CAPTURE(text);
    recorded(text);
  }
}

TEST_CASE("servers come back when nothing else happens in the cluster") {
  for (std::string stop : {"crash", "pause"}) {
    std::string start = stop == "crash" ? "restart" : "resume";
    CAPTURE(stop);
    recorded("nodes 3\nwait leader\nput x 1\n" + stop + " a\n" + stop + " b\n" +
             stop + " c\nwait 1m\n" + start + " b\n" + start +
             " c\nwait 1s\nwait leader 5ms\nexpect get x = 1\n");
  }
}

TEST_CASE("a fault is recorded from its step to the step that ends it") {
  auto run = recorded("nodes 3\nwait leader\nwait 17ms\ncut a | b c\n"
                      "wait 3ms\nheal\ncrash a\ncrash b\ncrash c\nwait 1s\n"
                      "restart b\nwait 1s\n");
  REQUIRE(run.faults.size() == 1);
  CHECK(run.faults[0].upto - run.faults[0].from == 3ms);
  for (std::size_t node = 0; node < 3; ++node)
    CHECK(fall_of(run, node) == run.end - 2s);
}

TEST_CASE("the faults of a storm are recorded when they happen") {
  auto run = recorded("nodes 3\nstorm\nwait 17ms\ncut a | b c\nwait 3ms\n"
                      "heal\nwait 1s\n");
  REQUIRE(run.faults.size() == 1);
  CHECK(run.faults[0].upto - run.faults[0].from == 3ms);
}

TEST_CASE("the story of a seed is the same run as the seed") {
  auto chosen = tests::short_runs().each;
  for (std::uint64_t i = 0; i < tests::sweep_size(100); ++i) {
    chosen.world.seed = tests::seed() + i;
    CAPTURE(chosen.world.seed);
    auto story = parse_script(story_of(chosen));
    REQUIRE(story);
    CHECK(play(*story).hash == run(chosen).hash);
  }
}

} // namespace play_test
} // namespace praetor::actors::sim

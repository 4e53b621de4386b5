#include "actors/sim/command_options.hpp"

#include <doctest/doctest.h>

namespace command_options_test {

using namespace praetor::actors::sim;
using namespace std::chrono_literals;

std::string error_of(const std::vector<std::string>& args) {
  auto parsed = parse_command_options(args);
  return parsed ? "" : parsed.failure().text;
}

TEST_CASE("sim flags take one dash or two, and attached or separate values") {
  auto parsed =
      parse_command_options({"--seed", "7", "-minutes=2", "--from=1.5", "-only",
                             "a,votes", "--shrink"});
  REQUIRE(parsed);
  CHECK(parsed->seed == 7);
  CHECK(parsed->seconds == 120);
  CHECK(parsed->timeline.from == 1500ms);
  CHECK(parsed->timeline.only == std::vector<std::string>{"a", "votes"});
  CHECK(parsed->shrinks);
}

TEST_CASE("sim rejects invalid values and combinations") {
  CHECK(error_of({"-nodes=10"}) == "invalid value \"10\" for flag -nodes: "
                                   "must be an integer from 1 to 9");
  CHECK(error_of({"-profile=x"}).ends_with("unknown profile"));
  CHECK(error_of({"-sed=1"}).ends_with("Did you mean -seed?"));
  CHECK(error_of({"-seed=1", "x"}) == "unexpected argument \"x\"");
  CHECK(error_of({"-coverage=f"}) == "--coverage requires --hunt");
}

TEST_CASE("sim ignores errors after -h, but not before it") {
  CHECK(error_of({"-h", "-bogus"}) == "");
  CHECK(error_of({"-bogus", "-h"}) != "");
}

} // namespace command_options_test

#include "protocol/model/mesh/intention.hpp"

#include <doctest/doctest.h>

namespace intention_test {

using namespace praetor;
using namespace praetor::model;

intention make(std::string from, std::string to) {
  intention made;
  made.source = parse_end(from);
  made.destination = parse_end(to);
  made.action = "allow";
  normalize(made);
  return made;
}

TEST_CASE("the more exactly an intention names its ends, the more it counts") {
  constexpr const char* ends[] = {"web", "*", "*/*"};
  int expected = 9;
  for (auto* to : ends)
    for (auto* from : ends)
      CHECK(precedence_of(make(from, to)) == expected--);
  CHECK(comes_before(make("web", "db"), make("*", "db")));
  CHECK(comes_before(make("a", "db"), make("b", "db")));
  CHECK_FALSE(comes_before(make("b", "db"), make("a", "db")));
}

TEST_CASE("every fault of an intention is told") {
  CHECK(fault_of(make("web", "db")) == "");
  intention empty;
  normalize(empty);
  CHECK(fault_of(empty) ==
        "3 errors occurred:\n\t* SourceName must be set\n\t* DestinationName "
        "must be set\n\t* Action must be set to 'allow' or 'deny'\n\n");
  CHECK(fault_of(make("we*", "db")) ==
        "1 error occurred:\n\t* SourceName: wildcard character '*' cannot be "
        "used with partial values\n\n");
  CHECK(fault_of(make("*/web", "db")) ==
        "1 error occurred:\n\t* SourceName: exact value cannot follow wildcard "
        "namespace\n\n");
  auto other = make("web", "db");
  other.source_type = "zap";
  CHECK(fault_of(other) ==
        "1 error occurred:\n\t* SourceType must be set to 'consul'\n\n");
}

TEST_CASE("an intention has either an action or permissions") {
  auto one = make("web", "db");
  one.permissions_json.text = "[{}]";
  CHECK(fault_of(one) == "1 error occurred:\n\t* Action must be omitted if "
                         "Permissions are specified\n\n");
  one.action.clear();
  CHECK(fault_of(one) == "");
  CHECK(describe(one).starts_with("PERMISSIONS default/web => default/db "));
}

TEST_CASE("a wildcard stands for every name") {
  CHECK(matches(parse_end("*"), parse_end("web")));
  CHECK(matches(parse_end("WEB"), parse_end("web")));
  CHECK_FALSE(matches(parse_end("db"), parse_end("web")));
  CHECK_FALSE(matches(parse_end("*"), parse_end("other/web")));
  CHECK(matches(parse_end("*/*"), parse_end("other/web")));
  auto named = make("web", "*");
  named.id = "1";
  CHECK(describe(named) ==
        "ALLOW default/web => default/* (ID: 1, Precedence: 6)");
}

} // namespace intention_test

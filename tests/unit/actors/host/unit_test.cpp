#include "actors/host/unit.hpp"

#include "actors/host/existing_data.hpp"
#include "tests/support/scratch.hpp"

#include <boost/json/parse.hpp>
#include <doctest/doctest.h>

#include <fstream>

namespace praetor::actors {

TEST_CASE("the unit's settings go into its last configuration directory") {
  const tests::scratch home;
  auto unit = parse_unit_command(
      "{ path=/bin/praetor ; argv[]=/bin/praetor agent -config-dir=/ "
      "-config-dir " +
      home.path() + " ; ignore_errors=no }");
  REQUIRE(unit);
  CHECK(unit->flags.size() == 3);
  CHECK(unit->config_dir == home.path());
  CHECK(!parse_unit_command("{ argv[]=praetor agent $FLAGS ; }"));
  CHECK(!parse_unit_command(""));
}

TEST_CASE("the unit's environment files override its variables") {
  const tests::scratch home;
  const auto file = home.path() + "/aws";
  std::ofstream(file) << "# A=comment\n\nB = 'from file'\r\nHOME=/h\n";
  agent_unit unit;
  unit.properties = host_move::unit_properties(
      "Environment=\"A=x y\" B=1\nEnvironmentFiles=/none (ignore_errors=yes)\n"
      "EnvironmentFiles=" +
      file + " (ignore_errors=no)");
  const std::map<std::string, std::string> expected{
      {"A", "x y"}, {"B", "from file"}, {"HOME", "/h"}};
  CHECK((unit_environment(unit) == expected));
}

TEST_CASE("repeated flags replace the unit's lists and keep its other keys") {
  auto settings = boost::json::parse(R"({"ports":{"dns":53},"list":[1]})");
  auto changes = boost::json::parse(R"({"ports":{"http":80},"list":[2]})");
  merge_unit_settings(settings.get_object(), changes.get_object());
  CHECK((settings ==
         boost::json::parse(R"({"ports":{"dns":53,"http":80},"list":[2]})")));
}

TEST_CASE("data that is set aside overwrites nothing and can be put back") {
  const tests::scratch home;
  auto earlier = home.write("unused-cluster/raft/log", "earlier");
  auto backup = home.write("backups/1.snap", "backup");
  auto log = home.write("raft/log", "present");
  auto aside = set_data_aside(home.path());
  REQUIRE(aside);
  CHECK(!std::filesystem::exists(log));
  CHECK(std::filesystem::exists(backup));
  REQUIRE(put_data_back(home.path(), *aside));
  CHECK(*http::read_file(log) == "present");
  CHECK(*http::read_file(earlier) == "earlier");
  CHECK(!std::filesystem::exists(*aside));
}

} // namespace praetor::actors

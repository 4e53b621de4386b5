#include "actors/base/log_file.hpp"

#include "actors/base/log.hpp"
#include "actors/base/log_line.hpp"
#include "actors/base/wall_clock.hpp"
#include "tests/support/scratch.hpp"

#include <doctest/doctest.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>

namespace log_file_test {

using namespace praetor;
using namespace praetor::actors;
using praetor::tests::scratch;

namespace fs = std::filesystem;

std::map<std::string, std::string> files_in(const scratch& folder) {
  std::map<std::string, std::string> found;
  for (auto& one : fs::directory_iterator(folder.path())) {
    std::ifstream in(one.path());
    found[one.path().filename().string()] = {std::istreambuf_iterator<char>(in),
                                             {}};
  }
  return found;
}

using contents = std::map<std::string, std::string>;

TEST_CASE("a full file is put aside under the time, and the oldest ones go") {
  scratch in;
  log_rotation rules;
  rules.bytes = 4;
  rules.files_max = 2;
  auto log = log_file::open(in.path("a.log"), rules, 1);
  REQUIRE(log.has_value());
  std::int64_t now = wall_now();
  auto name = [&](int step) {
    return "a-" + std::to_string(now + step) + ".log";
  };
  for (int step = 0; step < 5; ++step)
    log->write("line" + std::to_string(step), now + step);
  CHECK(files_in(in) ==
        contents{{"a.log", "line4"}, {name(3), "line2"}, {name(4), "line3"}});
}

TEST_CASE("an old file is put aside however small it is") {
  scratch in;
  auto log = log_file::open(in.path("a.log"), {}, 1);
  REQUIRE(log.has_value());
  auto now = wall_now();
  log->write("1", now);
  constexpr auto hour = std::int64_t{3'600'000'000'000};
  log->write("2", now + 23 * hour);
  log->write("3", now + 25 * hour);
  CHECK(files_in(in) ==
        contents{{"a.log", "3"},
                 {"a-" + std::to_string(now + 25 * hour) + ".log", "12"}});
}

TEST_CASE("a limit below zero keeps no older file, and a restart goes on") {
  scratch in;
  log_rotation rules;
  rules.bytes = 2;
  rules.files_max = -1;
  auto path = in.path("a.log");
  log_file::open(path, rules, 1)->write("1", wall_now());
  auto log = log_file::open(path, rules, 1);
  log->write("2", wall_now());
  CHECK(files_in(in) == contents{{"a.log", "12"}});
  log->write("3", wall_now());
  CHECK(files_in(in) == contents{{"a.log", "3"}});
}

TEST_CASE("a file that somebody deleted is made again when it is due") {
  scratch in;
  log_rotation rules;
  rules.bytes = 2;
  auto log = log_file::open(in.path("a.log"), rules, 1);
  REQUIRE(log.has_value());
  log->write("12", wall_now());
  std::filesystem::remove(in.path("a.log"));
  log->write("3", wall_now());
  CHECK(files_in(in) == contents{{"a.log", "3"}});
}

TEST_CASE("a line that must be whole leaves nothing where there is no room") {
  scratch in;
  log_rotation rules;
  rules.mode = 0600;
  auto log = log_file::open_at(in.path("a"), rules, 1);
  REQUIRE(log.has_value());
  CHECK(log->append("1234\n", wall_now()));
  rlimit before{};
  REQUIRE(::getrlimit(RLIMIT_FSIZE, &before) == 0);
  auto* handler = std::signal(SIGXFSZ, SIG_IGN);
  rlimit small{7, before.rlim_max};
  REQUIRE(::setrlimit(RLIMIT_FSIZE, &small) == 0);
  auto refused = log->append("5678\n", wall_now());
  ::setrlimit(RLIMIT_FSIZE, &before);
  std::signal(SIGXFSZ, handler);
  CHECK(refused.failure().text == "write " + in.path("a") + ": File too large");
  CHECK(log->append("9\n", wall_now()));
  CHECK(files_in(in) == contents{{"a", "1234\n9\n"}});
  CHECK(fs::status(in.path("a")).permissions() ==
        (fs::perms::owner_read | fs::perms::owner_write));
  fs::remove(in.path("a"));
  CHECK(log->append("new\n", wall_now()));
  CHECK(files_in(in) == contents{{"a", "new\n"}});
}

TEST_CASE("a folder gets a file, and a name its extension") {
  scratch in;
  CHECK(log_file::open(in.path(), {}, 1)->path() == in.path("consul.log"));
  CHECK(log_file::open(in.path() + "/", {}, 1)->path() ==
        in.path("consul.log"));
  CHECK(log_file::open(in.path("agent"), {}, 1)->path() ==
        in.path("agent.log"));
}

TEST_CASE("a file that cannot be written is refused by name") {
  auto log = log_file::open("/nowhere/a.log", {}, 1);
  CHECK(log.failure().text == "open /nowhere/a.log: No such file or directory");
  auto device = log_file::open("/dev/null", {1, span(1), 1}, 1);
  REQUIRE(device.has_value());
  device->write("1", 1);
  device->write("2", wall_now());
  CHECK(fs::is_character_file("/dev/null"));
}

TEST_CASE("an unknown syslog facility is refused") {
  CHECK(start_syslog("bogus").failure().text ==
        "syslog_facility: invalid syslog facility: bogus");
  CHECK(syslog_facility_number("daemon") == 3);
  CHECK(syslog_facility_number("") < 0);
}

} // namespace log_file_test

#include "protocol/base/backup_names.hpp"

#include <doctest/doctest.h>

namespace backup_names_test {

using namespace praetor;
using namespace std::chrono_literals;
using names = std::vector<std::string>;

TEST_CASE("the name of a backup has its time, and other names have none") {
  CHECK(backup_name(1766241907000000000) == "consul-1766241907000000000.snap");
  CHECK(backup_time(backup_name(17)) == 17);
  for (auto* other : {"", "consul-.snap", "consul-x.snap", "consul-1x.snap",
                      "consul-1.snap.x", "consul-0.snap", "consul--1.snap",
                      "consul-1.snap.new", "a-1.snap",
                      "consul-99999999999999999999.snap", "consul.snap"})
    CHECK_MESSAGE(!backup_time(other), other);
}

TEST_CASE("only the file of an interrupted backup is incomplete") {
  CHECK(is_incomplete_backup(incomplete_backup_name(11)));
  for (const auto& other : names{"consul-9.snap", "notes.snap.new"})
    CHECK_FALSE(is_incomplete_backup(other));
}

TEST_CASE("a backup is due when the newest is as old as the interval") {
  wall_ns now = 100'000'000'000; // 100 s
  CHECK(until_next_backup({}, now, 1h) == 0s);
  CHECK(until_next_backup(now - span(20s).count(), now, 30s) == 10s);
  CHECK(until_next_backup(now - span(31s).count(), now, 30s) == 0s);
  // By the clock of another machine.
  CHECK(until_next_backup(now + span(1h).count(), now, 30s) == 30s);
}

} // namespace backup_names_test

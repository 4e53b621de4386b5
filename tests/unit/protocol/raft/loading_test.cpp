// The log's limits in bytes, and the replication of evicted entries.

#include "tests/unit/protocol/raft/lab.hpp"

#include <doctest/doctest.h>

namespace loading_test {

using namespace praetor;
using namespace std::chrono_literals;

raft::settings evicting_settings() {
  auto settings = tests::lab_settings({"a", "b", "c"});
  settings.resident_bytes_max = 250;
  settings.append_bytes_max = 400;
  settings.trailing_entries = 1000;
  return settings;
}

// A leader with a no-op and 20 commands of 100 bytes, which b has missed.
struct evicting_leader : tests::lab {
  evicting_leader() : lab(evicting_settings()) {
    lead();
    disk.push_back(core.entries().at({1}));
    acknowledge("c", {1});
    for (char letter = 'a'; letter < 'a' + 20; ++letter) {
      propose(std::string(100, letter));
      disk.push_back(out.save.at(0));
    }
    save();
    acknowledge("c", {21});
  }

  void load(std::uint64_t first, std::ptrdiff_t count) {
    auto begin = disk.begin() + static_cast<std::ptrdiff_t>(first) - 1;
    step([&](raft::core& leader) {
      leader.loaded({"b", {first}}, {begin, begin + count});
    });
  }

  void compact(std::uint64_t trailing_bytes) {
    step([&](raft::core& leader) { leader.compact({21}, trailing_bytes); });
  }

  std::vector<raft::entry> replicated() const {
    std::vector<raft::entry> entries;
    for (const auto& message : all_to<raft::append_entries>("b")) {
      CHECK(message.entries.size() <= 2);
      for (const auto& entry : message.entries)
        entries.push_back(entry);
    }
    return entries;
  }

  std::vector<raft::entry> disk;
};

TEST_CASE_FIXTURE(evicting_leader, "only applied entries are evicted") {
  CHECK(out.apply == std::vector(disk.begin() + 1, disk.end()));
  CHECK(core.entries().resident_bytes() == 200);
  propose(std::string(1000, 'x'));
  propose(std::string(1000, 'y'));
  save();
  acknowledge("c", {22});
  CHECK(core.entries().evicted_index() == log_index{22});
  CHECK(core.entries().resident_bytes() == 1000);
}

TEST_CASE_FIXTURE(evicting_leader, "a follower that is down costs no reads") {
  tick(30ms);
  CHECK(all_to<raft::append_entries>("b").size() == 1);
  CHECK(replicated().empty());
  CHECK(out.load.empty());
}

TEST_CASE_FIXTURE(evicting_leader, "a lagging follower is served from disk") {
  acknowledge("b", {1});
  REQUIRE(out.load == std::vector<raft::entry_load>{{"b", {2}}});
  tick(30ms);
  CHECK(out.load.empty());
  load(2, 10);
  CHECK(replicated() == std::vector(disk.begin() + 1, disk.begin() + 11));
  CHECK(out.load.empty());
  acknowledge("b", {11});
  REQUIRE(out.load == std::vector<raft::entry_load>{{"b", {12}}});
  load(12, 8);
  CHECK(replicated() == std::vector(disk.begin() + 11, disk.end()));
}

TEST_CASE_FIXTURE(evicting_leader, "an outdated read is repeated") {
  acknowledge("b", {1});
  acknowledge("b", {5});
  load(2, 10);
  CHECK(replicated().empty());
  CHECK(out.load == std::vector<raft::entry_load>{{"b", {6}}});
}

TEST_CASE_FIXTURE(evicting_leader, "a snapshot replaces unreadable entries") {
  acknowledge("b", {1});
  load(2, 0);
  CHECK(out.load.empty());
  compact(100'000);
  CHECK(all_to<raft::install_snapshot>("b").size() == 1);
}

TEST_CASE_FIXTURE(evicting_leader, "trailing entries are limited by bytes") {
  compact(550);
  CHECK(core.entries().base_index() == log_index{16});
}

TEST_CASE_FIXTURE(evicting_leader, "a follower that catches up retains more") {
  acknowledge("b", {3});
  compact(550);
  CHECK(core.entries().base_index() == log_index{3});
  compact(100);
  CHECK(core.entries().base_index().value == 21 - raft::catch_up_bytes_factor);
}

} // namespace loading_test

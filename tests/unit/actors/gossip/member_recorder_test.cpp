#include "actors/gossip/member_recorder.hpp"

#include "storage/disk/simulated_disk.hpp"
#include "tests/support/actor_world.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace member_recorder_test {

using gossip::change;

gossip::member make_member(const std::string& name) {
  gossip::member one;
  one.name = name;
  one.at = {"10.0.0.1", 8301};
  return one;
}

struct recorder_fixture {
  tests::actor_world world;
  std::shared_ptr<storage::simulated_disk> disk =
      std::make_shared<storage::simulated_disk>();
  std::shared_ptr<member_file> file =
      std::make_shared<member_file>(disk, "data/serf");
  member_recorder_actor recorder;

  recorder_fixture() {
    REQUIRE(disk->create_directory("data"));
    recorder = world.system().spawn(member_recorder, file, std::string("me"));
    world.settle();
  }
  ~recorder_fixture() { world.kill(recorder); }

  void news(change what, const std::string& name) {
    world.tell(
        recorder, at::report::value,
        pool_event{"lan", gossip::member_change{what, make_member(name)}});
  }
  std::string kept() {
    std::string names;
    for (auto& one : file->load().others)
      names += one.name;
    return names;
  }
  void write() { world.tell(recorder, at::flush::value); }
};

TEST_CASE_FIXTURE(recorder_fixture, "others are kept until they leave, failed "
                                    "ones too, and we are not") {
  CHECK(kept() == "");
  for (auto* name : {"me", "a", "b", "c"})
    news(change::joined, name);
  write();
  CHECK(kept() == "abc");
  CHECK(file->load().others[0].host == "10.0.0.1");
  CHECK(file->load().others[0].port == 8301);
  CHECK(file->load().others[0].is_client);
  news(change::failed, "a");
  news(change::left, "b");
  news(change::reaped, "c");
  write();
  CHECK(kept() == "a");
  CHECK(!file->load().left);
}

TEST_CASE_FIXTURE(recorder_fixture, "a server is stored without a delay") {
  auto server = make_member("s");
  server.tags = gossip::pack_tags({{"role", "consul"}});
  world.tell(recorder, at::report::value,
             pool_event{"lan", gossip::member_change{change::joined, server}});
  CHECK(kept() == "s");
}

TEST_CASE_FIXTURE(recorder_fixture, "a member without a port is not stored") {
  auto portless = make_member("b");
  portless.at.port = 0;
  news(change::joined, "a");
  world.tell(
      recorder, at::report::value,
      pool_event{"lan", gossip::member_change{change::joined, portless}});
  write();
  CHECK(kept() == "a");
}

TEST_CASE_FIXTURE(recorder_fixture, "who leaves says so, and keeps whom it "
                                    "knew") {
  news(change::joined, "a");
  auto done = world.ask<bool>(recorder, at::leave::value);
  REQUIRE(done->value);
  news(change::left, "a");
  write();
  CHECK(file->load().left);
  CHECK(kept() == "a");
}

TEST_CASE_FIXTURE(recorder_fixture, "a damaged file is nobody") {
  news(change::joined, "a");
  write();
  REQUIRE(disk->remove("data/serf/members"));
  auto broken = disk->open("data/serf/members", storage::open_mode::create_new);
  REQUIRE(broken);
  REQUIRE((*broken)->append("PRLM, but no more of it"));
  CHECK(file->load() == model::known_members{});
}

TEST_CASE_FIXTURE(recorder_fixture, "each pool has a file of its own") {
  news(change::joined, "a");
  write();
  member_file wide(disk, "data/serf", "wan_members");
  CHECK(wide.load() == model::known_members{});
  REQUIRE(wide.save({false, {{"b", "10.0.0.2", 8302}}}));
  CHECK(kept() == "a");
  CHECK(wide.load().others.at(0).name == "b");
}

} // namespace member_recorder_test
} // namespace praetor::actors

#include "actors/backup/backup_keeper.hpp"

#include "storage/disk/simulated_disk.hpp"
#include "tests/support/stand_ins.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace backup_keeper_test {

using namespace std::chrono_literals;

struct keeper_fixture {
  tests::actor_world world;
  tests::fake_raft raft{world};
  std::shared_ptr<storage::simulated_disk> shared_disk =
      std::make_shared<storage::simulated_disk>();
  storage::simulated_disk& disk = *shared_disk;
  std::shared_ptr<backup_reports> reports = no_backups();
  backup_keeper_actor keeper = spawn_keeper();

  std::shared_ptr<backup_writer_parts> make_writer() {
    auto parts = std::make_shared<backup_writer_parts>();
    parts->open = std::bind_front(open_backup_directory, shared_disk);
    parts->settings.path = "b";
    parts->settings.retain = 2;
    return parts;
  }
  wall_ns wall() const { return world.time.now().time_since_epoch().count(); }
  backup_keeper_actor spawn_keeper() {
    REQUIRE(disk.create_directory("b").has_value());
    raft.set_key("a", "v");
    leadership now;
    now.leader_known = now.is_leader = true;
    raft.readers->raft.set_leadership(now);
    auto made = std::make_shared<backup_keeper_parts>();
    made->cluster = world.stand_in<cluster_client_actor>([](auto*) {
      return caf::message_handler{
          [](at::read, read_mode) { return read_index_reply{}; }};
    });
    made->writer = world.spawn(backup_writer, make_writer());
    made->readers = raft.readers;
    made->reports = reports;
    made->time = &world.time;
    made->target.interval = 1h;
    made->target.path = "b";
    made->wall = [this] { return wall(); };
    return world.spawn(backup_keeper, std::move(made));
  }
  std::size_t backups() {
    return find_backups(*open_backup_directory(shared_disk, "b")->list())
        .size();
  }
};

TEST_CASE_FIXTURE(keeper_fixture, "only a leader makes backups, on schedule") {
  world.pass(3h);
  CHECK(backups() == 0);
  world.tell(keeper, at::lead::value, true);
  world.pass(1s);
  CHECK(backups() == 1);
  CHECK(reports->load()->last_file.starts_with("b/consul-"));
  world.pass(59min);
  CHECK(backups() == 1);
  world.pass(2min);
  CHECK(backups() == 2);
  world.pass(3h);
  CHECK(backups() == 2); // the older ones went
  world.tell(keeper, at::lead::value, false);
  auto newest = disk.list("b")->back();
  world.pass(3h);
  CHECK(disk.list("b")->back() == newest);
  CHECK_FALSE(reports->load()->last);
}

TEST_CASE_FIXTURE(keeper_fixture, "the next leader goes on with the schedule") {
  world.tell(keeper, at::lead::value, true);
  world.pass(30min);
  world.tell(keeper, at::lead::value, false);
  world.tell(keeper, at::lead::value, true);
  CHECK(reports->load()->last);
  world.pass(29min);
  CHECK(backups() == 1);
  world.pass(2min);
  CHECK(backups() == 2);
}

TEST_CASE_FIXTURE(keeper_fixture, "a failure is told, and tried again soon") {
  disk.set_room(10);
  world.tell(keeper, at::lead::value, true);
  world.pass(1s);
  CHECK(backups() == 0);
  CHECK(reports->load()->failure != "");
  disk.set_room({});
  world.pass(backup_retry);
  CHECK(backups() == 1);
  CHECK(reports->load()->failure == "");
}

TEST_CASE_FIXTURE(keeper_fixture, "a deleted backup no longer counts") {
  world.tell(keeper, at::lead::value, true);
  world.pass(1s);
  REQUIRE(disk.remove(reports->load()->last_file));
  world.pass(1min);
  CHECK_FALSE(reports->load()->last);
  CHECK(reports->load()->warning.ends_with(".snap is no longer in b"));
  world.pass(1h);
  CHECK(backups() == 1);
  CHECK(reports->load()->warning == "");
}

} // namespace backup_keeper_test
} // namespace praetor::actors

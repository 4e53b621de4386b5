#include "actors/base/own_disk.hpp"

#include "storage/disk/memory_disk.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace own_disk_test {

using storage::open_mode;

struct bench {
  lab_machine machine;
  std::unique_ptr<storage::disk> disk =
      with_faults(std::make_unique<storage::memory_disk>(), machine);
  std::unique_ptr<storage::file> log =
      *disk->open("log", open_mode::create_new);
};

TEST_CASE_FIXTURE(bench, "a lab's full disk takes only what was reserved") {
  REQUIRE(log->reserve(4));
  machine.is_disk_full = true;
  CHECK(log->write_at(0, "abcd"));
  CHECK(log->reserve(4));
  CHECK(log->write_at(1, "wxyz").failure().code == errc::disk_full);
  CHECK(log->append("e").failure().code == errc::disk_full);
  CHECK(log->reserve(5).failure().code == errc::disk_full);
  CHECK(disk->open("log", open_mode::create_or_open));
  CHECK(disk->open("new", open_mode::create_or_open).failure().code ==
        errc::disk_full);
  machine.is_disk_full = false;
  CHECK(log->append("e"));
  CHECK(*disk->read_all("log", 9) == "abcde");
}

TEST_CASE_FIXTURE(bench, "a lab's syncs fail until the disk is repaired") {
  machine.do_syncs_fail = true;
  CHECK(log->sync().failure().text == "fsync log: Input/output error");
  CHECK(disk->sync_directory(".").failure().code == errc::io);
  machine.do_syncs_fail = false;
  CHECK(log->sync());
  CHECK(machine.real_syncs == 0);
}

} // namespace own_disk_test
} // namespace praetor::actors

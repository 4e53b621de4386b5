#include "actors/base/own_disk.hpp"

#include "tests/support/scratch.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace own_disk_test {

using storage::open_mode;

struct bench {
  lab_machine machine;
  tests::scratch folder;
  std::string path = folder.path("log");
  std::unique_ptr<storage::disk> disk = make_lab_disk(machine);
  std::unique_ptr<storage::file> log = *disk->open(path, open_mode::create_new);
};

TEST_CASE_FIXTURE(bench, "a lab's full disk takes only what was reserved") {
  REQUIRE(log->reserve(4));
  machine.is_disk_full = true;
  CHECK(log->write_at(0, "abcd"));
  CHECK(log->reserve(4));
  CHECK(log->write_at(1, "wxyz").failure().code == errc::disk_full);
  CHECK(log->append("e").failure().code == errc::disk_full);
  CHECK(log->reserve(5).failure().code == errc::disk_full);
  CHECK(disk->open(path, open_mode::create_or_open));
  CHECK(disk->open(folder.path("new"), open_mode::create_or_open)
            .failure()
            .code == errc::disk_full);
  machine.is_disk_full = false;
  CHECK(log->append("e"));
  CHECK(*disk->read_all(path, 9) == "abcde");
}

TEST_CASE_FIXTURE(bench, "a lab's syncs fail until the disk is repaired") {
  machine.do_syncs_fail = true;
  CHECK(log->sync().failure().text == "fsync " + path + ": Input/output error");
  CHECK(disk->sync_directory(folder.path()).failure().code == errc::io);
  machine.do_syncs_fail = false;
  CHECK(log->sync());
}

} // namespace own_disk_test
} // namespace praetor::actors

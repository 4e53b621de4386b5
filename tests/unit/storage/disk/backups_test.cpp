#include "storage/disk/backups.hpp"

#include "storage/disk/simulated_disk.hpp"

#include <doctest/doctest.h>

namespace backups_test {

using namespace praetor;
using namespace praetor::storage;

struct folder {
  folder() {
    REQUIRE(disk.create_directory("b").has_value());
    REQUIRE(disk.sync_directory("b").has_value());
  }
  result<std::uint64_t> write(wall_ns now, status verdict = {}) {
    std::size_t offset = 0;
    auto next_chunk = [&] {
      auto chunk = bytes.substr(offset, 2000);
      offset += chunk.size();
      return chunk;
    };
    return write_backup(disk, "b", now, next_chunk,
                        [&](const file& written) -> status {
                          auto read = written.read_at(0, 9999);
                          if (!read)
                            return read.failure();
                          seen = *read;
                          return verdict;
                        });
  }
  std::vector<std::string> names() { return *disk.list("b"); }

  simulated_disk disk;
  std::string bytes = std::string(5000, 'x');
  std::string seen; // by the check
};

TEST_CASE_FIXTURE(folder, "a backup is read again before it has its name") {
  auto made = write(17);
  REQUIRE(made.has_value());
  CHECK(*made == 5000);
  CHECK(seen == bytes);
  CHECK(names() == std::vector<std::string>{"consul-17.snap"});
  CHECK(list_backup_files(disk, "b")->front().bytes == 5000);
  disk.crash();
  CHECK(disk.read_all("b/consul-17.snap", 9999).value() == bytes);
}

TEST_CASE_FIXTURE(folder, "one that cannot be restored is no backup") {
  CHECK(write(17, fail(errc::corrupt, "bad")).failure().text == "bad");
  CHECK(names().empty());
}

TEST_CASE_FIXTURE(folder, "whatever call fails, there is a backup or none") {
  for (std::size_t call = 0;; ++call) {
    disk.fail_call(call);
    auto made = write(static_cast<wall_ns>(call) + 1);
    disk.mend();
    for (auto& name : names())
      if (backup_time(name))
        CHECK(disk.read_all("b/" + name, 9999).value() == bytes);
    if (made)
      break;
    REQUIRE(call < 20);
  }
}

TEST_CASE_FIXTURE(folder, "a full disk and a missing folder are told") {
  disk.set_room(100);
  CHECK(write(17).failure().code == errc::disk_full);
  CHECK(names().empty());
  disk.set_room({});
  CHECK(write(17).has_value());
}

TEST_CASE_FIXTURE(folder, "an incomplete file is removed before a backup") {
  REQUIRE(write(1).has_value());
  REQUIRE(disk.open("b/consul-2.snap.new", open_mode::create_new).has_value());
  disk.set_room(100);
  CHECK(!write(3));
  CHECK(names() == std::vector<std::string>{"consul-1.snap"});
}

} // namespace backups_test

#include "storage/disk/undo_files.hpp"

#include "storage/disk/simulated_disk.hpp"

#include <doctest/doctest.h>

namespace praetor::storage::undo_files_test {

constexpr wall_ns hour = 3'600'000'000'000;

struct directory {
  std::shared_ptr<simulated_disk> disk = std::make_shared<simulated_disk>();
  undo_files files{disk, "data"};

  result<wall_ns> write(wall_ns now, std::uint64_t spare_bytes = 0) {
    std::string rest(1000, 'x');
    return files.write(
        now, no_backup_key, spare_bytes,
        [&] { return std::exchange(rest, {}); },
        [](const file&) { return status(); });
  }
  std::vector<wall_ns> hours_after_writes(const std::vector<wall_ns>& hours) {
    for (auto time : hours) {
      REQUIRE(write(time * hour));
      REQUIRE(files.expire());
    }
    std::vector<wall_ns> remaining;
    for (const auto& entry : find_backups(*files.list()))
      remaining.push_back(entry.created_at / hour);
    return remaining;
  }
};

TEST_CASE_FIXTURE(directory, "the newest files stay, and the first of a day") {
  CHECK(hours_after_writes({1, 50, 51, 52, 53, 54, 55}) ==
        std::vector<wall_ns>{55, 54, 53, 50});
  CHECK(hours_after_writes({100}) == std::vector<wall_ns>{100, 55, 54});
  CHECK(files.list()->size() == 6); // each with the name of its key
}

TEST_CASE_FIXTURE(directory, "a file is the newest after the clock went back") {
  REQUIRE(write(9 * hour));
  CHECK(*write(hour) == 9 * hour + 1);
}

TEST_CASE_FIXTURE(directory, "a file that does not fit leaves nothing behind") {
  disk->set_room(500);
  CHECK(write(hour).failure().code == errc::disk_full);
  CHECK(files.list()->empty());
}

} // namespace praetor::storage::undo_files_test

#include "protocol/base/backup_catalog.hpp"

#include <doctest/doctest.h>

namespace praetor::backup_catalog_test {

using names = std::vector<std::string>;

struct catalog {
  backup_entry add(wall_ns time, const backup_label& label = {}) {
    backup_entry backup{time, 10, label};
    files.push_back({backup_name(time), backup.bytes});
    if (!label.cluster.empty())
      files.push_back({label_file_name(backup)});
    return backup;
  }
  wall_ns latest(std::string_view cluster, wall_ns time_max) const {
    return latest_backup(files, cluster, time_max)
        .value_or(backup_entry())
        .created_at;
  }
  std::vector<stored_file> files{
      {"notes"}, {"consul-07.snap"}, {".consul-1.snap.a.b.c"}};
};

TEST_CASE_FIXTURE(catalog, "the oldest backups expire with their labels") {
  add(1);
  add(2, {"a", 1, "x"});
  add(3, {"a", 1, "x"});
  files.push_back({".consul-4.snap.a.1.x"}); // from an interrupted backup
  auto saved = add(5, {"a", 1, "x"});
  CHECK(expired_files(files, saved, 2) ==
        names{"consul-2.snap", "consul-1.snap", ".consul-2.snap.a.1.x",
              ".consul-4.snap.a.1.x"});
  CHECK(expired_files(files, saved, 0) == names{".consul-4.snap.a.1.x"});
}

TEST_CASE_FIXTURE(catalog, "a new cluster leaves a lost one's backups alone") {
  add(1, {"lost", 1, "x"});
  CHECK(latest("new", 9) == 0);
  CHECK(expired_files(files, add(2, {"new", 1, "y"}), 1).empty());
  CHECK(expired_files(files, add(3), 1).empty());
}

TEST_CASE_FIXTURE(catalog, "backups from a fast clock displace no others") {
  for (const wall_ns time : {1, 2, 900, 901})
    add(time);
  CHECK(latest("", 10) == 2);
  CHECK(expired_files(files, add(3), 2) == names{"consul-1.snap"});
}

TEST_CASE_FIXTURE(catalog, "backups with an earlier CA need a new join") {
  add(9, {"a", 1, "x"}); // the time is wrong
  add(3, {"a", 8, "y"});
  add(2, {"a", 5, "y"});
  add(1);
  using verdicts = std::vector<std::optional<bool>>;
  CHECK(needs_new_join(find_backups(files), {"new", 1, "z"}) ==
        verdicts{true, false, false, {}});
  CHECK(needs_new_join(find_backups(files), {"a", 9, "z"}) ==
        verdicts{true, true, true, {}});
}

} // namespace praetor::backup_catalog_test

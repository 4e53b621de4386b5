#include "protocol/base/backup_catalog.hpp"

#include <doctest/doctest.h>

namespace praetor::backup_catalog_test {

struct catalog {
  backup_entry add(wall_ns time, const backup_label& label = {}) {
    backup_entry backup{time, 10, label};
    files.push_back({backup_name(time), backup.bytes});
    if (!label.cluster.empty())
      files.push_back({label_file_name(backup)});
    return backup;
  }
  std::vector<stored_file> files{
      {"notes"}, {"consul-07.snap"}, {".consul-1.snap.a.b.c"}};
};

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

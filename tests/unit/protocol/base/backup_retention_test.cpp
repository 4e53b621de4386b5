#include "protocol/base/backup_retention.hpp"

#include <doctest/doctest.h>

namespace praetor::backup_retention_test {

using names = std::vector<std::string>;

struct location {
  std::string mark(wall_ns time, const std::string& writer) {
    files.push_back({marker_file_name(time, writer, servers)});
    return files.back().name;
  }
  std::string add(wall_ns time, const std::string& writer,
                  const backup_label& label = {}) {
    files.push_back({backup_name(time), 10});
    if (!label.cluster.empty())
      files.push_back({label_file_name({time, 10, label})});
    return writer.empty() ? "" : mark(time, writer);
  }
  backup_inventory list() const { return backup_inventory(files); }

  backup_servers servers{{"s1", "a1"}, {"s2", "a2"}};
  std::vector<stored_file> files{{"notes"}, {"consul-07.snap"}};
};

TEST_CASE_FIXTURE(location, "the oldest backups expire before their markers") {
  auto oldest = add(2, "w", {"a", 1, "x"});
  add(3, "w");
  auto interrupted = mark(4, "w");
  CHECK(list().expired_files("w", 5, 2) ==
        names{"consul-2.snap", oldest, ".consul-2.snap.a.1.x", interrupted});
  CHECK(list().expired_files("w", 5, 0) == names{interrupted});
}

TEST_CASE_FIXTURE(location, "a locked backup keeps only its own files") {
  add(1, "w");
  auto marker = add(2, "w");
  names removed;
  auto remove = [&](const std::string& name) -> status {
    if (name == "consul-1.snap")
      return fail(errc::io, "locked");
    removed.push_back(name);
    return {};
  };
  CHECK_FALSE(remove_backups(list().expired_files("w", 3, 1), remove));
  CHECK(removed == names{"consul-2.snap", marker});
}

TEST_CASE_FIXTURE(location, "backups of others are reported and never expire") {
  add(1, "");
  add(2, "real", {"a", 1, "x"});
  add(3, "$(id)");
  CHECK(list().writer_of({{"s3", "a3"}}).empty());
  CHECK(list().writer_of({}).empty());
  CHECK_FALSE(list().latest("copy", 9));
  CHECK(list().expired_files("copy", 9, 1).empty());
  CHECK(list()
            .describe_others("copy", "/b")
            .ends_with("delete -writer=real -writer=unknown '/b'"));
  CHECK(list().describe_others("copy", "/b", 3).empty());
}

TEST_CASE_FIXTURE(location, "a writer outlives its servers and addresses") {
  add(1, "w");
  CHECK_FALSE(list().needs_marker("w", servers));
  servers = {{"s1", "moved"}, {"s2", "a2"}, {"s3", "a3"}};
  CHECK(list().writer_of(servers) == "w");
  CHECK(list().needs_marker("w", servers));
  mark(2, "w");
  CHECK(list().writer_of({{"s3", "a3"}, {"s4", "a4"}}) == "w");
}

TEST_CASE_FIXTURE(location, "addresses tell equal node IDs apart") {
  add(1, "real");
  servers = {{"s1", "elsewhere"}};
  CHECK(list().writer_of(servers, true) == "real");
  CHECK(list().writer_of(servers).empty());
  add(2, "copy");
  CHECK(list().writer_of({{"s1", "a1"}}) == "real");
  CHECK(list().writer_of(servers) == "copy");
}

TEST_CASE_FIXTURE(location, "only a label proves an unmarked backup's origin") {
  add(1, "");
  add(2, "", {"a", 1, "x"});
  add(3, "", {"a", 1001, "y"}); // of a restored copy
  add(4, "", {"b", 1, "z"});
  auto inventory = list();
  inventory.adopt("w", {});
  inventory.adopt("w", {"a", 2, "x"});
  CHECK(inventory.expired_files("w", 9, 1) ==
        names{"consul-2.snap", ".consul-2.snap.a.1.x"});
}

TEST_CASE_FIXTURE(location, "backups from a fast clock displace no others") {
  auto oldest = add(1, "w");
  for (const wall_ns time : {2, 900, 901})
    add(time, "w");
  CHECK(list().latest("w", 10).value_or(backup_entry()).created_at == 2);
  CHECK(list().expired_files("w", 3, 2) == names{"consul-1.snap", oldest});
}

} // namespace praetor::backup_retention_test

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
  CHECK(list().expired_files("w", 5, {2}) ==
        names{"consul-2.snap", oldest, ".consul-2.snap.a.1.x", interrupted});
  CHECK(list().expired_files("w", 5, {0}) == names{interrupted});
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
  CHECK_FALSE(remove_backups(list().expired_files("w", 3, {1}), remove));
  CHECK(removed == names{"consul-2.snap", marker});
}

TEST_CASE_FIXTURE(location, "backups of others are reported and never expire") {
  add(1, "");
  add(2, "real", {"a", 1, "x"});
  add(3, "$(id)");
  CHECK(list().writer_of({{"s3", "a3"}}).empty());
  CHECK(list().writer_of({}).empty());
  CHECK_FALSE(list().latest("copy", 9));
  CHECK(list().expired_files("copy", 9, {1}).empty());
  CHECK(list()
            .describe_others("copy", "/b")
            .ends_with("delete -writer=real -writer=unknown '/b'"));
  CHECK(list().other_writers("copy", 1, 2) == std::vector<std::string>{"real"});
  CHECK(list().other_writers("copy", 3).empty());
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
  CHECK(inventory.expired_files("w", 9, {1}) ==
        names{"consul-2.snap", ".consul-2.snap.a.1.x"});
}

TEST_CASE_FIXTURE(location, "backups from a fast clock displace no others") {
  auto oldest = add(1, "w");
  for (const wall_ns time : {2, 900, 901})
    add(time, "w");
  CHECK(list().latest("w", 10).value_or(backup_entry()).created_at == 2);
  CHECK(list().expired_files("w", 3, {2}) == names{"consul-1.snap", oldest});
}

// Saves a backup at each interval, and expires after each as a leader does.
backup_times run_schedule(span interval, span duration,
                          const backup_retention& retention) {
  backup_times backups;
  for (auto now = interval; now <= duration; now += interval) {
    for (const auto time : expired_backups(backups, now.count(), retention))
      backups.erase(time);
    backups.insert(now.count());
  }
  return backups;
}

TEST_CASE("thinning keeps hours, days and weeks at any interval") {
  using namespace std::chrono_literals;
  const span duration = std::chrono::days(60) + 5h;
  for (const span interval : {span(7min), span(1h), span(5h), span(24h)}) {
    const auto backups = run_schedule(interval, duration, {30, true});
    CHECK(backups.size() <= 30 + 24 + 7 + 5);
    auto has_one = [&](span age, span tolerance) {
      auto found = backups.lower_bound((duration - age - tolerance).count());
      return found != backups.end() && *found <= (duration - age).count();
    };
    for (span age = 1h; age < 23h; age += 1h)
      CHECK(has_one(age, 1h + interval));
    for (span age = 24h; age < std::chrono::days(6); age += 24h)
      CHECK(has_one(age, 24h + interval));
    CHECK(has_one(std::chrono::weeks(4), std::chrono::weeks(1)));
  }
  CHECK(run_schedule(1h, duration, {30}).size() == 30);
}

TEST_CASE("an outage of months does not expire the earlier backups") {
  using namespace std::chrono_literals;
  const auto backups = run_schedule(1h, std::chrono::days(60), {30, true});
  const span later = std::chrono::days(400);
  CHECK(expired_backups(backups, later.count(), {30, true}).size() <= 3);
}

} // namespace praetor::backup_retention_test

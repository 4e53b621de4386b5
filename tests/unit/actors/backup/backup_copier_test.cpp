#include "actors/backup/backup_copier.hpp"

#include "storage/disk/simulated_disk.hpp"

#include <doctest/doctest.h>

namespace praetor::actors::backup_copier_test {

// The backups have a key that no server has, so their contents are not checked.
struct copying_server {
  explicit copying_server(std::string id) : name(std::move(id)) {
    REQUIRE(disk->create_directory("b"));
    state.open = std::bind_front(open_backup_directory, disk);
    request.current = {std::make_shared<const storage::state>(), 3, 100, {}};
    request.current.cluster.servers = {{"a", "1"}, {"b", "2"}, {"c", "3"}};
    request.current.cluster.leads = name == "a";
    request.target.path = "b";
    request.target.retention = {3};
  }

  void save(wall_ns time, const std::string& key = "k") {
    auto& folder = open_folder(state, "b");
    folder.writer = name;
    REQUIRE(add_backup(
        folder, {time, 0, {}, key}, request.current.cluster.servers, [&] {
          REQUIRE(write_and_sync(*disk, "b/" + backup_name(time), "contents"));
          return result<std::uint64_t>(8);
        }));
  }

  backup_holder holder() {
    const auto offer = copy_backups(state, request).offer;
    return {name, request.current.cluster.leads,
            std::make_shared<const backup_offer>(
                backup_offer{offer.writer, offer.listing, name}),
            [this](wall_ns time, std::uint64_t offset) -> result<std::string> {
              if (is_down)
                return fail(errc::unavailable, "no connection");
              return state.open("b")->read(backup_name(time), offset, 3);
            }};
  }

  copy_outcome copy_from(std::vector<backup_holder> holders) {
    request.holders = std::move(holders);
    auto outcome = copy_backups(state, request);
    while (outcome.has_more)
      outcome = copy_backups(state, request);
    return outcome;
  }

  /// Requires that they have a single writer.
  backup_times backups() const {
    const auto writers = backup_inventory(*state.open("b")->list()).by_writer();
    REQUIRE(writers.size() <= 1);
    backup_times times;
    for (const auto& [writer, entries] : writers)
      for (const auto& entry : entries)
        times.insert(entry.created_at);
    return times;
  }

  std::string name;
  std::shared_ptr<storage::simulated_disk> disk =
      std::make_shared<storage::simulated_disk>();
  backup_writer_state state;
  copy_request request;
  bool is_down = false;
};

struct copying_cluster {
  copying_server a{"a"};
  copying_server b{"b"};
  copying_server c{"c"};
};

TEST_CASE_FIXTURE(copying_cluster, "former leaders exchange their backups") {
  a.save(2);
  b.save(1);
  CHECK(a.copy_from({b.holder()}).uncopied == 1);
  b.copy_from({a.holder()});
  CHECK(a.copy_from({b.holder()}).uncopied == 0);
  CHECK(a.backups() == backup_times{1, 2});
  CHECK(b.backups() == backup_times{1, 2});
  CHECK(*b.disk->read_all("b/consul-2.snap", 9) == "contents");
}

TEST_CASE_FIXTURE(copying_cluster, "another server replaces one that is down") {
  a.save(1);
  b.copy_from({a.holder()});
  a.is_down = true;
  CHECK(c.copy_from({a.holder(), b.holder()}).failure == "");
  CHECK(c.backups() == backup_times{1});
}

TEST_CASE_FIXTURE(copying_cluster, "a full disk is reported, and catches up") {
  a.save(1);
  b.disk->set_room(4);
  CHECK(b.copy_from({a.holder()}).failure.starts_with("consul-1.snap from a"));
  CHECK(b.disk->list("b")->empty());
  b.disk->set_room({});
  CHECK(b.copy_from({a.holder()}).failure == "");
  CHECK(b.backups() == backup_times{1});
}

TEST_CASE_FIXTURE(copying_cluster, "unencrypted backups do not spread") {
  a.save(1, no_backup_key);
  a.save(2);
  a.request.target.key = b.request.target.key = "k";
  CHECK(b.copy_from({a.holder()}).failure == "");
  CHECK(b.backups() == backup_times{2});
  CHECK(a.copy_from({b.holder()}).uncopied == 0);
}

} // namespace praetor::actors::backup_copier_test

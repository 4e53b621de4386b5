#include "actors/backup/snapshot_archiver.hpp"

#include "http/gzip.hpp"
#include "http/records/operator/snapshot_archive.hpp"
#include "tests/support/stand_ins.hpp"
#include "tests/support/whole_archive.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace snapshot_archiver_test {

struct snapshot_archiver_fixture {
  tests::actor_world world;
  tests::fake_raft raft{world};
  int ids = 0;
  std::shared_ptr<storage::undo_files> undo_files;
  snapshot_archiver_actor handle = world.spawn(snapshot_archiver, parts());

  std::shared_ptr<snapshot_archiver_parts> parts() {
    auto made = std::make_shared<snapshot_archiver_parts>();
    made->cluster = raft.gate();
    made->wall_clock = [] { return std::int64_t{1'700'000'000'123}; };
    made->make_id = [this] { return "restore-" + std::to_string(++ids); };
    made->cluster_state = raft.readers;
    undo_files = made->undo_files;
    return made;
  }

  template <class Message>
  http::rendered_ptr ask(const Message& what) {
    http::rendered_ptr got;
    auto client = world.stand_in<caf::actor>([&](caf::event_based_actor* self) {
      return caf::message_handler{[&, self](at::call) {
        using atom =
            std::conditional_t<std::is_same_v<Message, archive_request>,
                               at::save, at::install>;
        self->request(caf::actor_cast<caf::actor>(handle), caf::infinite,
                      atom::value, what)
            .then([&](const http::rendered_ptr& answer) { got = answer; },
                  [](caf::error&) {});
      }};
    });
    world.tell(client, at::call::value);
    world.settle();
    REQUIRE(got);
    return got;
  }
  std::string save() {
    return *ask(archive_request{raft.readers->state.newest().shared(), 7})
                ->body;
  }
  http::rendered_ptr restore(std::string bytes) {
    return ask(full_restore_request{
        std::make_shared<const std::string>(std::move(bytes))});
  }
  std::vector<backup_entry> saved_states() {
    return find_backups(*undo_files->list());
  }
  std::string saved_state() {
    const auto files = saved_states();
    REQUIRE(files.size() == 1);
    return *undo_files->read(backup_name(files[0].created_at), 0,
                             files[0].bytes);
  }
  std::string value(const std::string& key) {
    auto found =
        evaluate(*raft.readers->state.newest().shared(), {.name = key});
    auto& list = std::get<model::kv_list>(found.records);
    return list.empty() ? "none" : list.front()->value;
  }
};

TEST_CASE_FIXTURE(snapshot_archiver_fixture,
                  "what was saved is there again, and what "
                  "came later is gone") {
  raft.set_key("a", "old");
  auto archive = save();
  auto read = tests::read_archive(archive);
  REQUIRE(read);
  CHECK(read->facts.id == "7-1-1700000000123");
  CHECK(read->facts.producer == "praetor");
  raft.set_key("a", "new");
  raft.set_key("b", "later");
  auto answer = restore(archive);
  CHECK(answer->status == 200);
  CHECK((!answer->body || answer->body->empty()));
  CHECK(value("a") == "old");
  CHECK(value("b") == "none");
}

TEST_CASE_FIXTURE(snapshot_archiver_fixture,
                  "a state goes through the log in pieces "
                  "of a limited size") {
  prng chance(1);
  for (int i = 0; i < 6; ++i) {
    std::string noise(512 << 10, '\0');
    for (auto& c : noise)
      c = static_cast<char>(chance.below(256));
    raft.set_key("k" + std::to_string(i), noise);
  }
  auto archive = save();
  auto before = raft.commands.size();
  CHECK(restore(archive)->status == 200);
  CHECK(raft.commands.size() > before + 2);
  for (auto i = before; i < raft.commands.size(); ++i) {
    auto* part = std::get_if<model::restore_part>(&raft.commands[i]);
    REQUIRE(part);
    CHECK(part->number == i - before);
    CHECK(part->bytes.size() <= storage::restore_part_bytes_max);
  }
}

TEST_CASE_FIXTURE(snapshot_archiver_fixture,
                  "an archive that cannot be read touches "
                  "nothing") {
  raft.set_key("a", "stays");
  auto archive = save();
  auto before = raft.commands.size();
  CHECK(*restore("")->body == "failed to decompress snapshot: EOF");
  CHECK(restore(archive.substr(0, archive.size() / 2))->status == 500);
  auto strange = http::write_archive({"1-1-1", 1, 1, 1, 0, "praetor"},
                                     "no state at all", 0);
  CHECK(restore(strange)->status == 500);
  auto foreign = http::write_archive({"1-1-1", 1, 1, 1, 0, ""}, "none", 0);
  CHECK(restore(foreign)->status == 500);
  CHECK(raft.commands.size() == before);
  CHECK(value("a") == "stays");
}

TEST_CASE_FIXTURE(snapshot_archiver_fixture,
                  "a restore that the log refuses is given "
                  "up, and the reason told") {
  auto archive = save();
  raft.refusal = fail(errc::no_leader, "No cluster leader");
  auto answer = restore(archive);
  CHECK(answer->status == 500);
  CHECK(*answer->body == "No cluster leader");
  REQUIRE(!raft.commands.empty());
  CHECK(saved_states().empty());
}

TEST_CASE_FIXTURE(snapshot_archiver_fixture,
                  "the saved state has the writes that arrived during the "
                  "restore") {
  auto archive = std::make_shared<const std::string>(save());
  raft.set_key("early", "1");
  raft.holds = true;
  auto client = world.stand_in<caf::actor>([&](caf::event_based_actor* self) {
    return caf::message_handler{[&, self](at::call) {
      self->request(handle, caf::infinite, at::install::value,
                    full_restore_request{archive})
          .then([](const http::rendered_ptr&) {});
    }};
  });
  world.tell(client, at::call::value);
  world.settle();
  CHECK(saved_states().size() == 1);
  raft.set_key("late", "2");
  raft.release();
  world.settle();
  REQUIRE(value("late") == "none");
  CHECK(restore(saved_state())->status == 200);
  CHECK(value("early") == "1");
  CHECK(value("late") == "2");
}

TEST_CASE_FIXTURE(snapshot_archiver_fixture,
                  "the dry run of a whole restore names the losses, and "
                  "proposes nothing") {
  raft.set_key("same", "1");
  raft.set_key("changed", "1");
  part_request request;
  request.archive = std::make_shared<const std::string>(save());
  raft.set_key("changed", "2");
  raft.set_key("added", "2");
  request.now = raft.readers->state.newest().shared();
  request.is_dry_run = true;
  const auto proposed = raft.commands.size();
  CHECK(*ask(request)->body ==
        R"([{"Part":"keys","Written":1,"Removed":1,"Unchanged":1,)"
        R"("Deleted":["key added"],"DeletedUnnamed":0,)"
        R"("Overwritten":["key changed"],"OverwrittenUnnamed":0}])");
  CHECK(raft.commands.size() == proposed);
  CHECK(saved_states().empty());
}

TEST_CASE_FIXTURE(snapshot_archiver_fixture,
                  "what an archive of Consul's has beside "
                  "what is kept here is named") {
  // {"LastIndex": 9}, legacy ACLs twice, a key.
  std::string state = std::string("\x81\xa9LastIndex\x09") + "\x04\x90" +
                      "\x04\x90" + "\x02\x82\xa3" + "Key\xa1" + "a\xa5Value" +
                      "\xa1v";
  auto answer =
      restore(http::write_archive({"2-9-1", 1, 9, 2, 0, ""}, state, 0));
  CHECK(answer->status == 200);
  REQUIRE(!answer->headers.empty());
  CHECK(answer->headers[0] ==
        http::header{"X-Praetor-Left-Out", "legacy ACLs (2)"});
  CHECK(value("a") == "v");
}

} // namespace snapshot_archiver_test
} // namespace praetor::actors

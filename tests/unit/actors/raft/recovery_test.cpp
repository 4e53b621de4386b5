#include "actors/raft/recovery.hpp"

#include "actors/raft/kv_shard.hpp"
#include "actors/raft/peer.hpp"
#include "actors/raft/state_applier.hpp"
#include "storage/disk/commit_file.hpp"
#include "storage/disk/posix_disk.hpp"
#include "storage/disk/snapshot_file.hpp"
#include "tests/support/proposals.hpp"
#include "tests/support/scratch.hpp"

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/scheduler/test_coordinator.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/send.hpp>

#include <doctest/doctest.h>

namespace recovery_test {

using namespace praetor;
using namespace praetor::actors;
using praetor::tests::scratch;

class hand_clock final : public clock {
public:
  instant now() const override { return now_; }
  timer_id after(span delay, caf::strong_actor_ptr to,
                 caf::message what) override {
    waiting_.push_back({now_ + delay, std::move(to), std::move(what)});
    return {};
  }
  void cancel(timer_id) override {}

  void advance(span by) {
    now_ += by;
    auto due = std::exchange(waiting_, {});
    for (auto& one : due)
      if (one.at <= now_)
        caf::anon_send(caf::actor_cast<caf::actor>(one.to), one.what);
      else
        waiting_.push_back(std::move(one));
  }
  void forget() { waiting_.clear(); }

private:
  struct timer {
    instant at;
    caf::strong_actor_ptr to;
    caf::message what;
  };
  instant now_{};
  std::vector<timer> waiting_;
};

struct test_config : caf::actor_system_config {
  test_config() { set("scheduler.policy", caf::atom("testing")); }
};

/// The durable half of a server on one thread, from start to stop.
class server {
public:
  explicit server(recovered_server from)
      : actors_(static_cast<caf::scheduler::test_coordinator&>(
            system_.scheduler())) {
    entries = from.entries;
    readers->state.publish(from.state);
    std::vector<kv_shard_actor> shards;
    for (std::size_t i = 0; i < storage::kv_shards_default; ++i)
      shards.push_back(actors::io::spawn_on(system_, nullptr, kv_shard));
    auto parts = std::make_shared<raft_peer_parts>();
    parts->core = std::move(from.core);
    parts->writer = system_.spawn(log_writer, from.files);
    parts->snapshots = system_.spawn(snapshot_writer, from.snapshots);
    parts->rules = from.rules;
    parts->keeper =
        actors::io::spawn_on(system_, nullptr, state_applier, std::move(shards),
                             published_state_of(readers));
    parts->readers = readers;
    parts->time = &time_;
    parts->own_address = "127.0.0.1:8300";
    all_ = {caf::actor_cast<caf::actor>(parts->writer),
            caf::actor_cast<caf::actor>(parts->snapshots),
            caf::actor_cast<caf::actor>(parts->keeper)};
    raft_ = actors::io::spawn_on(system_, nullptr, raft_peer, parts);
    all_.push_back(caf::actor_cast<caf::actor>(raft_));
    actors_.run();
    for (int i = 0; i < 100; ++i)
      pass(std::chrono::milliseconds(20));
    REQUIRE(readers->raft.current_leadership()->is_leader);
  }

  ~server() {
    time_.forget();
    for (auto& one : all_)
      caf::anon_send_exit(one, caf::exit_reason::user_shutdown);
    actors_.run();
  }

  void pass(span time) {
    time_.advance(time);
    actors_.run();
  }

  void propose(const model::command& what) {
    self_->send(raft_, at::propose::value,
                tests::received_proposal(encode(what)));
  }

  void settle() { actors_.run(); }

  const storage::state& state() const {
    newest_ = readers->state.newest().shared();
    return *newest_;
  }

  std::shared_ptr<shared_state> readers = std::make_shared<shared_state>();
  std::size_t entries = 0;

private:
  test_config config_;
  caf::actor_system system_{config_};
  caf::scheduler::test_coordinator& actors_;
  caf::scoped_actor self_{system_};
  hand_clock time_;
  raft_peer_actor raft_;
  std::vector<caf::actor> all_;
  mutable state_ptr newest_;
};

model::kv_operation put(int i, std::size_t size) {
  model::kv_operation made;
  made.key = "k/" + std::to_string(i);
  made.value = std::to_string(i) + std::string(size, 'v');
  return made;
}

agent_config durable(const scratch& here) {
  agent_config config;
  config.data_dir = here.path();
  config.bootstrap = true;
  config.raft_snapshot_threshold = 4000;
  config.raft_snapshot_interval = std::chrono::milliseconds(1);
  config.raft_trailing_logs = 100;
  return config;
}

recovered_server start(const agent_config& config) {
  auto found = recover(config, "n");
  if (!found)
    FAIL(found.failure().text);
  return *std::move(found);
}

std::vector<storage::snapshot_name> snapshots(const agent_config& config) {
  storage::posix_disk disk;
  auto found =
      storage::list_snapshots(disk, config.data_dir + "/raft/snapshots");
  REQUIRE(found);
  return *found;
}

void damage(const std::string& path) {
  storage::posix_disk disk;
  auto bytes = disk.read_all(path, 1u << 30);
  REQUIRE(bytes);
  (*bytes)[bytes->size() / 2] ^= 1;
  auto to = disk.open(path, storage::open_mode::existing);
  REQUIRE(to);
  REQUIRE((*to)->truncate(0));
  REQUIRE((*to)->append(*bytes));
}

void check_keys(const storage::state& of, int count, std::size_t size) {
  for (int i = 0; i < count; ++i) {
    auto expected = put(i, size);
    auto& shard = of.shards[storage::shard_of(expected.key, of.shards.size())];
    auto found = shard.get(expected.key);
    REQUIRE(found);
    REQUIRE(found->value == expected.value);
  }
}

constexpr int keys = 20'000;
constexpr std::size_t value_size = 1500; // several segments of the log

/// Writes the keys, a batch between two turns of the clock.
modify_index fill(const agent_config& config) {
  server one(start(config));
  model::catalog_register node;
  node.node.name = "n";
  one.propose(node);
  model::session_create session;
  session.session.id = "00000000-0000-4000-8000-000000000001";
  session.session.node = "n";
  one.propose(session);
  auto lock = put(0, value_size);
  lock.verb = model::kv_verb::lock;
  lock.session = session.session.id;
  one.propose(lock);
  for (int i = 1; i < keys; ++i) {
    one.propose(put(i, value_size));
    if (i % 500 == 0)
      one.pass(std::chrono::milliseconds(20));
  }
  one.pass(std::chrono::milliseconds(20));
  check_keys(one.state(), keys, value_size);
  return one.state().applied;
}

TEST_CASE("a server that has written snapshots starts from the newest one and "
          "the short log behind it") {
  scratch here;
  auto config = durable(here);
  auto applied = fill(config);
  auto written = snapshots(config);
  REQUIRE(written.size() == storage::snapshots_kept);
  CHECK(written[0].index.value > applied - 5000);

  auto found = start(config);
  CHECK(found.state->applied == written[0].index.value);
  CHECK(found.core->applied_index() == written[0].index);
  // What came before the older snapshot is gone, but for the segment in which
  // it ends.
  CHECK(found.entries < applied - 4000);
  CHECK(found.core->last_index().value == applied);
  for (int again = 0; again < 2; ++again) {
    server one(again == 0 ? std::move(found) : start(config));
    check_keys(one.state(), keys, value_size);
    auto held = one.state().shards[storage::shard_of("k/0", 4)].get("k/0");
    // A plain write leaves the lock with its holder but forgets its count.
    CHECK(held->lock_index == (again == 0 ? 1 : 0));
    CHECK(one.state().catalog.session(*held->session));
    CHECK(one.state().applied > applied);
    // And it goes on: shards, log and numbers continue where they were.
    auto before = one.state().applied;
    one.propose(put(0, 5));
    one.settle();
    CHECK(one.state().applied == before + 1);
    one.propose(put(0, value_size));
    one.settle();
  }
}

TEST_CASE("a damaged newest snapshot costs nothing: the older one is there and "
          "the log reaches back to it") {
  scratch here;
  auto config = durable(here);
  auto applied = fill(config);
  auto written = snapshots(config);
  REQUIRE(written.size() == 2);
  auto directory = config.data_dir + "/raft/snapshots/";
  damage(directory + storage::to_text(written[0]));
  auto found = start(config);
  CHECK(found.state->applied == written[1].index.value);
  CHECK(found.core->last_index().value == applied);
  server one(std::move(found));
  check_keys(one.state(), keys, value_size);
}

TEST_CASE(
    "with both snapshots damaged a server refuses to start and says why") {
  scratch here;
  auto config = durable(here);
  fill(config);
  for (auto& one : snapshots(config))
    damage(config.data_dir + "/raft/snapshots/" + storage::to_text(one));
  auto found = recover(config, "n");
  REQUIRE_FALSE(found);
  CHECK(found.failure().code == errc::corrupt);
  CHECK(found.failure().text.starts_with("raft snapshot: "));
}

TEST_CASE("few entries, or entries too soon after the last snapshot, make no "
          "snapshot") {
  scratch here;
  auto config = durable(here);
  config.raft_snapshot_interval = std::chrono::hours(1);
  server one(start(config));
  for (int i = 0; i < 3000; ++i)
    one.propose(put(i, 1));
  one.pass(std::chrono::milliseconds(20));
  CHECK(snapshots(config).empty());
  for (int round = 0; round < 3; ++round) {
    for (int i = 0; i < 5000; ++i)
      one.propose(put(i, 1));
    one.pass(std::chrono::milliseconds(20));
    CHECK(snapshots(config).size() == 1);
  }
  one.pass(std::chrono::hours(1));
  one.pass(std::chrono::milliseconds(20)); // the first look after such a leap
  CHECK(snapshots(config).size() == 2);
}

TEST_CASE("a log of many bytes makes a snapshot before its time") {
  scratch here;
  auto config = durable(here);
  auto from = start(config);
  from.rules.interval = std::chrono::hours(1);
  from.rules.entries = 1'000'000;
  from.rules.log_bytes_max = 1'000'000;
  server one(std::move(from));
  for (int i = 0; i < 9; ++i)
    one.propose(put(0, 100'000));
  one.settle();
  CHECK(snapshots(config).empty());
  for (int i = 0; i < 15; ++i) {
    one.propose(put(0, 100'000));
    one.settle();
  }
  CHECK(snapshots(config).size() == 2);
}

TEST_CASE(
    "small writes postpone the snapshot of a large state, up to a limit") {
  scratch here;
  auto config = durable(here);
  auto from = start(config);
  CHECK(from.rules.postponed_entries_max == 0);
  from.rules.entries = 10;
  from.rules.postponed_entries_max = 200;
  server one(std::move(from));
  auto write = [&](int count, int bytes) {
    for (int i = 0; i < count; ++i)
      one.propose(put(i, bytes));
    one.pass(std::chrono::milliseconds(20));
    return snapshots(config).size();
  };
  CHECK(write(3, 100'000) == 0);
  for (int i = 0; i < 10; ++i)
    one.propose(put(1000, 1));
  CHECK(write(0, 0) == 1);
  CHECK(write(100, 1) == 1);
  SUBCASE("of entries") {
    CHECK(write(100, 1) == 2);
  }
  SUBCASE("of bytes") {
    CHECK(write(4, 100'000) == 2);
  }
}

void write_peers(const scratch& here, const std::string& text) {
  storage::posix_disk disk;
  REQUIRE(
      storage::replace_file(disk, here.path() + "/raft", "peers.json", text));
}

bool has_file(const scratch& here, const std::string& name) {
  return std::filesystem::exists(here.path() + "/raft/" + name);
}

TEST_CASE("an operator's raft/peers.json names the servers, once") {
  scratch here;
  auto config = durable(here);
  config.addresses.advertise = "127.0.0.1";
  {
    server one(start(config));
    one.propose(put(1, 10));
    one.settle();
  }
  CHECK(has_file(here, "peers.info"));
  write_peers(here, R"([{"id": "x", "address": "127.0.0.2:8300"},
                        {"id": "n", "address": "127.0.0.1:8300"},
                        {"id": "y", "non_voter": true}])");
  raft::configuration wanted{{"n", "x"}, {"y"}};
  CHECK(start(config).core->members() == wanted);
  CHECK(!has_file(here, "peers.json"));
  CHECK(start(config).core->members() == wanted);
  // "x" is lost, and its vote with it.
  write_peers(here, R"(["127.0.0.1:8300"])");
  for (int lives = 0; lives < 2; ++lives) {
    server one(start(config)); // leads
    auto& shards = one.state().shards;
    CHECK(shards[storage::shard_of("k/1", shards.size())].get("k/1"));
    one.propose(put(2, 10));
    one.settle();
  }
}

TEST_CASE("a server starts with the commit index that it has recorded") {
  scratch here;
  auto config = durable(here);
  config.addresses.advertise = "127.0.0.1";
  log_index committed;
  {
    server first_run(start(config));
    first_run.propose(put(1, 10));
    first_run.settle();
    first_run.pass(std::chrono::seconds(1));
    committed = {first_run.state().applied};
  }
  REQUIRE(start(config).core->commit_index() == committed);
  SUBCASE("unless the file is damaged") {
    damage(here.path() + "/raft/commit_index");
  }
  SUBCASE("unless the log has another entry there") {
    storage::posix_disk disk;
    REQUIRE(storage::save_commit_index(disk, here.path() + "/raft",
                                       {committed, term{99}}));
  }
  SUBCASE("unless raft/peers.json has replaced the servers") {
    write_peers(here, R"(["127.0.0.1:8300"])");
  }
  for (int run = 0; run < 2; ++run)
    CHECK(start(config).core->commit_index() < committed);
}

TEST_CASE("a server does not start with a raft/peers.json that is wrong") {
  scratch here;
  auto config = durable(here);
  auto refusal = [&](const std::string& text) {
    write_peers(here, text);
    auto found = recover(config, "n");
    REQUIRE(!found);
    CHECK(has_file(here, "peers.json"));
    return found.failure().text;
  };
  storage::posix_disk disk;
  REQUIRE(disk.create_directory(here.path() + "/raft"));
  auto has = [](const std::string& text, const char* part) {
    CHECK_MESSAGE(text.find(part) != std::string::npos, text);
  };
  has(refusal(R"([{"id": "n"}])"), "no Raft data");
  REQUIRE(disk.remove(here.path() + "/raft/peers.json"));
  { server one(start(config)); }
  has(refusal("[{"), "/raft/peers.json: invalid JSON");
  has(refusal("{}"), "a JSON array of servers");
  has(refusal("[7]"), "must be an address or an object");
  has(refusal("[]"), "at least one server must be a voter");
  has(refusal(R"([{"id": "n", "non_voter": 1}])"), "\"non_voter\"");
  has(refusal(R"([{"address": "127.0.0.1:8300"}])"), "no \"id\"");
  has(refusal(R"([{"id": "n"}, {"id": "n"}])"), "n is listed twice");
  has(refusal(R"([{"id": "x"}])"), "this server is not listed");
  has(refusal(R"(["127.0.0.7:8300"])"), "no known server has the address");
}

} // namespace recovery_test

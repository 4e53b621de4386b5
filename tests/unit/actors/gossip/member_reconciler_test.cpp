#include "actors/gossip/member_reconciler.hpp"

#include "actors/raft/generation.hpp"
#include "protocol/base/uuid.hpp"
#include "tests/support/stand_ins.hpp"

#include <doctest/doctest.h>

namespace praetor::actors {
namespace member_reconciler_test {

using namespace std::chrono_literals;
using gossip::change;
using gossip::member_status;

gossip::member make_member(const std::string& name, bool server,
                           member_status status = member_status::alive) {
  gossip::member one;
  one.name = name;
  one.at = {"10.0.0." + std::to_string(name.size()), 8301};
  gossip::tag_map tags{{"dc", "dc1"}, {"id", "id-" + name}};
  tags["role"] = server ? "consul" : "node";
  if (server) {
    tags["port"] = "8300";
    tags["build"] = "1.8.7:";
  }
  one.tags = gossip::pack_tags(tags);
  one.status = status;
  return one;
}

/// Reaches any server. It reports what `reports` has for its address, or else
/// that it knows no generations. Its Raft peer says what `said` has.
class fake_carrier final : public io::carrier {
public:
  explicit fake_carrier(tests::actor_world& world) : world_(world) {}
  caf::actor reach(const std::string& address, caf::atom_value name,
                   io::priority) override {
    if (name == generation_source_name)
      return caf::actor_cast<caf::actor>(
          world_.stand_in<generation_source_actor>(
              [this, address](caf::event_based_actor*) {
                return caf::message_handler{
                    [this, address](at::read) -> caf::result<std::string> {
                      if (!reports.contains(address))
                        return caf::sec::remote_lookup_failed;
                      return encode(reports.at(address));
                    }};
              }));
    return caf::actor_cast<caf::actor>(world_.stand_in<raft_peer_actor>(
        [this, address](caf::event_based_actor*) {
          return caf::message_handler{
              [this, address](at::members, bool stale) -> cluster_view {
                CHECK(stale);
                return said[address];
              }};
        }));
  }
  void offer(caf::atom_value, caf::actor) override {}
  void start() override {}
  void stop() override {}

  std::map<std::string, cluster_view> said;
  std::map<std::string, raft::generation_report> reports;

private:
  tests::actor_world& world_;
};

/// The keeper of a server called "me", with what it does recorded.
struct keeper_fixture {
  tests::actor_world world;
  tests::fake_raft raft{world};
  fake_carrier carrier{world};
  std::vector<server_list> told;
  std::vector<gossip_join> joins;
  std::size_t reached = 0;
  member_reconciler_actor keeper;

  gossip::tag_map said;  // of ourselves
  int failures = 0;      // of the node
  node_id superseded_by; // on its disk

  cluster_view view;                // Raft's configuration
  std::vector<std::string> changes; // of it
  std::vector<std::string> forced;  // to leave

  explicit keeper_fixture(pool_join wanted = {},
                          std::vector<model::known_member> remembered = {}) {
    auto parts = std::make_shared<member_reconciler_parts>();
    parts->node_name = "me";
    parts->id = "id-me";
    parts->datacenter = "dc1";
    parts->cluster = raft.gate();
    parts->raft = make_raft();
    parts->readers = raft.readers;
    parts->time = &world.time;
    parts->carrier = &carrier;
    parts->save_superseded = [this](const node_id& voter) {
      superseded_by = voter;
      return status();
    };
    raft.readers->raft.set_generation(0);
    publish_voter("id-me");
    parts->wanted = std::move(wanted);
    parts->wanted.retry_max = 1s;
    parts->wanted.give_up = [this] { ++failures; };
    parts->remembered = std::move(remembered);
    parts->joins =
        world.stand_in<bootstrapper_actor>([this](caf::event_based_actor*) {
          return caf::message_handler{
              [this](at::update, const server_list& now) {
                told.push_back(now);
              }};
        });
    parts->prober =
        world.stand_in<gossip_prober_actor>([this](caf::event_based_actor*) {
          return caf::message_handler{
              [this](at::join, const gossip_join& wanted) {
                joins.push_back(wanted);
                return gossip_joined{reached, {}};
              },
              [this](at::remove, const gossip_force_leave& wanted) {
                forced.push_back(wanted.name);
                return error{errc::ok, {}};
              },
              [this](at::update, const gossip::tag_map& tags) {
                said = tags;
                return error{errc::ok, {}};
              },
              [](at::subscribe, const gossip_listener_actor&) {}};
        });
    keeper = world.spawn(member_reconciler, std::move(parts));
    world.settle();
  }
  raft_peer_actor make_raft() {
    return world.stand_in<raft_peer_actor>([this](caf::event_based_actor*) {
      return caf::message_handler{
          [this](at::members, bool) { return view; },
          [this](at::remove, const node_id& id) {
            changes.push_back("remove " + id);
            std::erase_if(view.servers, [&](auto& x) { return x.id == id; });
            return error{errc::ok, {}};
          },
          [this](at::add, const node_id& id, bool votes) {
            changes.push_back((votes ? "promote " : "add ") + id);
            return error{errc::ok, {}};
          }};
    });
  }
  void know(const std::string& name, bool healthy, span stable_for) {
    server_view one;
    one.id = "id-" + name;
    one.name = name;
    one.votes = true;
    one.healthy = healthy;
    one.stable_for = stable_for;
    view.servers.push_back(one);
  }
  void publish_voter(const node_id& id) {
    auto published = *raft.readers->raft.current_leadership();
    published.servers[id].is_voter = true;
    raft.readers->raft.set_leadership(published);
  }
  void news(change what, const gossip::member& who) {
    world.tell(keeper, at::report::value,
               pool_event{"lan", gossip::member_change{what, who}});
  }
  void lead(bool leads) { world.tell(keeper, at::lead::value, leads); }
  void record_removal(const std::string& name) {
    auto command = storage::to_record_removal(catalog(), name, "id-" + name);
    REQUIRE(command);
    raft.put(*command);
  }
  const storage::catalog_table& catalog() { return raft.state().catalog; }
};

TEST_CASE_FIXTURE(keeper_fixture, "servers that gossip sees are told on, "
                                  "others and the gone are not") {
  news(change::joined, make_member("s1", true));
  news(change::joined, make_member("web", false));
  REQUIRE(told.size() == 1);
  CHECK(told[0].servers[0].id == "id-s1");
  CHECK(told[0].servers[0].address == "10.0.0.2:8300");
  news(change::failed, make_member("s1", true, member_status::failed));
  REQUIRE(told.size() == 2);
  CHECK(told[1].servers.empty());
}

TEST_CASE_FIXTURE(keeper_fixture, "only a leader makes the catalogue follow "
                                  "the members") {
  news(change::joined, make_member("web", false));
  CHECK(!catalog().node("web"));
  lead(true);
  REQUIRE(catalog().node("web"));
  CHECK(catalog().check("web", "serfHealth")->status == "passing");
  news(change::failed, make_member("web", false, member_status::failed));
  CHECK(catalog().check("web", "serfHealth")->status == "critical");
  lead(false);
  news(change::joined, make_member("web", false));
  CHECK(catalog().check("web", "serfHealth")->status == "critical");
}

TEST_CASE_FIXTURE(keeper_fixture, "a server that comes back as a client is no "
                                  "server any more") {
  news(change::joined, make_member("s1", true));
  news(change::updated, make_member("s1", false));
  REQUIRE(told.size() == 2);
  CHECK(told[1].servers.empty());
}

TEST_CASE_FIXTURE(keeper_fixture, "a new leader takes many members a part at a "
                                  "time, and news before them") {
  auto many = reconciled_at_once_max * 2 + 1;
  for (std::size_t i = 0; i < many; ++i)
    news(change::joined, make_member("n" + std::to_string(i), false));
  lead(true);
  CHECK(catalog().nodes().size() == reconciled_at_once_max);
  news(change::joined, make_member("web", false));
  CHECK(catalog().node("web"));
  world.pass(autopilot_interval * 3);
  CHECK(catalog().nodes().size() == many + 1);
}

TEST_CASE_FIXTURE(keeper_fixture, "who left or was forgotten goes with all it "
                                  "had") {
  lead(true);
  news(change::joined, make_member("web", false));
  news(change::left, make_member("web", false, member_status::left));
  CHECK(!catalog().node("web"));
  news(change::joined, make_member("db", false));
  news(change::reaped, make_member("db", false, member_status::failed));
  CHECK(!catalog().node("db"));
}

model::catalog_register agent_node(const std::string& name) {
  auto command = tests::register_node(name);
  command.checks.emplace_back();
  command.checks.back().id = "serfHealth";
  command.checks.back().status = model::check_status::passing;
  return command;
}

TEST_CASE_FIXTURE(keeper_fixture, "a node that gossip does not report is kept, "
                                  "then fails, and then is removed") {
  for (auto* name : {"Gone", "slow", "me"})
    raft.put(agent_node(name));
  lead(true);
  world.pass(unlisted_failure_time - 2s);
  CHECK(raft.commands.empty());
  news(change::joined, make_member("slow", false));
  world.pass(4s);
  CHECK(catalog().check("Gone", "serfHealth")->status == "critical");
  world.pass(member_return_time_max - unlisted_failure_time + 2s);
  CHECK(!catalog().node("Gone"));
  for (auto* name : {"slow", "me"})
    CHECK(catalog().check(name, "serfHealth")->status == "passing");
}

TEST_CASE_FIXTURE(keeper_fixture, "only the time as leader counts against a "
                                  "node that gossip does not report") {
  raft.put(agent_node("gone"));
  lead(true);
  world.pass(unlisted_failure_time - 5s);
  lead(false);
  world.pass(member_return_time_max);
  lead(true);
  world.pass(2s);
  CHECK(catalog().check("gone", "serfHealth")->status == "passing");
  world.pass(5s);
  CHECK(catalog().check("gone", "serfHealth")->status == "critical");
}

TEST_CASE_FIXTURE(keeper_fixture, "a leader does not believe that it failed "
                                  "itself") {
  lead(true);
  news(change::joined, make_member("me", true));
  news(change::failed, make_member("me", true, member_status::failed));
  CHECK(catalog().check("me", "serfHealth")->status == "passing");
}

TEST_CASE_FIXTURE(keeper_fixture, "a server that is back with a new id takes "
                                  "its old place") {
  lead(true);
  for (auto* name : {"me", "s1", "s2"}) {
    know(name, true, 1min);
    news(change::joined, make_member(name, true));
  }
  auto back = make_member("s2", true);
  auto tags = *gossip::unpack_tags(back.tags);
  tags["id"] = "id-new";
  back.tags = gossip::pack_tags(tags);
  news(change::updated, back);
  CHECK(catalog().node("s2")->id == "id-new");
  world.pass(autopilot_interval);
  CHECK(changes.empty()); // Raft still hears the old one
  view.servers[2].healthy = false;
  world.pass(2 * autopilot_interval);
  CHECK(changes == std::vector<std::string>{"remove id-s2", "add id-new"});
  CHECK(forced.empty());
}

TEST_CASE_FIXTURE(keeper_fixture, "a failed server leaves Raft, and then the "
                                  "members") {
  lead(true);
  for (auto* name : {"me", "s1", "s2", "s3"}) {
    know(name, true, 1min);
    news(change::joined, make_member(name, true));
  }
  news(change::failed, make_member("s2", true, member_status::failed));
  view.servers[2].healthy = false;
  world.pass(autopilot_interval);
  CHECK(changes == std::vector<std::string>{"remove id-s2"});
  CHECK(forced.empty());
  world.pass(autopilot_interval);
  CHECK(std::set(forced.begin(), forced.end()) == std::set<std::string>{"s2"});
}

TEST_CASE_FIXTURE(keeper_fixture, "a living server that an operator removed "
                                  "stays out until it restarts") {
  lead(true);
  for (auto* name : {"me", "s1", "s2"}) {
    know(name, true, 1min);
    news(change::joined, make_member(name, true));
  }
  world.pass(autopilot_interval);
  record_removal("s2");
  view.servers.pop_back();
  world.pass(2 * reconcile_interval);
  CHECK(changes.empty());
  news(change::failed, make_member("s2", true, member_status::failed));
  news(change::joined, make_member("s2", true));
  world.pass(autopilot_interval);
  // This Raft peer adds nobody, so the request is repeated.
  CHECK(std::set(changes.begin(), changes.end()) ==
        std::set<std::string>{"add id-s2"});
}

TEST_CASE_FIXTURE(keeper_fixture, "a live server returns to Raft unless the "
                                  "log says that an operator removed it") {
  for (auto* name : {"me", "s1", "s2"}) {
    know(name, true, 1min);
    auto member = make_member(name, true);
    auto tags = *gossip::unpack_tags(member.tags);
    tags["dismissed"] = "id-s2"; // the guess of an earlier release
    member.tags = gossip::pack_tags(tags);
    news(change::joined, member);
  }
  world.pass(1min);
  view.servers.pop_back();
  world.pass(2 * autopilot_interval);
  lead(true);
  world.pass(autopilot_interval);
  REQUIRE(!changes.empty());
  CHECK(changes.front() == "add id-s2");
}

TEST_CASE_FIXTURE(keeper_fixture, "the record of a removal that was not "
                                  "carried out is dropped") {
  lead(true);
  for (auto* name : {"me", "s1", "s2"}) {
    know(name, true, 1min);
    news(change::joined, make_member(name, true));
  }
  record_removal("s2");
  world.pass(removal_time_max / 2);
  CHECK(storage::is_removed(catalog(), "s2", "id-s2"));
  world.pass(removal_time_max);
  CHECK(!storage::is_removed(catalog(), "s2", "id-s2"));
  CHECK(changes.empty());
}

TEST_CASE_FIXTURE(keeper_fixture, "what could not be proposed is tried again") {
  lead(true);
  raft.refusal = fail(errc::no_leader, "No cluster leader");
  news(change::joined, make_member("web", false));
  CHECK(!catalog().node("web"));
  raft.refusal.reset();
  world.pass(autopilot_interval);
  CHECK(catalog().node("web"));
}

TEST_CASE_FIXTURE(keeper_fixture, "a server says that its disk is nearly full, "
                                  "and operators see it in the catalogue") {
  auto me = make_member("me", true);
  news(change::joined, me);
  lead(true);
  world.pass(autopilot_interval);
  CHECK(said.empty());
  raft.readers->disk.set_space({1, 100}, true);
  world.pass(autopilot_interval);
  CHECK(said["disk"] == "nearly full");
  me.tags = gossip::pack_tags(gossip::merge_tags(me.tags, said));
  news(change::updated, me);
  auto disk_of_me = [this] {
    auto meta = catalog().service("me", "consul")->meta;
    return meta->contains("disk") ? meta->at("disk") : "";
  };
  CHECK(disk_of_me() == "nearly full");
  raft.readers->disk.set_space({50, 100}, false);
  world.pass(autopilot_interval);
  CHECK(said.at("disk").empty());
  me.tags = gossip::pack_tags(gossip::merge_tags(me.tags, said));
  news(change::updated, me);
  CHECK(disk_of_me() == "");
}

TEST_CASE("addresses are joined again and again until one is reached") {
  keeper_fixture fixture(pool_join{.addresses = {"10.0.0.1"}});
  CHECK(fixture.joins.size() == 1);
  fixture.world.pass(join_retry_least);
  CHECK(fixture.joins.size() == 2);
  fixture.reached = 1;
  fixture.world.pass(1s);
  auto count = fixture.joins.size();
  fixture.world.pass(1min);
  CHECK(fixture.joins.size() == count);
}

server_view voter(const node_id& id) {
  server_view one;
  one.id = id;
  one.votes = true;
  one.last_index = {9};
  return one;
}

TEST_CASE_FIXTURE(keeper_fixture, "a server of another cluster is not added, "
                                  "and stays out of the catalog") {
  know("me", true, 1min);
  carrier.said["10.0.0.3:8300"].servers = {voter("id-lone")};
  carrier.said["10.0.0.4:8300"].servers = {voter("id-me"), voter("id-gone")};
  lead(true);
  news(change::joined, make_member("one", true));
  news(change::joined, make_member("back", true));
  world.pass(3 * autopilot_interval);
  REQUIRE(!changes.empty());
  for (auto& one : changes) // this Raft peer adds nobody
    CHECK(one == "add id-back");
  CHECK_FALSE(catalog().node("one"));
  CHECK(catalog().service("back", "consul"));
  CHECK(raft.readers->raft.foreign_servers()->servers.size() == 1);
  // It was emptied and has begun anew under its old id.
  carrier.said["10.0.0.3:8300"] = {};
  world.pass(3 * autopilot_interval);
  CHECK(catalog().service("one", "consul"));
  CHECK(raft.readers->raft.foreign_servers()->servers.empty());
}

/// The voter "s1" has been at 10.0.0.2, and is about to show another log.
struct recovery_fixture : keeper_fixture {
  const model::cluster_identity child = model::recovered({}, 11);

  recovery_fixture() {
    // This server has not met the voter since it has started.
    auto voter = tests::register_node("s1");
    voter.node.id = "id-s1";
    voter.node.address = "10.0.0.2";
    voter.service.emplace();
    voter.service->id = voter.service->name = "consul";
    voter.service->port = 8300;
    auto& member_check = voter.checks.emplace_back();
    member_check.node = "s1";
    member_check.id = member_check.name = "serfHealth";
    member_check.status = "critical";
    raft.put(voter);
    news(change::joined, make_member("me", true));
    news(change::failed, make_member("s1", true, member_status::failed));
    publish_voter("id-s1");
  }

  void show(const std::string& name, const std::string& host,
            const model::cluster_identity& identity) {
    auto member = make_member(name, true);
    member.at.host = host;
    member.tags = gossip::pack_tags(gossip::merge_tags(
        member.tags, {{"gen", number_to_hex(identity.id.key())}}));
    carrier.reports[host + ":8300"] = {"id-" + name, identity.id.generation,
                                       identity};
    news(change::updated, member);
    world.pass(2 * claim_interval);
  }

  bool has_stopped() {
    CHECK(raft.readers->raft.is_superseded() == !superseded_by.empty());
    return !superseded_by.empty();
  }
};

TEST_CASE_FIXTURE(recovery_fixture, "a recovered voter stops a server until it "
                                    "returns with its former data") {
  show("s1", "10.0.0.2", child);
  CHECK(has_stopped());
  CHECK(said.at("gen") == "ffffffffffffffff");
  carrier.said["10.0.0.2:8300"].servers = {voter("id-me")};
  show("s1", "10.0.0.2", {});
  CHECK_FALSE(has_stopped());
}

TEST_CASE_FIXTURE(recovery_fixture, "so does one that has moved, or that "
                                    "gossip does not report") {
  SUBCASE("moved") {
    carrier.reports["10.0.0.2:8300"] = {"id-other"};
    show("s1", "10.0.0.9", child);
  }
  SUBCASE("not reported") {
    carrier.reports["10.0.0.2:8300"] = {"id-s1", 11, child};
    news(change::reaped, make_member("s1", true, member_status::failed));
    world.pass(2 * claim_interval);
  }
  CHECK(has_stopped());
}

TEST_CASE_FIXTURE(recovery_fixture, "nothing else stops a server") {
  SUBCASE("a recovered copy of a live voter") {
    carrier.said["10.0.0.2:8300"].servers = {voter("id-me")};
    show("s1", "10.0.0.9", child);
  }
  SUBCASE("a recovered copy of a voter that has failed meanwhile") {
    news(change::joined, make_member("s1", true));
    carrier.reports["10.0.0.2:8300"] = {"id-other"};
    show("s1", "10.0.0.9", child);
  }
  SUBCASE("or that has failed before its tag or its address was recorded") {
    auto moved = make_member("s1", true);
    moved.at.host = "10.0.0.5";
    news(change::joined, moved);
    carrier.reports["10.0.0.2:8300"] = {"id-other"};
    show("s1", "10.0.0.9", child);
  }
  SUBCASE("a recovered copy, once the voter is back") {
    carrier.reports["10.0.0.2:8300"] = {"id-other"};
    show("s1", "10.0.0.9", child);
    REQUIRE(has_stopped());
    carrier.reports.erase("10.0.0.2:8300");
    carrier.said["10.0.0.2:8300"].servers = {voter("id-me")};
    world.pass(2 * claim_interval);
  }
  SUBCASE("a recovered server that is no voter") {
    show("s2", "10.0.0.9", child);
  }
  SUBCASE("a restored copy with the ID of a voter") {
    show("s1", "10.0.0.2", model::restored({{8, 20}}, {}));
  }
  SUBCASE("a tag that the voter does not confirm") {
    auto member = make_member("s1", true);
    member.tags =
        gossip::pack_tags(gossip::merge_tags(member.tags, {{"gen", "0b"}}));
    news(change::updated, member);
    world.pass(2 * claim_interval);
  }
  CHECK_FALSE(has_stopped());
}

TEST_CASE_FIXTURE(keeper_fixture, "the copy of a voter neither moves its node "
                                  "nor keeps it healthy") {
  lead(true);
  news(change::joined, make_member("me", true));
  auto member = make_member("s1", true);
  const auto home = member.at.host;
  carrier.said[home + ":8300"].servers = {voter("id-me")};
  news(change::joined, member);
  publish_voter("id-s1");
  world.pass(2 * claim_interval);
  REQUIRE(catalog().check("s1", "serfHealth")->status == "passing");
  // The copy takes the name before gossip has declared the voter failed.
  const auto copy = model::recovered({}, 11);
  member.at.host = "10.0.0.9";
  member.tags = gossip::pack_tags(
      gossip::merge_tags(member.tags, {{"gen", number_to_hex(copy.id.key())}}));
  carrier.reports[home + ":8300"] = {"id-other"};
  carrier.reports["10.0.0.9:8300"] = {"id-s1", copy.id.generation, copy};
  std::string health = "critical";
  SUBCASE("while it runs") {
    news(change::updated, member);
  }
  SUBCASE("just after the voter has responded") {
    publish_voter("id-unseen"); // all voters are asked where this one has run
    world.pass(2 * claim_interval);
    news(change::updated, member);
  }
  SUBCASE("but a voter beside its renamed copy stays healthy") {
    carrier.reports.erase(home + ":8300");
    member.name = "copy";
    news(change::joined, member);
    world.pass(2 * claim_interval);
    news(change::updated, make_member("s1", true));
    health = "passing";
  }
  SUBCASE("if it fails at once") {
    member.status = member_status::failed;
    news(change::failed, member);
  }
  world.pass(2 * claim_interval);
  CHECK(catalog().check("s1", "serfHealth")->status == health);
  CHECK(catalog().node("s1")->address == home);
  CHECK(superseded_by.empty());
}

TEST_CASE_FIXTURE(recovery_fixture,
                  "a copy stops no server whose catalog lacks "
                  "the voter") {
  news(change::joined, make_member("s1", true));
  // The roster has followed gossip to the copy.
  auto state = std::make_shared<storage::state>();
  state->journal.begin(1);
  state->journal.set_roster({.servers = {{"id-s1", "s1", "10.0.0.9:8300"}}});
  raft.readers->state.publish(state);
  carrier.reports["10.0.0.2:8300"] = {"id-other"};
  show("s1", "10.0.0.9", child);
  CHECK_FALSE(has_stopped());
}

TEST_CASE("a node ends that reaches nobody whom it had to join at its start") {
  keeper_fixture alone(
      pool_join{.at_start = {"10.0.0.1:8301", "10.0.0.2:8301"}});
  CHECK(alone.joins.size() == 1);
  CHECK(alone.failures == 1);
  alone.world.pass(1min);
  CHECK(alone.joins.size() == 1);
}

TEST_CASE("a node ends after as many failures to join as it was told, and "
          "never if it was told nothing") {
  keeper_fixture patient(pool_join{.addresses = {"10.0.0.1:8301"}});
  keeper_fixture hasty(
      pool_join{.addresses = {"10.0.0.1:8301"}, .failures_max = 2});
  patient.world.pass(1min);
  hasty.world.pass(1min);
  CHECK(patient.failures == 0);
  CHECK(patient.joins.size() > 10);
  CHECK(hasty.failures == 1);
  CHECK(hasty.joins.size() == 3);
}

TEST_CASE("those whom an earlier life knew are tried until somebody is "
          "there") {
  const std::vector<model::known_member> known{{"other", "10.0.0.9", 8301}};
  keeper_fixture fixture({}, known);
  REQUIRE(fixture.joins.size() == 1);
  CHECK(fixture.joins[0].remembered == known);
  fixture.news(change::joined, make_member("me", true));
  fixture.world.pass(1s);
  CHECK(fixture.joins.size() == 2);
  fixture.news(change::joined, make_member("other", true));
  fixture.world.pass(10s);
  CHECK(fixture.joins.size() == 2);
}

TEST_CASE("a restart in a large pool joins a few members first") {
  keeper_fixture fixture({}, std::vector<model::known_member>(64));
  CHECK(fixture.joins.at(0).remembered.size() == 4);
  fixture.world.pass(2s);
  CHECK(fixture.joins.at(1).remembered.size() == 64);
}

TEST_CASE_FIXTURE(keeper_fixture, "only a server in Raft closes a gate") {
  auto is_open = [&] {
    world.pass(autopilot_interval);
    return raft.readers->gossip.allows(gossip::feature_id::release_0_7);
  };
  auto me = make_member("me", true);
  auto tags = gossip::merge_tags(me.tags, {});
  gossip::add_feature_tags(tags, {});
  me.tags = gossip::pack_tags(tags);
  // Both are seen before the Raft configuration is known.
  news(change::joined, me);
  news(change::joined, make_member("old", true));
  leadership known;
  known.servers["id-me"].is_in_raft = true;
  known.servers["id-old"].name = "old";
  raft.readers->update_leadership(known);
  CHECK(is_open());
  known.servers["id-old"].is_in_raft = true;
  raft.readers->update_leadership(known);
  CHECK(!is_open());
}

} // namespace member_reconciler_test
} // namespace praetor::actors

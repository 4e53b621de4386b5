#include "protocol/agent/core.hpp"

#include <doctest/doctest.h>

namespace praetor::agent {
namespace core_test {

using namespace std::chrono_literals;
using names = std::vector<std::string>;

struct core_fixture {
  settings rules;
  core own;

  core_fixture() {
    rules.node.name = "n";
    restart();
  }

  void restart() {
    own = core(rules);
    own.set_tokens({"user", "agent"});
    own.on_leader(true);
    own.take_output();
  }
  static model::service_definition web(const std::string& token = "") {
    model::service_definition made;
    made.service.name = "web";
    made.token = token;
    return made;
  }
  static model::check_definition ttl(const std::string& id,
                                     const std::string& token = "") {
    model::check_definition made;
    made.id = made.name = id;
    made.token = token;
    made.ttl = 10s;
    return made;
  }
  static kept_rules all_fine() {
    return {[](auto&) { return std::string(); },
            [](auto&) { return std::string(); }};
  }
  // What the next output tells the catalogue, and on behalf of whom. The
  // catalogue applies it.
  names told() {
    auto out = own.take_output();
    for (const auto& sent : out.proposals)
      own.on_outcome(sent.number);
    own.check_invariants();
    return texts(out);
  }
  static names texts(const output& from) {
    names all;
    for (auto& one : from.proposals)
      all.push_back(one.token + " " + one.text);
    return all;
  }
};

TEST_CASE_FIXTURE(core_fixture, "a service goes with its checks, but for those "
                                "with another token, which follow") {
  auto asked = web("red");
  asked.checks = {ttl("a"), ttl("b", "blue"), ttl("c", "red")};
  REQUIRE(own.add_service(asked, false, 7));
  auto out = own.take_output();
  CHECK(texts(out) == names{"red service: service=web"});
  auto& command = std::get<model::catalog_register>(out.proposals[0].command);
  REQUIRE(command.checks.size() == 2);
  CHECK(command.checks[0].id == "a");
  CHECK(command.checks[1].id == "c");
  CHECK(out.answers.empty());
  own.on_outcome(out.proposals[0].number);
  out = own.take_output();
  CHECK(out.answers == std::vector<settled>{{7, ""}});
  CHECK(texts(out) == names{"blue check: check=b"});
}

TEST_CASE_FIXTURE(core_fixture, "what has no token goes by the user's, as it "
                                "is then") {
  REQUIRE(own.add_service(web(), false));
  own.set_tokens({"new", "agent"});
  CHECK(told() == names{"new service: service=web"});
}

TEST_CASE_FIXTURE(core_fixture, "with access control the node is registered "
                                "first, by its own token") {
  rules.has_access_control = true;
  restart();
  REQUIRE(own.add_service(web("red"), false));
  auto out = own.take_output();
  CHECK(texts(out) == names{"agent node info"});
  CHECK(told().empty());
  own.on_outcome(out.proposals[0].number);
  out = own.take_output();
  CHECK(texts(out) == names{"red service: service=web"});
  CHECK(std::get<model::catalog_register>(out.proposals[0].command)
            .skip_node_update);
}

TEST_CASE_FIXTURE(core_fixture, "what goes and comes again is told in this "
                                "order") {
  REQUIRE(own.add_service(web("red"), false));
  told();
  CHECK(own.remove_service("web"));
  auto removal = own.take_output();
  REQUIRE(texts(removal) == names{"red service deregistration: service=web"});
  REQUIRE(own.add_service(web("blue"), false));
  CHECK(told().empty());
  own.on_outcome(removal.proposals[0].number);
  CHECK(told() == names{"blue service: service=web"});
}

TEST_CASE_FIXTURE(core_fixture, "changes that wait for the node are told "
                                "once, with the newest records") {
  rules.has_access_control = true;
  restart();
  auto asked = web("red");
  asked.checks = {ttl("a")};
  REQUIRE(own.add_service(asked, false));
  CHECK(own.remove_check("a"));
  auto again = ttl("a");
  again.service_id = "web";
  REQUIRE(own.add_check(again, "", 7));
  own.on_status("a", "passing", "");
  auto node = own.take_output().proposals[0].number;
  own.on_outcome(node);
  auto out = own.take_output();
  REQUIRE(texts(out) == names{"red service: service=web"});
  auto& last = std::get<model::catalog_register>(out.proposals[0].command);
  CHECK(last.checks[0].status == "passing");
}

TEST_CASE_FIXTURE(core_fixture, "without a leader nobody waits, and the "
                                "comparison with the next one repairs it") {
  own.on_leader(false);
  REQUIRE(own.add_service(web(), false, 7));
  auto out = own.take_output();
  CHECK(out.proposals.empty());
  CHECK(out.answers.size() == 1);
  own.on_leader(true);
  out = own.take_output();
  CHECK(out.compares);
  CHECK(out.next_comparison == sync_again);
  repairs wrong;
  wrong.services = {"web"};
  own.on_catalog(wrong, instant{});
  CHECK(told() == names{"user service: service=web"});
}

TEST_CASE_FIXTURE(core_fixture, "a comparison repairs each difference once") {
  auto asked = web("red");
  asked.checks = {ttl("a")};
  REQUIRE(own.add_service(asked, false));
  REQUIRE(own.add_check(ttl("b"), ""));
  told();
  repairs wrong;
  wrong.node = true;
  wrong.services = {"web"};
  wrong.checks = {"a", "b"};
  wrong.unknown_services = {"old"};
  wrong.unknown_checks = {"lost"};
  own.on_catalog(wrong, instant{});
  CHECK(told() == names{"agent node info", "red service: service=web",
                        "user check: check=b",
                        "user service deregistration: service=old",
                        "user check deregistration: check=lost"});
}

TEST_CASE_FIXTURE(core_fixture, "an output alone waits for the update "
                                "interval") {
  rules.update_interval = 5min;
  restart();
  REQUIRE(own.add_check(ttl("a"), ""));
  own.on_status("a", "critical", "the first result");
  told();
  own.on_status("a", "critical", "words", 7);
  auto out = own.take_output();
  CHECK(out.proposals.empty());
  CHECK(out.answers.size() == 1);
  repairs wrong;
  wrong.outputs = {"a"};
  own.on_catalog(wrong, instant{5min});
  CHECK(told() == names{"user check: check=a"});
  own.on_catalog(wrong, instant{9min});
  CHECK(told().empty());
  own.on_status("a", "passing", "words");
  CHECK(told() == names{"user check: check=a"});
}

TEST_CASE_FIXTURE(core_fixture, "a service that is told twice takes one "
                                "command") {
  auto asked = web("red");
  asked.checks = {ttl("c")};
  REQUIRE(own.add_service(asked, false));
  REQUIRE(own.add_service(asked, false));
  CHECK(own.remove_check("c"));
  REQUIRE(own.add_service(asked, false, 7));
  auto out = own.take_output();
  REQUIRE(texts(out) == names{"red service: service=web"});
  auto& last = std::get<model::catalog_register>(out.proposals[0].command);
  CHECK(last.checks.size() == 1);
  own.on_outcome(out.proposals[0].number);
  CHECK(own.take_output().answers == std::vector<settled>{{7, ""}});
}

struct guarded_fixture : core_fixture {
  repairs wrong;

  guarded_fixture() {
    rules.has_access_control = true;
    restart();
  }
};

TEST_CASE_FIXTURE(guarded_fixture, "others' tags are taken over, but not while "
                                   "newer ones are on their way") {
  auto asked = web("red");
  asked.service.enable_tag_override = true;
  asked.service.tags = {"new"};
  REQUIRE(own.add_service(asked, false));
  auto node = own.take_output().proposals.at(0).number;
  auto& tags = own.local().services.at("web").definition.service.tags;
  wrong.node = true;
  wrong.tags["web"] = {"old"};
  own.on_catalog(wrong, instant{}); // the service waits for the node
  CHECK(tags == names{"new"});
  own.on_outcome(node);
  auto out = own.take_output();
  REQUIRE(texts(out) == names{"red service: service=web"});
  auto& command = std::get<model::catalog_register>(out.proposals[0].command);
  CHECK(command.service->tags == names{"new"});
  wrong.node = false;
  own.on_catalog(wrong, instant{}); // its command is under way
  CHECK(tags == names{"new"});
  own.on_outcome(out.proposals[0].number);
  own.on_catalog(wrong, instant{});
  CHECK(tags == names{"old"});
}

TEST_CASE_FIXTURE(guarded_fixture, "a node that the catalogue has holds "
                                   "nothing up, if its answer was lost") {
  REQUIRE(own.add_service(web("red"), false));
  auto node = own.take_output().proposals.at(0).number;
  CHECK(told().empty());
  own.on_catalog(wrong, instant{});
  CHECK(told() == names{"red service: service=web"});
  own.on_outcome(node); // late
  CHECK(told().empty());
}

// So the shell may assume that the servers know the node.
TEST_CASE_FIXTURE(guarded_fixture, "services wait whenever the node must be "
                                   "told again") {
  own.on_catalog(wrong, instant{});
  wrong.node = true;
  own.on_catalog(wrong, instant{});
  REQUIRE(own.add_service(web("red"), false));
  auto out = own.take_output();
  REQUIRE(texts(out) == names{"agent node info"});
  own.on_catalog(wrong, instant{});
  CHECK(told().empty());
  own.on_outcome(out.proposals[0].number);
  CHECK(told() == names{"red service: service=web"});
}

// -- files --------------------------------------------------------------------

struct kept_fixture : core_fixture {
  kept_fixture() {
    rules.keeps_files = true;
    restart();
  }
  model::kept_local saved; // by an earlier life

  void keep(const char* id, const char* status) {
    saved.checks.push_back({ttl(id), "ttl", status, "so it says"});
  }
  std::string status_of(const char* id) {
    auto found = own.local().checks.find(id);
    return found == own.local().checks.end() ? "absent"
                                             : found->second.record.status;
  }
};

TEST_CASE_FIXTURE(kept_fixture, "a waiter is told what the disk says, when the "
                                "catalogue has answered too") {
  REQUIRE(own.add_service(web(), false, 7));
  auto out = own.take_output();
  REQUIRE(out.files.size() == 1);
  own.on_saved(out.files[0].whose, "the disk is full");
  CHECK(own.take_output().answers.empty());
  own.on_outcome(out.proposals[0].number);
  CHECK(own.take_output().answers ==
        std::vector<settled>{{7, "the disk is full"}});
}

TEST_CASE_FIXTURE(kept_fixture, "the word of a client counts until its TTL "
                                "ends") {
  keep("fresh", "passing");
  keep("late", "passing");
  keep("unknown", "passing");
  saved.expiries.by_check = {{"fresh", 1001}, {"late", 1000}};
  own.restore(saved, all_fine(), 1000);
  CHECK(status_of("fresh") == "passing");
  CHECK(status_of("late") == "critical");
  CHECK(status_of("unknown") == "passing");
  CHECK(own.take_output().start == names{"fresh", "late", "unknown"});
}

TEST_CASE_FIXTURE(kept_fixture, "what cannot be taken up loses its file") {
  keep("bad", "passing");
  keep("defined", "passing");
  saved.checks.push_back({ttl("orphan"), "ttl", "", ""});
  saved.checks.back().definition.service_id = "gone";
  REQUIRE(own.set_definitions({}, {ttl("defined")}).empty());
  own.take_output();
  auto strict = all_fine();
  strict.check_fault = [](auto& one) {
    return std::string(one.id == "bad" ? "it is bad" : "");
  };
  own.restore(saved, strict, 0);
  auto out = own.take_output();
  REQUIRE(out.files.size() == 2);
  CHECK(out.files[0].what == decltype(file_change::what)(no_check{"defined"}));
  CHECK(out.files[1].what == decltype(file_change::what)(no_check{"orphan"}));
  CHECK(status_of("bad") == "critical"); // its service must not pass without it
  CHECK(status_of("defined") == "critical");
}

TEST_CASE_FIXTURE(kept_fixture, "a late renewal is saved at once") {
  keep("a", "passing");
  keep("b", "passing");
  saved.expiries.by_check = {{"a", 10'000}, {"b", 10'000}};
  own.restore(saved, all_fine(), 0);
  own.take_output();
  own.on_renewal("a", 4000);
  CHECK(own.take_output().files.empty());
  own.on_renewal("b", 6000);
  CHECK(own.take_output().files.size() == 1);
}

TEST_CASE_FIXTURE(kept_fixture, "only a registration restarts a running TTL") {
  keep("a", "passing");
  saved.expiries.by_check = {{"a", 25'000}};
  own.restore(saved, all_fine(), 21'000);
  CHECK(own.resume_ttl("a", 21'000) == 4s);
  CHECK(own.resume_ttl("a", 26'000) == 0s);
  CHECK(own.resume_ttl("a", 1000) == 10s); // the clock was set back
  auto definition = saved.checks[0].definition;
  definition.status = "passing";
  REQUIRE(own.add_check(definition, ""));
  CHECK(own.resume_ttl("a", 24'000) == 10s);
  CHECK(own.resume_ttl("a", 27'000) == 7s);
}

TEST_CASE_FIXTURE(kept_fixture, "a reload does not forget when TTL checks "
                                "end") {
  keep("a", "passing");
  keep("b", "passing");
  saved.expiries.by_check = {{"a", 5000}, {"b", 6000}};
  own.restore(saved, all_fine(), 1000);
  own.restore({}, all_fine(), 1000); // nothing is read at a reload
  own.take_output();
  own.on_renewal("a", 2000);
  CHECK(own.take_output().expiries_due);
  own.save_expiries();
  auto out = own.take_output();
  REQUIRE(out.files.size() == 1);
  auto* ends = std::get_if<model::kept_expiries>(&out.files[0].what);
  REQUIRE(ends);
  CHECK(ends->by_check ==
        std::map<std::string, std::uint64_t>{{"a", 12'000}, {"b", 6000}});
}

// -- aliases ------------------------------------------------------------------

struct alias_fixture : core_fixture {
  static sight seen(const char* status) {
    seen_node found;
    found.checks.emplace_back().status = status;
    return {found, 3};
  }
  void follow_other() {
    model::check_definition like;
    like.id = like.name = "like";
    like.alias_node = "Other";
    like.token = "red";
    REQUIRE(own.add_check(like, ""));
  }
  std::string status(const char* id = "like") {
    return own.local().checks.at(id).record.status;
  }
  // Registers a service whose check "of ..." repeats another one.
  void repeat(const std::string& id, const std::string& other,
              const std::string& node = "") {
    auto asked = web();
    asked.service.name = id;
    auto& alias = asked.checks.emplace_back();
    alias.id = alias.name = "of " + id;
    alias.alias_service = other;
    alias.alias_node = node;
    REQUIRE(own.add_service(asked, false));
  }
};

TEST_CASE_FIXTURE(alias_fixture, "an alias that is answered at once goes to "
                                 "the catalogue with the right status") {
  follow_other();
  auto out = own.take_output();
  REQUIRE(out.looks.size() == 1);
  CHECK(out.looks[0].node == "other");
  CHECK(out.looks[0].token == "red");
  CHECK(out.proposals.empty());
  own.on_seen(out.looks[0].ticket, seen("passing"));
  out = own.take_output();
  REQUIRE(out.proposals.size() == 1);
  auto& command = std::get<model::catalog_register>(out.proposals[0].command);
  CHECK(command.checks[0].status == "passing");
}

TEST_CASE_FIXTURE(alias_fixture, "another node is looked at again after a "
                                 "pause, as long as an alias names it") {
  follow_other();
  auto out = own.take_output();
  own.on_seen(out.looks[0].ticket, seen("warning"));
  out = own.take_output();
  REQUIRE(out.pauses.size() == 1);
  CHECK(out.pauses[0].time == alias_pause);
  CHECK(own.on_pause_end(out.pauses[0].ticket));
  out = own.take_output();
  REQUIRE(out.looks.size() == 1);
  CHECK(out.looks[0].index == 3);
  own.on_seen(out.looks[0].ticket, fail(errc::unavailable, "no servers"));
  CHECK(status() == "warning");
  auto pause = own.take_output().pauses[0];
  CHECK(own.remove_check("like"));
  CHECK(own.take_output().unlook == std::vector{pause.ticket});
  CHECK_FALSE(own.on_pause_end(pause.ticket));
}

TEST_CASE_FIXTURE(alias_fixture, "aliases that repeat each other show what is "
                                 "behind them") {
  repeat("web", "api");
  repeat("api", "web");
  auto disk = ttl("disk");
  disk.service_id = "api";
  REQUIRE(own.add_check(disk, ""));
  auto& checks = own.local().checks;
  CHECK(checks.at("of web").record.status == "critical");
  own.on_status("disk", "passing", "");
  CHECK(checks.at("of web").record.status == "passing");
  CHECK(checks.at("of api").record.status == "passing");
}

TEST_CASE_FIXTURE(alias_fixture, "a failure goes all around a ring of aliases, "
                                 "and so does its end") {
  repeat("web", "api");
  repeat("api", "db");
  repeat("db", "web");
  auto disk = ttl("disk");
  disk.service_id = "db";
  REQUIRE(own.add_check(disk, ""));
  for (auto* now : {"passing", "critical", "warning", "passing"}) {
    own.on_status("disk", now, "so it is");
    for (auto* id : {"of web", "of api", "of db"})
      CHECK(status(id) == now);
  }
  own.on_status("disk", "critical", "full");
  CHECK(own.local().checks.at("of web").record.output ==
        "Aliased check \"disk\" failing: full");
}

TEST_CASE_FIXTURE(alias_fixture, "an alias of another node's service closes no "
                                 "ring") {
  repeat("web", "api", "other");
  repeat("api", "web");
  CHECK(status("of api") == "critical");
  auto out = own.take_output();
  REQUIRE(out.looks.size() == 1);
  seen_node found;
  found.services = {"api"};
  own.on_seen(out.looks[0].ticket, sight{found, 3});
  CHECK(status("of web") == "passing");
  CHECK(status("of api") == "passing");
}

TEST_CASE_FIXTURE(alias_fixture, "an alias of an alias changes with it") {
  for (std::string id : {"end", "mid"}) {
    auto asked = web();
    asked.service.name = id;
    REQUIRE(own.add_service(asked, false));
  }
  auto disk = ttl("disk");
  disk.service_id = "end";
  REQUIRE(own.add_check(disk, ""));
  model::check_definition alias;
  alias.id = alias.name = "b";
  alias.service_id = "mid";
  alias.alias_service = "end";
  REQUIRE(own.add_check(alias, ""));
  alias = {};
  alias.id = alias.name = "a";
  alias.alias_service = "mid";
  REQUIRE(own.add_check(alias, ""));
  own.on_status("disk", "passing", "");
  CHECK(own.local().checks.at("a").record.status == "passing");
}

} // namespace core_test
} // namespace praetor::agent

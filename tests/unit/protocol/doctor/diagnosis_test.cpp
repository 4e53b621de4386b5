#include "protocol/doctor/diagnosis.hpp"

#include <doctest/doctest.h>

namespace praetor::health {
namespace diagnosis_test {

constexpr std::int64_t day = 24 * 60 * 60;

cluster_facts healthy_cluster() {
  cluster_facts facts;
  facts.has_leader = true;
  for (auto* name : {"a", "b", "c"}) {
    facts.voters.push_back({name, true});
    auto& server = facts.agents.emplace_back();
    server.name = name;
    server.clock_ms = 0;
    facts.members.push_back({name, true});
  }
  facts.backups = {true, 60, ""};
  return facts;
}

// The findings as "error disk-space: Disk of a: ..."
std::vector<std::string> found_in(const cluster_facts& facts) {
  std::vector<std::string> lines;
  for (auto& one : diagnose(facts))
    lines.push_back(std::string(to_text(one.level)) + " " + one.check + ": " +
                    one.what);
  return lines;
}

using lines = std::vector<std::string>;

TEST_CASE("nothing is found in a healthy cluster") {
  CHECK(found_in(healthy_cluster()).empty());
}

TEST_CASE("a lost server is an error if the next one ends the quorum") {
  auto facts = healthy_cluster();
  facts.voters[1].is_healthy = false;
  CHECK(found_in(facts) ==
        lines{"error quorum: Unhealthy servers: b. If one more server fails, "
              "the cluster loses quorum."});
  facts.voters.push_back({"d", true});
  facts.voters.push_back({"e", true});
  CHECK(found_in(facts) == lines{"warning quorum: Unhealthy servers: b."});
  facts.has_leader = false;
  CHECK(
      found_in(facts) ==
      lines{
          "error quorum: The cluster has no leader and cannot accept writes."});
}

TEST_CASE("a server that does not answer is not judged any further") {
  auto facts = healthy_cluster();
  facts.agents[2].silence = "connection refused";
  facts.agents[2].clock_ms.reset();
  facts.agents[2].save_ms = 1000;
  CHECK(found_in(facts) ==
        lines{"error servers: Server c does not respond: connection refused"});
}

TEST_CASE("a dead server is one finding, and a starting one only a note") {
  auto facts = healthy_cluster();
  facts.voters[1].is_healthy = false;
  auto starting = facts;
  starting.agents[1].has_just_started = true;
  CHECK(diagnose(starting).at(0).level == severity::note);
  facts.setup = host_setup::enrolled;
  facts.agents[1].silence = "connection refused";
  facts.members[1].has_failed = true;
  REQUIRE(diagnose(facts).size() == 1);
  CHECK(diagnose(facts)[0].advice.ends_with(
      "praetor cluster revoke -keep-join-token NODE"));
}

TEST_CASE("a leader's bad link explains its unhealthy followers") {
  auto facts = healthy_cluster();
  facts.voters[1].is_healthy = false;
  facts.failures = {{.check = "links", .what = "Loss at a.", .hosts = {"a"}}};
  CHECK(found_in(facts).size() == 2);
  facts.agents[0].is_leader = true;
  REQUIRE(found_in(facts).size() == 1);
  CHECK(found_in(facts)[0].starts_with("error links: Loss at a."));
}

TEST_CASE("slow disks and limits nearly reached are named") {
  auto facts = healthy_cluster();
  facts.agents[0].save_ms = 80;
  facts.agents[1].disk = {99, 100};
  facts.agents[1].descriptors = {950, 1000};
  facts.agents[1].memory = {899, 1000};
  CHECK(
      found_in(facts) ==
      lines{
          "error disk-space: Disk space on b: 99% of the limit is in use.",
          "warning disk-latency: Disk writes on a take 80 ms on average.",
          "warning descriptors: Open files on b: 95% of the limit is in use."});
}

TEST_CASE(
    "a clock is compared with most others, beyond what the network adds") {
  auto facts = healthy_cluster();
  facts.agents[0].clock_ms = -90'000;
  facts.agents[2].clock_ms = 2'500;
  CHECK(found_in(facts) ==
        lines{"error clocks: The clock of a is 90 seconds behind.",
              "warning clocks: The clock of c is 2 seconds ahead."});
  facts.agents[0].clock_ms = 0;
  facts.agents[2].clock_error = 2'000;
  CHECK(found_in(facts).empty());
}

TEST_CASE("members that failed or flap are named") {
  auto facts = healthy_cluster();
  for (auto* name : {"d", "e", "f", "g", "h", "i", "j"})
    facts.members.push_back({name, false, true});
  facts.members.insert(facts.members.end(), {{"x"}, {"y"}});
  facts.agents[0].failures = {{"x", 2}, {"y", 3}, {"gone", 5}};
  facts.agents[1].failures = {{"x", 1}, {"y", 4}};
  CHECK(found_in(facts) ==
        lines{"warning members: Failed members: d, e, f, g, h and 2 more.",
              "warning flapping: Member y failed and rejoined 4 times within "
              "an hour."});
}

TEST_CASE("trouble with access control is named") {
  auto facts = healthy_cluster();
  facts.members[0].has_acls = facts.members[1].has_acls = true;
  facts.agents[0].blocked_records = 1;
  facts.failed_reads = {{"backups", "Permission denied", 403}};
  CHECK(
      found_in(facts) ==
      lines{"error acl: ACLs are disabled on c, but enabled on other members.",
            "warning acl: ACLs block 1 registration on a from syncing to the "
            "catalog.",
            "warning access: Failed to read backups: Permission denied"});
}

TEST_CASE("damaged history files are a warning") {
  auto facts = healthy_cluster();
  facts.agents[1].damaged_history_files = 2;
  CHECK(found_in(facts) ==
        lines{"warning history: Server b failed to read 2 history files, so "
              "its change history may be incomplete."});
}

TEST_CASE("a background job that fails for 30 seconds is a warning") {
  auto facts = healthy_cluster();
  facts.agents[1].job_failing_seconds = {{"brief", 29}, {"ca-roots", 30}};
  CHECK(found_in(facts) == lines{"warning jobs: The background job ca-roots on "
                                 "b has been failing for 30 seconds."});
}

TEST_CASE("a failing Raft snapshot is a warning") {
  auto facts = healthy_cluster();
  facts.agents[1].is_snapshot_failing = true;
  CHECK(found_in(facts) ==
        lines{"warning disk: Server b failed to write a Raft snapshot, so its "
              "Raft log keeps growing."});
}

TEST_CASE("a server that is seconds behind its log is a warning") {
  auto facts = healthy_cluster();
  facts.agents[0].apply_lag_seconds = 4;
  facts.agents[1].apply_lag_seconds = 5;
  CHECK(found_in(facts) == lines{"warning apply-lag: Server b is 5 seconds "
                                 "behind in applying the Raft log."});
}

TEST_CASE("certificates about to end are named") {
  auto facts = healthy_cluster();
  facts.agents[0].certificate_seconds = 3 * day + 1;
  facts.agents[1].certificate_seconds = 30 * day;
  facts.agents[2].certificate_seconds = -1;
  facts.mesh_root_seconds = 7200;
  CHECK(
      found_in(facts) ==
      lines{
          "error certificates: The TLS certificate of c has expired.",
          "error certificates: The root certificate of the Connect CA expires "
          "in 2 hours.",
          "warning certificates: The TLS certificate of a expires in 3 days."});
}

TEST_CASE("backups that are missing, old or fail are named") {
  auto facts = healthy_cluster();
  facts.backups.age_seconds = 3 * day;
  CHECK(found_in(facts) ==
        lines{"warning backups: The last successful backup is 3 days old."});
  facts.backups.failure = "disk full";
  CHECK(found_in(facts) ==
        lines{"error backups: The latest backup failed: disk full"});
  facts.backups.are_made = false;
  CHECK(found_in(facts) ==
        lines{"warning backups: Scheduled backups are not configured."});
}

TEST_CASE("servers with an older release are named") {
  auto facts = healthy_cluster();
  facts.agents[2].is_older = true;
  CHECK(found_in(facts) ==
        lines{"warning versions: Servers with an older release: c."});
  facts.agents[2].is_older = false;
  facts.upgrade_seconds = 7300;
  CHECK(found_in(facts) ==
        lines{"note versions: The servers can still be rolled back to "
              "0.6.0. The rollback window expires in 2 hours."});
}

TEST_CASE("a member of an unsupported release is an error") {
  auto facts = healthy_cluster();
  facts.members.push_back({.name = "old", .is_unsupported = true});
  CHECK(found_in(facts) ==
        lines{"error versions: Members run a release older than "
              "0.6.0, which is not supported beside this one: old."});
}

} // namespace diagnosis_test
} // namespace praetor::health

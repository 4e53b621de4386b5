#pragma once

// Tells what is wrong with a cluster and what to do about it, from facts that
// its agents state. `praetor doctor` gathers the facts and prints the findings.

#include "protocol/doctor/advice.hpp"
#include "protocol/doctor/federation_diagnosis.hpp"
#include "protocol/doctor/fleet.hpp"
#include "protocol/doctor/severity.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace praetor::health {

// -- facts --------------------------------------------------------------------

/// How much of something limited is in use. A total of 0: it has no limit, or
/// none is known.
struct usage {
  std::uint64_t used = 0;
  std::uint64_t total = 0;
};

/// A server, or the client agent that was asked.
struct agent_facts {
  std::string name;    // of its node, or its address if that is unknown
  std::string silence; // why it does not answer; empty: it does
  bool is_server = true;
  bool is_leader = false;
  bool has_just_started = false;
  bool has_report = false; // which covers `judge_host` and the jobs
  bool is_older = false;   // its release lacks a feature of this one
  /// Its time, compared with that of one server; absent: not a server.
  std::optional<std::int64_t> clock_ms;
  std::int64_t clock_error = 0; // at most so much of that is the network's
  double save_ms = 0;           // mean time to save entries of the log
  usage disk;
  usage descriptors;
  usage memory;                                    // of the container
  std::optional<std::int64_t> certificate_seconds; // until it ends
  std::uint64_t blocked_records = 0; // that ACLs keep out of the catalogue
  std::uint64_t damaged_history_files = 0;
  bool has_unreadable_log = false;
  bool is_snapshot_failing = false;
  std::uint64_t apply_lag_seconds = 0;
  std::map<std::string, std::uint64_t> job_failing_seconds; // by job name
  /// How often each member failed within the last hour, as this server saw it.
  std::map<std::string, std::uint64_t> failures;
  std::set<std::string> lost_servers; // removed after they failed
  /// The addresses of the agents that use the same node name, by that name.
  std::map<std::string, std::set<std::string>> name_conflicts;
};

struct member_facts {
  std::string name;
  bool is_server = false;
  bool has_failed = false;
  bool has_acls = false;
  bool is_unsupported = false;  // its release is too old for this one
  bool is_sync_blocked = false; // by ACLs
  std::uint64_t bootstrap_expect = 0;
  std::string server_address = {};
  bool is_ephemeral = false;
};

struct voter_facts {
  std::string name;
  bool is_healthy = false;
};

struct backup_facts {
  bool are_made = false;
  std::optional<std::uint64_t> age_seconds; // of the last good one
  std::string failure; // why the latest attempt failed; empty: it did not
  std::uint64_t interval_seconds = 0; // 0: the leader does not report it
};

struct peering_facts {
  std::string name;
  std::string state;        // as in the API, such as "ACTIVE"
  std::string last_contact; // a time; empty: never
  std::string failure;
  std::vector<std::string> mesh_export_errors = {};
};

/// The DNS interface of the agent that was asked.
struct dns_facts {
  std::string token;   // "dns", "default" or "anonymous"
  std::string problem; // such as "cannot read any node"; empty: none
};

struct failed_read {
  std::string subject; // such as "backups"
  std::string cause;
  int status = 0; // of the HTTP response; 0: there was none
  bool is_token_unresolved = false;
};

struct finding;

struct cluster_facts {
  bool has_leader = false;
  bool is_local_only = false; // the caller may examine only the queried agent
  /// Why the queried agent reaches no server. Nothing is then known about them.
  std::string connection_failure;
  /// The response, if the queried agent rejects doctor's first request.
  std::optional<failed_read> rejection;
  host_setup setup = host_setup::unknown; // of the queried agent
  std::string reported_leader;            // a server that claims so over gossip
  std::string node;                       // of the queried agent
  fleet_summary fleet;
  /// What a token that suffices for the rest may not read.
  std::vector<std::string> unexamined;
  std::vector<voter_facts> voters; // as the leader sees them
  std::vector<agent_facts> agents;
  std::vector<member_facts> members;
  backup_facts backups;
  dns_facts dns;
  federation_facts federation;
  std::vector<peering_facts> peerings;
  std::set<std::string> export_consumers; // the peers in `exported-services`
  std::vector<finding> failures;          // of services, nodes and the setup
  std::vector<finding> migration;         // about a live migration from Consul
  std::optional<std::int64_t> mesh_root_seconds; // until the active root ends
  /// Until the last feature gate opens; absent: none is waiting.
  std::optional<std::int64_t> upgrade_seconds;
  std::vector<failed_read> failed_reads;
};

// -- findings -----------------------------------------------------------------

const char* to_text(severity level);

struct finding {
  severity level = severity::warning;
  std::string check;  // one word that stays the same: "disk"
  std::string what;   // what is wrong, and with whom
  std::string advice; // what to do next
  /// The background job whose failure this describes, if not named `check`.
  std::string job = {};
  /// What it is about, for `merge_consequences`. Service names are lower case.
  std::vector<std::string> hosts = {};
  std::vector<std::string> services = {};
  /// The findings that were merged into this one.
  std::vector<finding> effects = {};
  friend bool operator==(const finding&, const finding&) = default;
};

/// "1 day", "2 days".
std::string counted(std::uint64_t count, const std::string& what);
/// "a, b, c, d, e and 2 more".
std::string listed(const std::vector<std::string>& names);

// The rules that each agent also applies to itself.
void judge_host(const agent_facts& agent, std::vector<finding>& out);
void judge_clock(const std::string& node, std::int64_t ahead_ms,
                 std::vector<finding>& out);

/// The errors first, then the warnings, then the notes.
std::vector<finding> diagnose(const cluster_facts& facts);

} // namespace praetor::health

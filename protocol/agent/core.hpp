#pragma once

// Decides how the disk, the catalogue and alias checks follow the services and
// checks of one agent. For its own node the agent is the authority:
//
// - A change goes to the catalogue at once, on behalf of the token that the
//   service or check was registered with. It is resent until a server has
//   acknowledged or denied it.
// - What the API registered is kept on disk, and taken up again after a start.
// - A caller that named itself is answered when both have its change.
//
// After every call the shell carries out `take_output`, until that is empty.

#include "protocol/agent/failure_holds.hpp"
#include "protocol/agent/output.hpp"
#include "protocol/agent/repairs.hpp"
#include "protocol/base/prng.hpp"
#include "protocol/base/query_watch.hpp"
#include "protocol/health/check.hpp"
#include "protocol/model/local_state.hpp"

#include <functional>
#include <set>
#include <tuple>

namespace praetor::agent {

/// How often the catalogue is compared with the agent, if nothing else causes
/// it. It grows with the cluster; see protocol/base/stagger.hpp.
inline constexpr span sync_interval = std::chrono::seconds(60);

/// The interval of an agent with tag checks: after a lost command or a restored
/// snapshot, an outdated tag sends clients to the wrong instance.
inline constexpr span tag_sync_interval = std::chrono::seconds(10);

/// When a leader or server was found, the second comparison follows after this
/// time: meanwhile the leader registers the members, and knows less of them.
inline constexpr span sync_again = std::chrono::seconds(2);

/// After an outage, the agents of a large cluster compare at this rate.
inline constexpr span sync_spacing = std::chrono::milliseconds(5);

/// Agents that have changes to send compare at this rate instead.
inline constexpr span urgent_sync_spacing = std::chrono::microseconds(400);

/// How often the ends of TTL checks are saved while clients renew them: the
/// time that a check may lose in a crash.
inline constexpr span expiry_interval = std::chrono::seconds(1);

/// The pause between two looks at another node whose checks are repeated.
inline constexpr span alias_pause = std::chrono::seconds(1);

struct settings {
  model::node node; // as the catalogue should show it
  /// The servers know the node's own token. They must know the node before its
  /// services, whose tokens need not allow to register it.
  bool has_access_control = false;
  bool keeps_files = false;
  /// How long the catalogue may show an old output if the status is the same.
  span update_interval{};
  model::script_permit scripts;
  /// Is copied for each other node that an alias check watches.
  job_reporter alias_reporter = [](const job_status&) {};
  bool saves_results = false;
};

/// The agent's own tokens; they may change at any time.
struct tokens {
  std::string user; // for services and checks without a token
  std::string own;  // for the node's own record
  /// For services and checks that files define without a token; empty: `user`.
  std::string files = {};
  friend bool operator==(const tokens&, const tokens&) = default;
};

/// Why a saved definition cannot be used by this build and configuration; empty
/// if it can.
struct kept_rules {
  std::function<std::string(const model::check_definition&)> check_fault;
  std::function<std::string(const model::service&)> proxy_fault;
};

/// Another node, as an alias sees it.
struct seen_node {
  std::vector<std::string> services; // ids
  std::vector<model::check> checks;
};

/// The answer to a `look`.
struct sight {
  std::optional<seen_node> found;
  modify_index index = 0;
};

/// Finds a check of the agent's node by ID; null if there is none.
using check_lookup =
    std::function<std::shared_ptr<const model::check>(const std::string&)>;

class core {
public:
  explicit core(settings rules = {}, std::uint64_t seed = 1);

  const model::local_state& local() const { return local_; }
  bool has_leader() const { return has_leader_; }

  output take_output();

  /// For tests.
  void check_invariants() const;

  // -- registrations ---------------------------------------------------------

  /// Names the client whose request causes the following calls. Its commands
  /// name it, however late they are sent.
  void act_for(model::author client) { client_ = std::move(client); }
  const model::author& client() const { return client_; }

  /// These change `local()` as its functions of similar names do. A failure
  /// changes nothing, and its waiter is not answered.
  status add_service(model::service_definition definition, bool replace_checks,
                     waiter whose = 0);
  bool remove_service(const std::string& id, waiter whose = 0);
  /// Those of a file hold again when it is read the next time.
  status set_weights(const std::string& id, model::service_weights weights,
                     waiter whose = 0);
  /// `type` is that of the record, if the definition does not say it.
  status add_check(model::check_definition definition, const std::string& type,
                   waiter whose = 0);
  bool remove_check(const std::string& id, waiter whose = 0);

  /// What the configuration files define, instead of what they did before.
  /// Returns warnings about the definitions that are not in effect.
  std::vector<std::string>
  set_definitions(std::vector<model::service_definition> services,
                  std::vector<model::check_definition> checks);
  void set_node(const model::node& node);
  void discard_outputs(bool discards) { local_.discards_output = discards; }
  /// The settings of a proxy with central defaults. True if they are new.
  bool merge_proxy(const std::string& id, model::service_proxy merged);
  /// The port at which a sidecar exposes the check; 0 if none does.
  void set_exposed_port(const std::string& check_id, int port);

  // -- checks ----------------------------------------------------------------

  /// What a probe or a client says of a check.
  void on_status(const std::string& id, const std::string& status,
                 const std::string& output, waiter whose = 0,
                 bool is_unconfirmed = false);
  /// A client has renewed a TTL check.
  void on_renewal(const std::string& id, std::uint64_t wall_ms);
  /// The time until a TTL check whose checker starts now expires. A restart or
  /// a reload continues the running TTL, and a registration begins a new one.
  span resume_ttl(const std::string& id, std::uint64_t wall_ms);
  void save_expiries(waiter whose = 0);

  /// Commands that carry a held check's status wait; see failure_holds.hpp.
  void set_held(const std::string& id, hold_kind kind);
  /// Whether a command with the check's status is in flight.
  bool is_syncing(const model::check& record) const;
  /// The same, or such a command has failed.
  bool is_unsynced(const model::check& record) const;
  bool has_compared() const { return has_compared_; }
  /// Whether the status is a result, of this run or a saved one.
  bool has_result(const model::local_check& check) const;
  /// Whether the check still awaits its status from before a restart.
  bool is_resuming(const std::string& id) const {
    return unknown_checks_.contains(id);
  }

  void on_seen(std::uint64_t ticket, result<sight> what);
  /// False if no pause has that ticket.
  bool on_pause_end(std::uint64_t ticket);

  // -- disk ------------------------------------------------------------------

  /// Takes up what earlier lives saved, unless the configuration files define
  /// it or it cannot be used any more; then its file goes. A check that cannot
  /// run stays, as critical.
  void restore(const model::kept_local& kept, const kept_rules& rules,
               std::uint64_t wall_ms);
  void on_saved(waiter whose, const std::string& fault);
  void on_results_saved();

  // -- catalogue -------------------------------------------------------------

  /// The servers have ACLs, even if this agent is not configured with them.
  void expect_access_control() { settings_.has_access_control = true; }
  void set_tokens(tokens now);
  std::string token_of_service(const std::string& id) const;
  /// A check without a token of its own has that of its service.
  std::string token_of_check(const std::string& id) const;

  void set_cluster_size(std::size_t members) { cluster_size_ = members; }
  void on_leader(bool has_leader);
  void on_comparison_due();
  /// Compares soon: something was changed that may allow what was refused.
  void compare();
  /// Gives the checks that have had no result since a short restart their
  /// last status. Call it before computing the repairs.
  void resume_statuses(const check_lookup& in_catalog);
  void on_catalog(const repairs& wrong, instant now);
  /// Call this before `on_outcome` if the command's token was denied.
  void on_denial(std::uint64_t number);
  void on_outcome(std::uint64_t number,
                  sync_outcome outcome = sync_outcome::applied);
  /// The catalog could not be read.
  void on_comparison_failure();
  bool has_failed_changes() const { return !failed_.empty(); }

private:
  enum class progress : std::uint8_t { none, under_way, done };
  enum class task_kind : std::uint8_t {
    service,
    check,
    service_removal,
    check_removal
  };
  /// Something that the catalogue must learn. Commands are made of it as late
  /// as possible, from the records as they are then.
  struct task {
    task_kind what = task_kind::service;
    std::string id;
    std::string token; // of a removal: the record is gone
    std::vector<waiter> waiters;
    model::author by;
  };
  using task_key = std::pair<task_kind, std::string>;
  /// What a command in flight reserves, so that no other can overtake it.
  enum class lock_kind : std::uint8_t { service, check, checks_of_service };
  /// With the ID of the record, and the number of the command.
  using record_lock = std::tuple<lock_kind, std::string, std::uint64_t>;
  struct sent_command {
    std::vector<task> tasks;  // the first one has caused it; none: the node
    std::string service = {}; // that it registers
    std::vector<std::string> checks = {}; // that it registers
    /// Those of a service with EnableTagOverride.
    std::optional<std::vector<std::string>> tags = {};
    bool is_fallback = false;
    std::vector<record_lock> locks = {};
    std::map<task_key, task> next = {}; // wait for its outcome
  };
  struct failed_task {
    task work;
    unsigned failures = 0;
    bool is_waiting = false; // neither due nor in flight
  };
  struct held_check {
    hold_kind kind = hold_kind::brief;
    std::map<task_key, task> parked;
  };
  struct alias_source {
    query_watch watch;
    std::uint64_t ticket = 0; // of the question or pause under way
    std::optional<sight> last = {};
  };

  // core.cpp
  const std::string& token_or_default(const std::string& given,
                                      bool from_files = false) const;
  void hold(waiter whose);
  void settle(waiter whose, const std::string& fault = {});
  void settle(const std::vector<waiter>& all);
  void follow(const model::probe_changes& changes);
  void follow_copies(const model::probe_changes& changes,
                     const std::string& claimant, waiter whose);
  void note_move(const model::service& next);

  // syncing.cpp
  void tell(task_kind what, const std::string& id, waiter whose = 0,
            const std::string& token = {});
  bool is_on_its_way(const std::string& service) const;
  void tell_again(const std::vector<std::string>& checks,
                  const std::vector<std::string>& services);
  void send_due();
  void name_author(std::uint64_t number, const model::author& by);
  void send_node();
  void lock_record(lock_kind kind, const std::string& id, std::uint64_t number);
  void lock_check(const model::check& record, std::uint64_t number);
  std::uint64_t lock_holder(lock_kind kind, const std::string& id) const;
  std::uint64_t blocker_of(const task& work) const;
  void defer(task work, std::uint64_t blocker);
  bool is_obsolete(const task& work);
  void send(task work, std::uint64_t first_of_output);
  void send_service(task work);
  void send_check(task work);
  void send_removal(task work);
  bool release_moved_check(const sent_command& denied);
  void drop_former_default(const sent_command& denied);
  std::uint64_t propose(proposal what, sent_command sent);
  model::catalog_register for_own_node() const;

  // resending.cpp
  span retry_delay(unsigned failures);
  std::uint64_t start_pause(span delay);
  failed_task& mark_failed(task work);
  void retry_later(task work, sync_outcome outcome, bool is_fallback);
  void resend(failed_task& failed);
  void verify_later();
  bool end_sync_pause(std::uint64_t ticket);

  // holding.cpp
  const model::local_check* held_source(const model::local_check& check) const;
  bool park_if_held(task& work);

  // aliases.cpp
  void follow_aliases();
  void repeat_aliases();
  std::optional<health::change> status_of_alias(const std::string& id) const;
  void check_aliases() const;
  void look_at(const std::string& node);
  std::string token_for_node(const std::string& node) const;

  // resuming.cpp
  std::uint64_t definition_hash(const model::local_check& check) const;
  void record_result(const model::local_check& check, waiter whose = 0);
  void review_result(const std::string& id);
  void await_results(waiter whose);
  void save_results();
  void begin_resumption(const model::kept_local& kept);
  void end_resumption(const std::string& id, const std::string& service);
  bool depends_on_unknown(const model::local_check& check) const;
  bool withhold_service(const std::string& id);
  bool withhold_check(const model::local_check& check);

  // tagging.cpp
  void sync_tags(waiter whose = 0);
  void mark_tags(const std::string& id, waiter whose = 0);
  void unmark_tags(const std::string& id);
  void note_former_tags(const std::string& id);
  void mark_reloaded_tags();
  void on_tags_outcome(std::uint64_t number, const sent_command& sent,
                       sync_outcome outcome);
  std::set<std::string> adopt_tags(const repairs& wrong, instant now);
  void warn_about_tag_check(const model::local_check& check);

  // keeping.cpp
  void keep_service(const std::string& id, waiter whose = 0);
  void keep_check(const std::string& id, waiter whose = 0);
  void save(file_change change);
  bool is_renewed(const std::string& id) const;
  std::string restore_service(const model::service_definition& definition,
                              const kept_rules& rules,
                              model::probe_changes& changes);
  std::string restore_check(const model::kept_check& kept,
                            const kept_rules& rules, std::uint64_t wall_ms,
                            model::probe_changes& changes);

  settings settings_;
  tokens tokens_;
  std::string first_default_token_;
  model::author client_;
  model::local_state local_;
  prng chance_;
  output out_;

  bool has_leader_ = false;
  bool uses_tag_interval_ = false;
  progress node_ = progress::none; // done: the catalogue has it or refused it
  std::uint64_t node_command_ = 0;
  std::vector<task> due_; // in order
  std::map<std::uint64_t, sent_command> sent_;
  std::uint64_t next_number_ = 1;
  instant outputs_told_{}; // when the catalogue got all of them last

  std::set<record_lock> locks_;
  std::map<task_key, failed_task> failed_;
  std::map<std::string, held_check> held_;
  /// The tickets of the pauses before retries, by the number of failures.
  std::map<unsigned, std::uint64_t> retry_tickets_;
  std::uint64_t comparison_ticket_ = 0;   // of the pause after a failed one
  std::uint64_t verification_ticket_ = 0; // of the pause before an extra one
  unsigned comparison_failures_ = 0;
  bool has_compared_ = false;

  // The next four are by the ID of a service with EnableTagOverride.
  /// The number of the first command that can carry its unacknowledged tags.
  std::map<std::string, std::uint64_t> unsynced_tags_;
  /// Its tags before the last registration, until the next comparison.
  std::map<std::string, std::vector<std::string>> former_tags_;
  std::map<std::string, std::vector<std::string>> configured_tags_;
  /// The tags of the commands that may yet be applied.
  std::map<std::string, std::vector<std::vector<std::string>>> doubtful_tags_;
  std::optional<instant> doubts_end_; // set by the next comparison

  std::size_t cluster_size_ = 1;
  bool needs_new_phase_ = true; // of the periodic comparisons
  /// The catalog may lack changes since the last comparison, or there was none.
  bool has_unsent_changes_ = true;

  /// The checks that have neither a result nor the catalog's status yet.
  std::set<std::string> unknown_checks_;
  /// The services whose commands wait for these. Empty ID: checks of the node.
  std::set<std::string> withheld_services_;
  /// The checks whose first output no comparison has seen in the catalog yet.
  std::set<std::string> first_results_;
  /// The node checks that the catalog has had as failing.
  std::set<std::string> failed_node_checks_;
  /// The services that the catalog may have at a former endpoint.
  std::set<std::string> moved_services_;
  /// The checks that the catalog has for another service, and whether their
  /// removal was tried since the last comparison.
  std::map<std::string, bool> moved_checks_;

  model::saved_results results_;
  bool has_unsaved_results_ = false;
  std::vector<waiter> next_results_waiters_;
  /// Set during a write. One at a time lets a burst of results share writes.
  std::optional<std::vector<waiter>> results_waiters_;

  struct waiting {
    std::size_t left = 0;
    std::string fault;
  };
  std::map<waiter, waiting> waiting_;

  /// Aliases that the catalogue gets with their service or the next
  /// comparison, and not before.
  std::set<std::string> new_aliases_;
  std::map<std::string, alias_source> sources_; // by node, in lower case

  model::kept_expiries expiries_; // of TTL checks
  bool expiries_are_new_ = false;
};

} // namespace praetor::agent

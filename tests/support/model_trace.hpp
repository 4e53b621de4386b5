#pragma once

// Tells a run of bare Raft cores as steps of the formal model in
// tests/sim/model, and has spin check that its rules allow each of them. In the
// model a server is what its disk has, so most steps are told when they are
// durable.

#include "protocol/raft/core.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace praetor::tests {

/// Clocks of cores run up to so many thousandths fast or slow.
inline constexpr std::int64_t clock_drift_max = 40;

/// The rules of `rules.pml`; `follow.pml` knows them by these numbers.
enum class model_step : std::uint8_t {
  enter,
  stand,
  vote,
  lead,
  append,
  store,
  commit_upto,
  apply,
  install,
  promise,
  release,
  give_up_lease,
  read_by_lease,
};
inline constexpr std::size_t model_steps =
    static_cast<std::size_t>(model_step::read_by_lease) + 1;

class model_trace {
public:
  struct save {
    term asked_in;
    log_index base; // of the log at that time
    std::optional<raft::hard_state> state;
    log_index last; // of the entries; 0: there are none
  };

  /// The servers are "a", "b", ...; `now` is the true time from here on.
  void begin(std::size_t servers, std::size_t voters, const span& now);

  void on_step(const raft::core& of);
  void on_receipt(const raft::core& at, const raft::message& what);
  void on_send(const raft::message& what);
  void on_save(const node_id& who, const save& done);
  void on_install(const node_id& who, raft::log_place last);
  void on_crash(const node_id& who);
  void on_apply(const raft::entry& one);
  void on_lease_read(const raft::core& at);

  /// How often each step was told.
  const std::map<model_step, std::size_t>& counts() const { return counts_; }
  /// Empty if the model allows all steps, else what spin says.
  std::string check() const;

private:
  struct told {
    model_step kind;
    std::uint64_t who, in_term, any;
  };
  struct server {
    raft::hard_state durable;
    /// Steps as a leader in terms that its disk does not have yet.
    std::vector<told> unsaved;
    /// Saves that were asked for before it was loaded know nothing of it.
    std::optional<raft::log_place> installed;
    std::map<term, span> quiet_until; // by the leaders that it has heard
    term bound_to;

    // -- as a leader
    term leads;
    log_index length;
    log_index commit;
    bool has_lease = false;
  };

  void tell(model_step kind, std::uint64_t who, term in_term,
            std::uint64_t any = 0);
  void tell_as_leader(std::size_t who, model_step kind, std::uint64_t any = 0);
  void tell_state(std::size_t who, const raft::hard_state& next);
  void tell_install(std::size_t who);
  void end_lease(std::size_t who);
  void release_promises();

  const span* now_ = nullptr;
  std::size_t voters_ = 0;
  log_index longest_log_;
  std::vector<server> servers_;
  std::map<log_index, term> applied_;
  std::vector<told> steps_;
  std::map<model_step, std::size_t> counts_;
};

/// Whether this machine has the model checker.
bool has_spin();

} // namespace praetor::tests

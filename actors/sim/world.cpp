#include "actors/sim/world.hpp"

#include "actors/base/log_line.hpp"
#include "actors/messages/type_table.hpp"

namespace praetor::actors::sim {
namespace {

using namespace std::chrono_literals;

// The limit of messages that actors handle in one instant. Only actors that
// answer each other for ever reach it.
constexpr std::uint64_t steps_per_instant_max = 1'000'000;

// A server whose process ended by itself starts again after a time between
// these.
constexpr span restart_min = 50ms;
constexpr span restart_max = 1500ms;

constexpr span formation_max = 10s;

constexpr std::uint64_t journal_bytes_min = 4096;

class job_queue final : public caf::execution_unit {
public:
  job_queue(caf::actor_system& system, std::deque<caf::resumable*>& jobs)
      : execution_unit(&system), jobs_(jobs) {}
  void exec_later(caf::resumable* ready) override { jobs_.push_back(ready); }

private:
  std::deque<caf::resumable*>& jobs_;
};

node_id id_of(std::size_t number) {
  return "node-" + std::to_string(number);
}

// Each seed draws the size of its journals, as it does that of its logs: from a
// few changes to more than a log holds. A lab's are those of real servers.
storage::journal_bounds journal_of(const world_options& chosen) {
  if (!chosen.is_audited)
    return {};
  if (chosen.has_history_files)
    return {.bytes = 16 * journal_bytes_min,
            .has_disk = true,
            .block_weight = journal_bytes_min / 2};
  auto doublings = prng(~chosen.seed).below(chosen.eager_snapshots ? 3 : 6);
  return {.bytes = journal_bytes_min << doublings};
}

} // namespace

system_config::system_config() {
  register_messages(*this);
  set("scheduler.policy", caf::atom("testing"));
}

world::world(world_options chosen)
    : chosen_(std::move(chosen)), chance_(chosen_.seed * 0x9E3779B97F4A7C15ull),
      system_(std::make_unique<caf::actor_system>(config_)),
      damaged_(chosen_.nodes), lost_(chosen_.nodes) {
  kept.write_to(chosen_.lines);
  system_->await_actors_before_shutdown(false);
  scheduler_ =
      dynamic_cast<caf::scheduler::test_coordinator*>(&system_->scheduler());
  PRAETOR_ASSERT(scheduler_);
  checks_ =
      std::make_unique<auditor>(chosen_.nodes, journal_of(chosen_), time, kept);
  std::vector<std::string> addresses;
  auto stations = chosen_.nodes + (chosen_.has_members ? chosen_.agents : 0);
  for (std::size_t i = 0; i < stations; ++i)
    addresses.push_back(host_of(chosen_.subnet, i) + ":8300");
  net_ = std::make_unique<network>(*system_, time, kept, chance_.next(),
                                   std::move(addresses));
  if (chosen_.is_audited)
    net_->on_vote = std::bind_front(&world::check_vote, this);
  if ((chosen_.is_audited || chosen_.has_several_logs) && chosen_.has_members)
    machine_.emplace(~chosen_.seed).set_time(time.now(), default_day_one);
  shuffles_ = chance_.below(2) == 0;
  make_nodes();
  users_ = std::make_unique<clients>(time, *net_, nodes_, *checks_,
                                     chance_.next(), chosen_.work);
  if (chosen_.has_members)
    make_agents();
}

void world::make_nodes() {
  auto small_batches = chance_.below(2) == 0;
  auto width = static_cast<std::uint64_t>(2 * chosen_.drift_ppm_max + 1);
  node_options one;
  one.injected = chosen_.injected;
  one.small_batches = small_batches;
  one.remembered = journal_of(chosen_);
  one.config.data_dir = "/data";
  one.config.raft_snapshot_threshold =
      20 + static_cast<int>(chance_.below(150));
  one.config.raft_snapshot_interval = 1ms * (1 + chance_.below(1000));
  one.config.raft_trailing_logs = 1 + static_cast<int>(chance_.below(60));
  if (chosen_.eager_snapshots) {
    one.config.raft_snapshot_threshold = 3 + static_cast<int>(chance_.below(8));
    one.config.raft_snapshot_interval = 1ms;
    one.config.raft_trailing_logs = 1;
  }
  auto shared = one.config;
  bool cleans_up = chosen_.has_members && chance_.below(2) == 0;
  for (std::size_t i = 0; i < chosen_.nodes; ++i) {
    one.number = i;
    one.id = id_of(i);
    one.seed = chance_.next();
    one.clock_reads = 1h + 1us * chance_.below(1'000'000);
    one.drift_ppm =
        static_cast<std::int64_t>(chance_.below(width)) - chosen_.drift_ppm_max;
    if (chosen_.has_members) {
      one.members = &member_rules_;
      one.config =
          make_member_config(shared, one.id, i, chosen_.nodes, chosen_.subnet);
      one.config.autopilot.cleanup_dead_servers = cleans_up;
    }
    chosen_.adjust(one);
    nodes_.push_back(std::make_unique<node>(
        *net_, time, kept, chosen_.is_audited ? *checks_ : nobody_, one));
    clocks_.push_back(&nodes_.back()->clock);
  }
}

void world::make_agents() {
  member_rules_.injected = chosen_.injected;
  agent_config shared;
  shared.data_dir = "/data";
  for (auto i = size(); i < stations(); ++i) {
    node_options one{i, id_of(i)};
    one.config = make_member_config(shared, one.id, i, size(), chosen_.subnet);
    chosen_.adjust(one);
    agents_.push_back(std::make_unique<agent_node>(
        *net_, i, one.id, one.config, member_rules_, chance_.next()));
    agents_.back()->day_one = one.day_one;
    clocks_.push_back(&agents_.back()->clock);
  }
}

world::~world() {
  for (auto& one : nodes_)
    if (one->is_up())
      one->crash({});
  for (auto& one : agents_)
    if (one->is_up())
      one->crash({});
  time.clear();
  net_->clear();
  settle();
  time.clear(); // closing a connection schedules an event
  users_.reset();
}

// -- time --------------------------------------------------------------------

// CAF's test scheduler runs actors in the order in which they became ready.
// Threads do not promise that, so half of the seeds pick any that is ready.
void world::settle() {
  if (machine_)
    machine_->set_time(time.now(), default_day_one);
  auto& jobs = scheduler_->jobs;
  job_queue unit(*system_, jobs);
  std::uint64_t steps = 0;
  while (!jobs.empty()) {
    if (shuffles_ && jobs.size() > 1)
      std::swap(jobs.front(), jobs[chance_.below(jobs.size())]);
    // As `run_once`, which makes an execution unit anew for each message.
    auto* next = jobs.front();
    jobs.pop_front();
    if (next->resume(&unit, 1) == caf::resumable::resume_later)
      jobs.push_front(next);
    else
      intrusive_ptr_release(next);
    if (++steps > steps_per_instant_max)
      return checks_->violate("livelock: the actors never become idle");
  }
  kept.counts.steps += steps;
}

void world::after_event() {
  settle();
  if (on_event)
    on_event();
  while (auto which = net_->take_touched()) {
    if (*which >= size())
      continue;
    auto& one = nodes_[*which];
    one->note_saved();
    if (one->has_given_up())
      bury(one->number());
    else if (chosen_.is_audited)
      checks_->look_at(*one);
  }
}

// Ends the process of a server whose Raft peer has stopped, and starts it again
// later.
void world::bury(std::size_t which) {
  kept.line(time.now(),
            [&] { return "server " + std::to_string(which) + " exited"; });
  crash(which, {});
  if (!chosen_.restarts_itself)
    return;
  auto width = static_cast<std::uint64_t>((restart_max - restart_min).count());
  start_later(which, restart_min +
                         span{static_cast<std::int64_t>(chance_.below(width))});
}

world::next_event world::find_next_timer() {
  next_event found{instant::max(), {}};
  for (std::size_t i = 0; i < clocks_.size(); ++i) {
    if (!net_->at(i).is_up || net_->at(i).is_paused)
      continue;
    if (auto due = clocks_[i]->next(); due < found.when)
      found = {due, i};
  }
  return found;
}

world::next_event world::find_next() {
  if (time.take_timers_changed())
    next_timer_ = find_next_timer();
  auto due = std::max(next_timer_.when, time.now());
  auto other = time.next();
  return due < other ? next_event{due, next_timer_.clock}
                     : next_event{other, {}};
}

void world::skip_quiet(span glance, instant end) {
  if (reach || !is_sound())
    return;
  auto quiet = std::min(find_next().when, end) - time.now() - span{1};
  auto glances = quiet / glance;
  if (glances > 0)
    time.move_to(time.now() + glances * glance);
}

bool world::run_for(span passing) {
  if (on_event) // faults strike between events
    on_event();
  auto end = time.now() + passing;
  while (is_sound()) {
    auto [next, whose] = find_next();
    if (reach && !reach(std::min(next, end)))
      continue;
    if (next > end) {
      time.move_to(end);
      return true;
    }
    time.move_to(next);
    if (whose) {
      clocks_[*whose]->fire();
      net_->touch(*whose);
    } else {
      time.run_one();
    }
    after_event();
  }
  return false;
}

bool world::run_until(const std::function<bool()>& is_true, span limit) {
  auto end = time.now() + limit;
  while (!is_true()) {
    if (time.now() >= end || !run_for(5ms))
      return false;
  }
  return true;
}

// -- lives -------------------------------------------------------------------

server_list world::everybody() const {
  server_list all;
  for (std::size_t i = 0; i < nodes_.size(); ++i) {
    server_record one;
    one.id = nodes_[i]->id();
    one.name = one.id;
    one.address = net_->at(i).address;
    all.servers.push_back(std::move(one));
  }
  return all;
}

bool world::begin() {
  std::vector<node_id> voters;
  for (auto& one : nodes_) {
    if (!start(one->number())) {
      checks_->violate("a server failed to start on an empty disk");
      return false;
    }
    voters.push_back(one->id());
  }
  settle();
  if (!chosen_.has_members) // else gossip finds the servers
    nodes_[0]->bootstrap(voters);
  auto formed = [&] {
    if (!leader())
      return false;
    for (auto& one : nodes_)
      if (one->core()->applied_index().value < 2)
        return false;
    return true;
  };
  if (run_until(formed, formation_max)) {
    for (auto& one : agents_)
      start_agent(one->number());
    return true;
  }
  checks_->violate(
      "the servers failed to form a cluster although no fault was injected");
  return false;
}

std::optional<std::size_t> world::leader() const {
  std::optional<std::size_t> found;
  term newest;
  for (auto& one : nodes_)
    if (auto* core = one->core(); core && core->is_leader() &&
                                  (!found || core->current_term() > newest)) {
      found = one->number();
      newest = core->current_term();
    }
  return found;
}

void world::crash(std::size_t which,
                  storage::simulated_disk::crash_options how) {
  if (!nodes_[which]->is_up())
    return;
  nodes_[which]->crash(how);
  users_->on_crash(which);
  settle();
}

void world::crash_in_save(std::size_t which, std::size_t calls,
                          storage::simulated_disk::crash_options how) {
  auto& one = *nodes_[which];
  if (!one.is_up())
    return;
  if (!one.is_paused() && one.begin_torn_save(calls)) {
    settle();
    one.note_saved(); // a short save ends, and is acknowledged
  }
  crash(which, how);
}

bool world::start(std::size_t which) {
  auto& one = *nodes_[which];
  if (one.is_up())
    return true;
  auto ok = one.start(everybody());
  kept.line(time.now(), [&] {
    return "server " + std::to_string(which) +
           (ok ? " started" : " failed to start: " + ok.failure().text);
  });
  if (ok) {
    net_->touch(which);
    return true;
  }
  if (ok.failure().code == errc::corrupt)
    on_corrupt(which, ok.failure());
  one.disk.crash(); // ends read errors, so that the next try may succeed
  return false;
}

// A server that finds its log damaged stays down, as it may have lost votes or
// entries that it acknowledged.
void world::on_corrupt(std::size_t which, const error& why) {
  if (!damaged_[which] || nodes_[which]->lost() == node::loss::more)
    return checks_->violate("server " + std::to_string(which) +
                            " failed to start: " + why.text);
  lost_[which] = true;
  note_fault(nodes_[which]->lost() == node::loss::tail ? "lost_tail"
                                                       : "found_damage");
}

bool world::may_damage(std::size_t which) {
  auto so_far = std::count(damaged_.begin(), damaged_.end(), true);
  auto most = static_cast<std::ptrdiff_t>((size() - 1) / 2);
  if (damaged_[which] || so_far >= most)
    return false;
  damaged_[which] = true;
  return true;
}

void world::start_later(std::size_t which, span delay) {
  time.after(delay, [this, which] {
    if (!is_lost(which) && !start(which))
      start_later(which, restart_max);
  });
}

const node_id& world::name_of(std::size_t which) {
  return which < size() ? at(which).name() : agent_at(which).id();
}

member* world::member_at(std::size_t which) {
  return which < size() ? at(which).own() : agent_at(which).own();
}

void world::crash_agent(std::size_t which,
                        storage::simulated_disk::crash_options how) {
  if (!agent_at(which).is_up())
    return;
  agent_at(which).crash(how);
  settle();
}

void world::start_agent(std::size_t which) {
  auto& one = agent_at(which);
  if (one.is_up())
    return;
  auto ok = one.start();
  kept.line(time.now(), [&] {
    return "agent " + std::to_string(which) +
           (ok ? " started" : " failed to start: " + ok.failure().text);
  });
  if (!ok)
    checks_->violate("agent " + std::to_string(which) +
                     " failed to start: " + ok.failure().text);
}

void world::replace_servers() {
  for (auto& server : nodes_) {
    crash(server->number(), {});
    server->lose_disk(server->id() + "+");
    damaged_[server->number()] = lost_[server->number()] = false;
    start_later(server->number(), restart_max);
  }
  checks_->forget_history(journal_of(chosen_));
}

// A voter that forgets its vote may elect a second leader (Raft paper, section
// 5.2). That also takes a crash at the right moment, which seeds rarely have.
void world::check_vote(std::size_t voter,
                       const raft::request_vote_reply& vote) {
  if (!vote.granted || vote.trial || damaged_[voter])
    return;
  auto saved = at(voter).durable_hard_state();
  auto candidate = vote.to;
  if (saved.generation != raft::take_generation(candidate) ||
      saved.current < vote.in_term ||
      (saved.current == vote.in_term && saved.voted_for != candidate))
    checks_->violate(
        "server " + std::to_string(voter) + " sent a vote in term " +
        std::to_string(vote.in_term.value) + " that is not on its disk");
}

void world::heal() {
  kept.line(time.now(), [] { return "all faults healed"; });
  net_->sky = {};
  net_->mend_all();
  for (auto& one : nodes_) {
    one->disk.mend();
    one->pace = {};
    one->stall_applier({});
    if (one->is_paused())
      one->resume();
    if (!one->is_up())
      start_later(one->number(), span{});
  }
  for (auto& one : agents_) {
    if (one->is_paused())
      one->resume();
    if (!one->is_up())
      time.after(span{}, [this, &one] { start_agent(one->number()); });
  }
}

} // namespace praetor::actors::sim

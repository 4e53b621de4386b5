#include "actors/sim/check/auditor.hpp"

#include "protocol/raft/invariants.hpp"

#include <bit>

namespace praetor::actors::sim {
namespace {

// Servers' whole states are compared each 32 entries, and less often as they
// grow: all comparisons together take a time in proportion to the run's.
bool is_compared(modify_index at) {
  return at > 0 && at % std::max<modify_index>(32, std::bit_floor(at) / 4) == 0;
}

constexpr modify_index lock_check_stride = 32;

// The invariants of a core are checked each so many steps, and when its role
// changes.
constexpr std::uint64_t core_check_stride = 16;

std::string number_text(std::uint64_t x) {
  return std::to_string(x);
}

} // namespace

std::uint64_t digest(const storage::state& of) {
  storage::state_encoder encoder(of);
  std::uint64_t sum = 0;
  for (auto bytes = encoder.next(); !bytes.empty(); bytes = encoder.next())
    sum = std::rotl(sum, 1) ^ std::hash<std::string>()(bytes);
  return sum;
}

void auditor::violate(std::string what) {
  if (violation_.empty())
    violation_ = seconds_text(time_.now()) + ": " + std::move(what);
}

// -- what is applied ---------------------------------------------------------

void auditor::on_start(std::size_t which, modify_index applied) {
  servers_[which] = {};
  servers_[which].next = applied + 1;
  if (applied > reached())
    violate("server " + number_text(which) + " has a snapshot at index " +
            number_text(applied) + ", but the highest applied index is " +
            number_text(reached()));
}

void auditor::on_commit(std::size_t which, const committed& what,
                        term in_term) {
  for (auto& one : what.entries) {
    auto& next = servers_[which].next;
    auto index = one.index.value;
    trace_.note(time_.now(), 'a' << 8 | which, index);
    if (index != next)
      return violate("server " + number_text(which) + " applied entry " +
                     number_text(index) + ", but entry " + number_text(next) +
                     " was next");
    ++next;
    if (index > reached()) {
      learn(one, in_term);
      continue;
    }
    if (entries_[index - 1].entry != one)
      return violate("server " + number_text(which) +
                     " applied a conflicting entry at index " +
                     number_text(index) + ": it has term " +
                     number_text(one.in_term.value) +
                     ", but another server applied term " +
                     number_text(entries_[index - 1].entry.in_term.value));
  }
}

void auditor::on_adopt(std::size_t which, const state_ptr& what) {
  ++trace_.counts.snapshots_taken;
  servers_[which].next = what->applied + 1;
  if (what->applied > reached())
    violate("server " + number_text(which) + " installed a snapshot at index " +
            number_text(what->applied) + ", but the highest applied index is " +
            number_text(reached()));
}

void auditor::forget_history(const storage::journal_bounds& remembered) {
  entries_.clear();
  digests_.clear();
  leaders_.clear();
  changes_.clear();
  reference_ = storage::state();
  reference_.journal.set_bounds(remembered);
}

void auditor::learn(const raft::entry& one, term in_term) {
  if (!entries_.empty() && one.in_term < entries_.back().entry.in_term)
    violate("entry " + number_text(one.index.value) +
            " has a lower term than " + "the previous entry");
  if (!entries_.empty())
    in_term = std::max(in_term, entries_.back().committed_by);
  entries_.push_back({one, in_term});
  apply(entries_.back());
  auto at = one.index.value;
  if (is_compared(at))
    digests_[at] = digest(reference_);
  if (at % lock_check_stride == 0)
    check_locks();
  if (on_entry)
    on_entry();
}

void auditor::apply(known& one) {
  auto at = one.entry.index.value;
  if (one.entry.kind == raft::entry_kind::command) {
    if (auto command = model::decode_logged(one.entry.bytes())) {
      model::change_set changes;
      auto outcome =
          storage::apply(reference_, at, command->what, changes, command->when);
      one.accepted = outcome.accepted;
      one.failure = outcome.failure.code;
      note_keys(changes, at);
    } else {
      one.failure = command.failure().code;
    }
  }
  reference_.applied = at;
  one.shown_index = storage::newest_index(reference_);
}

void auditor::note_keys(const model::change_set& changes, modify_index at) {
  for (auto& key : changes.keys) {
    auto& known = changes_[key];
    if (!known.empty() && known.back().index == at)
      continue;
    auto& shard =
        reference_.shards[storage::shard_of(key, reference_.shards.size())];
    auto entry = shard.get(key);
    known.push_back({at, key,
                     entry ? std::optional(entry->value) : std::nullopt,
                     time_.now()});
  }
}

// A lock is held only by a session that exists.
void auditor::check_locks() {
  for (auto& shard : reference_.shards)
    shard.each(lock_prefix, [&](auto& entry) {
      if (entry->session && !reference_.catalog.session(*entry->session))
        violate("key " + entry->key + " is held by session " + *entry->session +
                ", which does not exist");
      return true;
    });
}

// -- what servers know -------------------------------------------------------

void auditor::check_leader(std::size_t which, const raft::core& core) {
  auto in_term = core.current_term().value;
  ++trace_.counts.elections;
  trace_.note(time_.now(), 'L' << 8 | which, in_term);
  trace_.line(time_.now(), [&] {
    return "server " + number_text(which) + " is the leader of term " +
           number_text(in_term);
  });
  auto [found, is_new] = leaders_.emplace(in_term, which);
  if (!is_new && found->second != which)
    return violate("servers " + number_text(found->second) + " and " +
                   number_text(which) + " are both leaders of term " +
                   number_text(in_term));
  // A candidate may learn late that it won, after others have committed in a
  // later term. Its log must have what was committed before its own term (Raft
  // paper, section 5.4).
  auto end =
      std::partition_point(entries_.begin(), entries_.end(), [&](auto& one) {
        return one.committed_by.value < in_term;
      });
  if (end == entries_.begin())
    return;
  // Logs with the same term at an index are equal up to it (Raft paper, figure
  // 3, "Log Matching").
  auto& last = std::prev(end)->entry;
  auto there = core.entries().term_at(last.index);
  auto is_before = last.index < core.entries().base_index();
  if (!is_before && there != last.in_term)
    violate("server " + number_text(which) + " is the leader of term " +
            number_text(in_term) + " but lacks entry " +
            number_text(last.index.value) + ", which was already applied");
}

void auditor::check_state(std::size_t which, const state_ptr& state) {
  auto at = state->applied;
  servers_[which].looked_at = at;
  if (!is_compared(at))
    return;
  auto known = digests_.find(at);
  if (known == digests_.end() || known->second != digest(*state))
    violate("the state of server " + number_text(which) + " at index " +
            number_text(at) + " does not match the log");
}

// Covers all queries at once, whether or not a client sends one at this moment.
void auditor::check_served(const node& server) {
  if (!server.handles().readers->can_serve_stale_reads())
    return;
  auto& served = served_[server.number()];
  if (served.server != server.id())
    served = {server.id()};
  auto applied = server.newest()->applied;
  if (applied < served.applied)
    violate("server " + number_text(server.number()) +
            " serves stale reads at index " + number_text(applied) +
            ", but it has served index " + number_text(served.applied));
  served.applied = applied;
}

void auditor::look_at(const node& one) {
  auto* core = one.core();
  if (!core)
    return;
  auto which = one.number();
  auto& known = servers_[which];
  bool anew =
      core->current_term() != known.seen_term || core->is_leader() != known.led;
  // The check reads the whole log, so it does not run at every step.
  if (anew || ++known.looks % core_check_stride == 0)
    raft::check_core(*core);
  if (core->current_term() < known.seen_term ||
      core->commit_index() < known.commit)
    violate("the term or commit index of server " + number_text(which) +
            " decreased");
  known.commit = core->commit_index();
  known.seen_term = core->current_term();
  if (core->is_leader() && anew)
    check_leader(which, *core);
  known.led = core->is_leader();
  check_served(one);
  auto version = one.state_version();
  if (std::exchange(known.state_version, version) == version)
    return;
  if (auto state = one.newest(); state->applied != known.looked_at)
    check_state(which, state);
}

// -- what clients were told --------------------------------------------------

void auditor::on_acknowledged(const std::string& bytes,
                              const model::outcome& told) {
  if (told.index == 0)
    return; // refused before it got into the log
  auto found =
      std::ranges::lower_bound(entries_, told.index, {}, &known::shown_index);
  if (found == entries_.end())
    return violate(
        "a write was acknowledged at index " + number_text(told.index) +
        ", but the highest applied index is " + number_text(reached()));
  auto& there = *found;
  auto logged = model::decode_logged(there.entry.bytes());
  if (!logged || model::encode(logged->what) != bytes)
    return violate("the write acknowledged at index " +
                   number_text(told.index) +
                   " differs from the write applied at that index");
  if (there.accepted != told.accepted || there.failure != told.failure.code)
    violate("the result returned for index " + number_text(told.index) +
            " differs from the result of applying that entry");
}

std::vector<applied_change> auditor::changes(const std::string& key) const {
  auto found = changes_.find(key);
  return found == changes_.end() ? std::vector<applied_change>()
                                 : found->second;
}

std::vector<applied_change>
auditor::all_changes(const std::string& prefix) const {
  std::vector<applied_change> found;
  for (auto& [key, known] : changes_)
    if (key.starts_with(prefix))
      found.insert(found.end(), known.begin(), known.end());
  // Those of one index stay in the order of their keys.
  std::stable_sort(found.begin(), found.end(),
                   [](auto& a, auto& b) { return a.index < b.index; });
  return found;
}

bool auditor::was_written(const std::string& key,
                          const std::string& value) const {
  auto found = changes_.find(key);
  return found != changes_.end() &&
         std::ranges::any_of(found->second,
                             [&](auto& one) { return one.value == value; });
}

modify_index auditor::last_change(const std::string& key) const {
  auto found = changes_.find(key);
  return found == changes_.end() ? 0 : found->second.back().index;
}

} // namespace praetor::actors::sim

#include "tests/support/raft_hunt.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/raft/autopilot.hpp"
#include "tests/support/cluster.hpp"

#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <iterator>
#include <map>
#include <string>
#include <vector>

namespace praetor::tests {
namespace {

// The operands of `*` may be evaluated in any order, so each has a statement.
std::uint64_t zero_or_below(prng& rng, std::uint64_t bound) {
  auto is_on = rng.below(2);
  return is_on * rng.below(bound);
}

using namespace std::chrono_literals;

struct storm {
  cluster& all;
  prng chance;
  /// The weight of each action under this seed.
  std::map<std::string, std::uint64_t> odds;
  /// The sequence of faults that this seed repeats.
  std::string sequence;

  storm(cluster& where, std::uint64_t seed) : all(where), chance(seed) {
    odds["write"] = 20 + chance.below(60);
    odds["read"] = 10 + chance.below(30);
    odds["lease read"] = 10 + chance.below(30);
    for (auto* what : {"crash", "crash leader", "pause", "pause leader", "cut",
                       "isolate leader", "change", "transfer", "compact"})
      odds[what] = chance.below(3) == 0 ? 0 : 1 + chance.below(8);
    odds["start"] = odds["crash"] + odds["crash leader"] + 1;
    odds["resume"] = odds["pause"] + odds["pause leader"] + 1;
    odds["mend"] = odds["cut"] + odds["isolate leader"];
    all.sky.drop = zero_or_below(chance, 150);
    all.sky.duplicate = zero_or_below(chance, 200);
    all.sky.straggle = zero_or_below(chance, 200);
    all.sky.delay_max = 1ms + chance.below(30) * 1ms;
    all.sky.disk_max = 1ms + zero_or_below(chance, 60) * 1ms;
    // Most seeds repeat a sequence of faults that random ones would seldom
    // produce.
    constexpr const char* sequences[] = {
        "none",          "freeze",      "late transfer",
        "hasty restart", "two changes", "two leaders change",
        "churn",         "slow leader", "old snapshot",
        "late answers",  "figure 8"};
    sequence = sequences[chance.below(std::size(sequences))];
    if (sequence != "none")
      odds[sequence] = 3 + chance.below(8);
    if (sequence == "two leaders change" || sequence == "two changes")
      odds["change"] = 0;
  }

  span some_ms(std::uint64_t least, std::uint64_t most) {
    return 1ms * (least + chance.below(most - least + 1));
  }
  const node_id& anyone() { return all.ids()[chance.below(all.ids().size())]; }
  // A server that believes to lead, deposed or not.
  node_id some_leader() {
    auto first = chance.below(all.ids().size());
    for (std::size_t i = 0; i < all.ids().size(); ++i) {
      auto& id = all.ids()[(first + i) % all.ids().size()];
      if (all.is_running(id) && all.core(id).is_leader())
        return id;
    }
    return anyone();
  }
  std::string draw() {
    std::uint64_t total = 0;
    for (auto& [what, weight] : odds)
      total += weight;
    auto place = chance.below(total);
    for (auto& [what, weight] : odds) {
      if (place < weight)
        return what;
      place -= weight;
    }
    return "write";
  }

  void change_members() {
    constexpr raft::change_kind kinds[] = {
        raft::change_kind::add_nonvoter, raft::change_kind::promote,
        raft::change_kind::promote, raft::change_kind::demote,
        raft::change_kind::remove};
    auto target = anyone();
    auto kind = kinds[chance.below(5)];
    (void)all.change(some_leader(), kind, target);
  }

  void cut_link() {
    auto to = anyone();
    all.cut(anyone(), to);
  }

  void write_value() {
    auto value = std::to_string(chance.below(100));
    (void)all.write(some_leader(), value);
  }

  void transfer_leadership() {
    auto target = anyone();
    (void)all.transfer(some_leader(), target);
  }

  bool disturb(const std::string& what) {
    if (what == "crash")
      all.crash(anyone());
    else if (what == "crash leader")
      all.crash(some_leader());
    else if (what == "pause")
      all.pause(anyone());
    else if (what == "pause leader")
      all.pause(some_leader());
    else if (what == "isolate leader")
      all.isolate(some_leader());
    else if (what == "cut")
      cut_link();
    else if (what == "start")
      all.start(anyone());
    else if (what == "resume")
      all.resume(anyone());
    else if (what == "mend")
      all.mend();
    else
      return false;
    return true;
  }

  bool serve(const std::string& what) {
    if (what == "write")
      for (auto n = 1 + chance.below(4); n > 0; --n)
        write_value();
    else if (what == "read")
      all.read(some_leader(), false);
    else if (what == "lease read")
      all.read(some_leader(), true);
    else if (what == "change")
      change_members();
    else if (what == "transfer")
      transfer_leadership();
    else if (what == "compact")
      all.compact(anyone());
    else
      return false;
    return true;
  }

  void rage(int actions) {
    for (int i = 0; i < actions; ++i) {
      all.run_for(some_ms(0, 12));
      auto what = draw();
      if (!disturb(what) && !serve(what))
        perform(what);
    }
  }

  // -- sequences of faults ---------------------------------------------------

  /// Cuts the network between `some` and all others.
  void part(const std::vector<node_id>& some) {
    auto is_in = [&](auto& id) {
      return std::find(some.begin(), some.end(), id) != some.end();
    };
    for (auto& from : all.ids())
      for (auto& to : all.ids())
        if (is_in(from) != is_in(to))
          all.cut(from, to);
  }
  /// For a while, writes at the current leader and reads at `at`.
  void use(const node_id& at, span time) {
    for (span spent{}; spent < time; spent += 20ms) {
      if (auto now = all.leader(); !now.empty())
        (void)all.write(now, "w");
      all.read(at, chance.below(2) == 0);
      all.run_for(20ms);
    }
  }
  /// The other voters of the leader's configuration, shuffled.
  std::vector<node_id> others(const node_id& leader) {
    auto found = all.core(leader).members().voters;
    std::erase(found, leader);
    for (std::size_t i = found.size(); i > 1; --i)
      std::swap(found[i - 1], found[chance.below(i)]);
    return found;
  }

  void perform(const std::string& what) {
    all.heal();
    auto leader = all.await_leader();
    if (leader.empty())
      return;
    auto rest = others(leader);
    if (rest.size() < 2)
      return;
    if (what == "freeze")
      freeze(leader);
    else if (what == "late transfer")
      late_transfer(leader);
    else if (what == "hasty restart")
      hasty_restart(leader, rest);
    else if (what == "two changes")
      two_changes(leader, rest);
    else if (what == "two leaders change")
      two_leaders_change(leader, rest);
    else if (what == "churn")
      churn();
    else if (what == "slow leader")
      slow_leader(leader, rest);
    else if (what == "figure 8")
      figure_8(leader, rest);
    else if (what == "late answers")
      late_answers(leader);
    else
      old_snapshot(rest);
    all.heal();
  }

  /// The leader is paused while another one commits writes. When it resumes it
  /// must not answer the waiting reads from its old lease.
  void freeze(const node_id& leader) {
    all.pause(leader);
    use(leader, some_ms(150, 600));
    all.resume(leader);
  }

  /// The leader is cut off just after it told its successor to stand. It must
  /// not answer reads from its lease any more.
  void late_transfer(const node_id& leader) {
    (void)all.write(leader, "w");
    (void)all.transfer(leader, "");
    all.run_for(some_ms(0, 6));
    all.isolate(leader);
    use(leader, some_ms(20, 200));
  }

  /// One follower misses the leader and wants to be elected. The others have
  /// heard it, and must not forget that in a crash and vote.
  void hasty_restart(const node_id& leader, std::vector<node_id> rest) {
    all.cut(leader, rest[0]);
    all.run_for(some_ms(150, 350));
    all.isolate(leader);
    for (std::size_t i = 1; i < rest.size(); ++i) {
      all.crash(rest[i]);
      all.start(rest[i]);
    }
    use(leader, some_ms(20, 200));
  }

  /// A leader that reaches only one other server demotes the rest. It must not
  /// shrink the majority to the two of them.
  void two_changes(const node_id& leader, std::vector<node_id> rest) {
    part({leader, rest[0]});
    for (std::size_t i = 1; i < rest.size(); ++i)
      (void)all.change(leader, raft::change_kind::demote, rest[i]);
    use(leader, some_ms(100, 500));
  }

  /// A leader appends a change of members that few servers get. The next leader
  /// appends another one before it has committed anything, and then the first
  /// returns (Ongaro, "bug in single-server membership changes", raft-dev,
  /// 2015).
  void two_leaders_change(const node_id& leader, std::vector<node_id> rest) {
    auto friends = all.core(leader).members().nonvoters;
    if (friends.empty()) {
      (void)all.change(leader, raft::change_kind::demote, rest[0]);
      all.run_for(300ms);
      friends = {rest[0]};
      rest.erase(rest.begin());
    }
    if (rest.size() < 2)
      return;
    part({leader, friends[0]});
    (void)all.change(leader, raft::change_kind::promote, friends[0]);
    all.run_for(20ms);
    node_id second;
    auto elected = [&] {
      for (auto& id : rest)
        if (all.core(id).is_leader())
          second = id;
      return !second.empty();
    };
    if (!all.run_until(elected, 1s, 100us))
      return;
    std::erase(rest, second);
    all.crash(rest[0]);
    (void)all.change(second, raft::change_kind::demote, leader);
    all.run_for(some_ms(5, 60));
    all.mend();
    all.start(rest[0]);
    auto back = std::vector<node_id>{leader, friends[0], rest[0]};
    part(back);
    all.run_for(some_ms(300, 900));
  }

  /// An entry of an old term gets to a majority, and then a server leads that
  /// has a later entry instead (Raft paper, figure 8, with three servers).
  void figure_8(const node_id& leader, std::vector<node_id> rest) {
    all.isolate(leader);
    auto old = all.write(leader, "old");
    node_id second;
    auto elected = [&] {
      for (auto& id : rest)
        if (all.core(id).is_leader())
          second = id;
      return !second.empty();
    };
    if (rest.size() != 2 || !old || !all.run_until(elected, 1s, 100us))
      return;
    std::erase(rest, second);
    all.crash(rest[0]);
    all.run_for(some_ms(1, 8));
    all.crash(second);
    all.start(rest[0]);
    all.mend();
    auto committed = [&] { return all.core(leader).commit_index() >= *old; };
    all.run_until(committed, 2s, 100us);
    all.isolate(leader);
    all.crash(rest[0]);
    all.start(rest[0]);
    all.start(second);
    all.run_for(some_ms(300, 900));
  }

  /// Leaders fail one after the other, with entries that few servers have.
  void churn() {
    for (int i = 0; i < 8; ++i) {
      auto now = all.leader();
      if (!now.empty()) {
        (void)all.write(now, "w");
        for (auto& id : all.ids())
          if (id != now && chance.below(3) != 0)
            all.cut(now, id);
        all.run_for(some_ms(0, 30));
        if (chance.below(2) == 0) {
          all.crash(now);
          all.start(now);
        } else {
          all.isolate(now);
        }
      }
      if (chance.below(2) == 0)
        all.mend();
      all.run_until([&] { return !all.leader().empty(); }, 600ms, 500us);
      all.run_for(some_ms(0, 6));
    }
  }

  /// The leader crashes before its slow disk has saved its entries, and a
  /// follower that has them is cut off.
  void slow_leader(const node_id& leader, std::vector<node_id> rest) {
    all.slow_disk(leader, 300ms);
    for (std::size_t i = rest.size() / 2 + 1; i-- > 1;)
      all.cut(leader, rest[i]);
    (void)all.write(leader, "w");
    all.run_for(some_ms(5, 120));
    all.crash(leader);
    all.mend();
    all.isolate(rest[0]);
    all.start(leader);
    all.run_for(some_ms(300, 800));
  }

  /// Old answers go on arriving at a leader that its followers no longer hear.
  /// They must not extend its lease.
  void late_answers(const node_id& leader) {
    all.sky.delay_max = 40ms;
    all.sky.straggle = 300;
    all.run_for(300ms);
    for (auto& id : all.ids())
      if (id != leader)
        all.cut(leader, id);
    use(leader, some_ms(100, 400));
  }

  /// A follower lags so far that it gets a snapshot. Chunks of it arrive again
  /// when the follower has applied more and compacted its own log.
  void old_snapshot(std::vector<node_id> rest) {
    all.sky.straggle = 300;
    all.sky.duplicate = 500;
    all.sky.delay_max = 20ms;
    all.isolate(rest[0]);
    for (int i = 0; i < 20; ++i) {
      if (auto now = all.leader(); !now.empty()) {
        (void)all.write(now, "w");
        all.run_for(15ms);
        all.compact(now);
      }
      if (i == 8)
        all.mend();
      if (i > 8)
        all.compact(rest[0]);
    }
  }
};

[[noreturn]] void give_up(std::uint64_t seed, const char* why) {
  std::fprintf(stderr, "raft hunt, seed %llu: %s\n",
               static_cast<unsigned long long>(seed), why);
  std::abort();
}

/// Checks that a server which was cut off, in one direction or both, does not
/// depose the leader when it returns, and that a leader which is cut off steps
/// down and is replaced.
void check_calm(cluster& all, prng& chance, std::uint64_t seed) {
  auto leader = all.await_leader();
  if (leader.empty())
    give_up(seed, "nobody leads although all is well");
  auto members = all.core(leader).members();
  auto in_term = all.core(leader).current_term();
  std::erase(members.voters, leader);
  if (members.voters.size() < 2)
    return;
  auto& away = members.voters[chance.below(members.voters.size())];
  auto way = chance.below(3);
  for (auto& other : all.ids()) {
    if (way != 0)
      all.cut(away, other);
    if (way != 1)
      all.cut(other, away);
  }
  all.run_for(800ms);
  all.mend();
  all.run_for(500ms);
  if (all.leader() != leader || all.core(leader).current_term() != in_term)
    give_up(seed, "a server that was away deposed a healthy leader");
  all.isolate(leader);
  all.run_for(all.core(leader).lead_without_quorum_max() + 250ms);
  if (all.core(leader).is_leader())
    give_up(seed, "a leader that nobody hears leads on");
  if (all.await_leader().empty())
    give_up(seed, "nobody took over");
  all.mend();
}

cluster_options draw_options(std::uint64_t seed, prng& chance) {
  cluster_options chosen;
  chosen.seed = seed;
  chosen.servers = 3 + chance.below(3);
  chosen.voters = chance.below(2) ? 0 : 2 + chance.below(2);
  auto narrow = chance.below(2) == 0;
  auto trailing = zero_or_below(chance, 8);
  chosen.adjust = [narrow, trailing](raft::settings& x) {
    if (narrow)
      x.append_entries_max = 1;
    x.trailing_entries = trailing;
  };
  chosen.chunk_bytes = chance.below(2) ? 16 : 64;
  return chosen;
}

void hunt(std::uint64_t seed) {
  prng chance(seed * 7919);
  cluster all(draw_options(seed, chance));
  storm faults(all, chance.next());
  faults.rage(250);
  all.heal();
  all.run_for(1s);
  if (!all.settles(10s))
    give_up(seed, "no write gets through although all is well");
  check_calm(all, chance, seed);
  if (!all.settles(10s))
    give_up(seed, "no write gets through at the end");
}

// -- lost disks --------------------------------------------------------------

/// The disks that a run may lose.
constexpr std::size_t losses_max = 4;

/// Machines with a name each. One that loses its disk goes on under another id,
/// which is that of a server that has waited with an empty log.
class machines {
public:
  machines(cluster& where, std::size_t count) : all_(where), spare_(count) {
    for (std::size_t i = 0; i < count; ++i)
      rename(i, all_.ids()[i]);
  }

  /// What the leader's autopilot does each second.
  void steer() {
    auto leader = all_.leader();
    if (leader.empty())
      return;
    std::vector<raft::known_server> known;
    auto& members = all_.core(leader).committed_members();
    for (auto* some : {&members.voters, &members.nonvoters})
      for (auto& id : *some)
        known.push_back({id, some == &members.voters, id == leader,
                         all_.is_running(id) && !all_.is_paused(id), 1min,
                         names_.at(id)});
    std::vector<raft::seen_server> seen;
    for (auto& id : ids_) {
      seen.push_back({id});
      seen.back().name = names_.at(id);
    }
    if (auto due = raft::next_change({}, known, seen))
      (void)all_.change(leader, due->kind, due->who);
  }

  /// Whether every machine votes: then a majority has all that is committed,
  /// whichever disk is lost next.
  bool all_vote() const {
    auto leader = all_.leader();
    return !leader.empty() &&
           std::all_of(ids_.begin(), ids_.end(), [&](auto& id) {
             return all_.core(leader).committed_members().is_voter(id);
           });
  }

  void lose_disk(std::size_t which) {
    if (spare_ == all_.ids().size() || !all_vote())
      return;
    all_.lose(ids_[which]);
    rename(which, all_.ids()[spare_++]);
  }

private:
  void rename(std::size_t which, const node_id& id) {
    ids_.resize(std::max(ids_.size(), which + 1));
    ids_[which] = id;
    names_[id] = "s" + std::to_string(which);
  }

  cluster& all_;
  std::size_t spare_; // the next one, among the cluster's ids
  std::vector<node_id> ids_;
  std::map<node_id, std::string> names_;
};

void hunt_with_lost_disks(std::uint64_t seed) {
  prng chance(seed * 7919);
  cluster_options chosen;
  chosen.seed = seed;
  chosen.voters = 3 + chance.below(3);
  chosen.servers = chosen.voters + losses_max;
  cluster all(chosen);
  storm faults(all, chance.next());
  faults.odds["change"] = faults.odds[faults.sequence] = 0;
  machines owners(all, chosen.voters);
  for (int round = 0; round < 60; ++round) {
    faults.rage(5);
    owners.steer();
    if (chance.below(4) == 0)
      owners.lose_disk(chance.below(chosen.voters));
  }
  all.heal();
  auto recovered = [&] {
    owners.steer();
    return owners.all_vote();
  };
  if (!all.run_until(recovered, 20s, 100ms))
    give_up(seed, "a server that lost its disk does not vote again");
  if (!all.settles(10s))
    give_up(seed, "no write gets through although every machine is back");
}

bool breaks(void (*run)(std::uint64_t), std::uint64_t seed, bool is_mutant) {
  std::fflush(nullptr);
  auto child = fork();
  PRAETOR_ASSERT(child >= 0);
  if (child == 0) {
    std::signal(SIGABRT, SIG_DFL);
    // A mutant is expected to complain.
    if (is_mutant && !freopen("/dev/null", "w", stderr))
      _exit(0);
    run(seed);
    _exit(0);
  }
  int state = 0;
  PRAETOR_ASSERT(waitpid(child, &state, 0) == child);
  return !WIFEXITED(state) || WEXITSTATUS(state) != 0;
}

} // namespace

bool breaks_raft(std::uint64_t seed, bool is_mutant) {
  return breaks(hunt, seed, is_mutant);
}

void trace_raft(std::uint64_t seed, model_trace& into) {
  prng chance(seed * 7919);
  auto chosen = draw_options(seed, chance);
  chosen.trace = &into;
  cluster all(chosen);
  storm(all, chance.next()).rage(250);
}

bool breaks_replacement(std::uint64_t seed, bool is_mutant) {
  return breaks(hunt_with_lost_disks, seed, is_mutant);
}

} // namespace praetor::tests

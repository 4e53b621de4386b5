#include "actors/sim/faults/fault_sequences.hpp"

namespace praetor::actors::sim {
namespace {

using namespace std::chrono_literals;
using enum fault_kind;

// The time for all servers to start, some at the second try, and to elect a
// leader.
constexpr span clearing_max = 3s;

// The time between two checks of `stage::await`.
constexpr span glance = 100us;

// The limit of unanswered writes. More would only prolong the search for an
// order of all operations.
constexpr std::size_t puts_max = 16;

constexpr span never_saved = 1s;

// -- leases and reads --------------------------------------------------------

/// The leader is paused and cut off while another one commits writes. When it
/// resumes it must not answer the waiting reads from its old lease.
void freeze(stage& on) {
  on.isolate(on.leader());
  on.where().at(on.leader()).pause();
  on.use(on.leader(), on.some_ms(250, 700));
  on.where().at(on.leader()).resume();
  on.pass(on.some_ms(1, 50));
}

/// The leader is cut off just after it told its successor to stand. It must not
/// answer reads from its lease any more.
void late_transfer(stage& on) {
  on.write(1);
  on.where().at(on.leader()).transfer_leadership({});
  on.pass(on.some_ms(0, 6));
  on.isolate(on.leader());
  on.use(on.leader(), on.some_ms(50, 250));
}

/// Some followers miss the leader and want to be elected. The others have heard
/// it, and must not forget that in a crash and vote.
void hasty_restart(stage& on) {
  auto eager = on.where().size() - on.majority();
  for (std::size_t i = 0; i < eager; ++i)
    on.cut(on.leader(), on.rest()[i]);
  // The cut-off followers are about to stand.
  on.pass(on.some_ms(140, 220));
  on.isolate(on.leader());
  for (auto i = eager; i < on.rest().size(); ++i) {
    on.crash(on.rest()[i]);
    on.start(on.rest()[i]);
  }
  on.use(on.leader(), on.some_ms(100, 250));
}

/// Old answers go on arriving at a leader that its followers no longer hear.
/// They must not extend its lease.
void late_answers(stage& on) {
  for (auto late = 80ms; late <= 320ms; late += 80ms) {
    for (auto one : on.rest())
      on.where().net().clog(one, on.leader(), late, instant::max());
    on.pass(on.some_ms(60, 150));
  }
  for (auto one : on.rest())
    on.cut(on.leader(), one);
  on.use(on.leader(), on.some_ms(250, 600));
}

// -- the log -----------------------------------------------------------------

/// A bare majority has an entry, and some of these servers lose their power
/// before they have saved it. Then the servers without it form a majority.
void slow_disks(stage& on) {
  std::vector<std::size_t> have{on.leader()};
  have.insert(have.end(), on.rest().begin(),
              on.rest().begin() + static_cast<std::ptrdiff_t>(on.majority()) -
                  1);
  for (auto one : on.rest())
    if (std::find(have.begin(), have.end(), one) == have.end())
      on.cut(on.leader(), one);
  auto slow = have;
  if (on.chance().below(2) == 0)
    slow.resize(1);
  else
    slow.erase(slow.begin());
  for (auto one : slow)
    on.where().at(one).pace = {never_saved, never_saved};
  on.where().users().put_at(on.leader());
  on.pass(on.some_ms(5, 120));
  for (auto one : slow) {
    on.crash(one);
    on.where().at(one).pace = {};
    std::erase(have, one);
  }
  on.mend();
  on.part(have);
  for (auto one : slow)
    on.start(one);
  on.pass(on.some_ms(300, 900));
}

/// An entry of an old term gets to a majority, and then a server leads that has
/// a later entry instead (Raft paper, figure 8).
void figure_8(stage& on) {
  auto old_leader = on.leader();
  on.isolate(old_leader);
  on.where().users().put_at(old_leader);
  auto second = on.await_leader_of(on.rest(), 1500ms);
  if (!second || !on.core(old_leader))
    return;
  auto old = on.core(old_leader)->entries().last_index();
  auto others = on.rest();
  std::erase(others, *second);
  for (auto one : others)
    on.crash(one);
  on.pass(on.some_ms(2, 8));
  on.crash(*second);
  for (std::size_t i = 0; i + 1 < on.majority(); ++i)
    on.start(others[i]);
  on.mend();
  // Of these servers only the old leader can win.
  auto spread = [&] {
    auto* core = on.core(old_leader);
    return core && core->is_leader() && core->commit_index() >= old;
  };
  if (!on.await(spread, 2s))
    return;
  auto newest = on.core(old_leader)->current_term();
  std::vector<std::size_t> away{old_leader};
  for (auto one : others)
    if (auto* core = on.core(one);
        core && core->entries().last_term() == newest)
      away.push_back(one);
  on.part(away);
  on.start(*second);
  for (auto one : others)
    on.start(one);
  on.pass(on.some_ms(400, 1000));
}

/// Leaders fail one after the other, with entries that few servers have.
void churn(stage& on) {
  for (int i = 0; i < 6; ++i) {
    auto leads = on.where().leader();
    if (!leads)
      return;
    on.where().users().put_at(*leads);
    for (std::size_t one = 0; one < on.where().size(); ++one)
      if (one != *leads && on.chance().below(3) != 0)
        on.cut(*leads, one);
    on.pass(on.some_ms(0, 30));
    if (on.chance().below(2) == 0) {
      on.crash(*leads);
      on.start(*leads);
    } else {
      on.isolate(*leads);
    }
    if (on.chance().below(2) == 0)
      on.mend();
    on.await([&] { return on.where().leader().value_or(*leads) != *leads; },
             600ms);
    on.pass(on.some_ms(0, 6));
  }
}

/// A follower lags so far that it gets a snapshot. Chunks of it arrive again
/// when the follower has applied more and compacted its own log.
void old_snapshot(stage& on) {
  on.isolate(on.rest()[0]);
  for (int i = 0; i < 12; ++i) {
    on.write(4);
    on.pass(10ms);
  }
  auto& sky = on.where().net().sky;
  sky.duplicate = 500;
  sky.straggle = 300;
  sky.delay_max = 10ms;
  on.mend();
  for (int i = 0; i < 40; ++i) {
    on.write(6);
    on.pass(10ms);
  }
}

// -- membership --------------------------------------------------------------

/// A minority of the followers loses contact with all other nodes. Whichever of
/// them autopilot removes must become a voter again.
void rack(stage& on) {
  auto& cluster = on.where();
  for (std::size_t i = 0; i < cluster.size() - on.majority(); ++i)
    for (std::size_t other = 0; other < cluster.stations(); ++other)
      if (other != on.rest()[i]) {
        on.cut(on.rest()[i], other);
        on.cut(other, on.rest()[i]);
      }
  on.pass(on.some_ms(5'000, 15'000));
}

} // namespace

const std::vector<fault_sequence>& fault_sequences() {
  static const std::vector<fault_sequence> all{
      {"freeze",
       "a leader is paused and then serves requests",
       {isolate, pause},
       freeze},
      {"late_transfer",
       "a leader is isolated during a leadership transfer",
       {isolate, transfer},
       late_transfer},
      {"hasty_restart",
       "a follower restarts right after a heartbeat",
       {isolate, crash},
       hasty_restart},
      {"late_answers",
       "a leader receives long-delayed responses",
       {cut, clog},
       late_answers},
      {"slow_disks",
       "power fails before some servers have synced",
       {slow_disk, crash},
       slow_disks},
      {"figure_8", "figure 8 of the Raft paper", {isolate, crash}, figure_8},
      {"churn", "leaders change in quick succession", {isolate, crash}, churn},
      {"old_snapshot",
       "an outdated snapshot is delivered again",
       {isolate},
       old_snapshot,
       true},
      {"rack",
       "followers are cut off until autopilot removes one",
       {isolate},
       rack,
       false,
       true},
  };
  return all;
}

std::vector<const fault_sequence*> sequences_of(const profile& from) {
  auto has = [&](fault_kind kind) {
    return std::find(from.kinds.begin(), from.kinds.end(), kind) !=
           from.kinds.end();
  };
  std::vector<const fault_sequence*> fit;
  for (auto& one : fault_sequences())
    if (std::all_of(one.needs.begin(), one.needs.end(), has) &&
        (from.has_sessions || !one.needs_sessions))
      fit.push_back(&one);
  return fit;
}

const fault_sequence* draw_sequence(const profile& from, std::uint64_t seed) {
  prng chance(seed);
  auto fit = sequences_of(from);
  // A quarter of the runs have no sequence, and all their time for other
  // faults.
  if (fit.empty() || chance.below(4) == 0)
    return nullptr;
  return fit[chance.below(fit.size())];
}

// -- the stage ---------------------------------------------------------------

span stage::some_ms(std::uint64_t least, std::uint64_t most) {
  PRAETOR_ASSERT(least <= most);
  return 1us * (least * 1000 + chance_.below((most - least) * 1000 + 1));
}

bool stage::await(const std::function<bool()>& is_true, span limit) {
  auto end = world_.time.now() + limit;
  while (!is_true()) {
    world_.skip_quiet(glance, end);
    if (world_.time.now() >= end || !world_.run_for(glance))
      return false;
  }
  return true;
}

bool stage::clear() {
  for (std::size_t i = 0; i < world_.size(); ++i)
    if (world_.is_lost(i))
      return false; // too few servers are left
  world_.heal();
  auto is_calm = [this] {
    auto leads = world_.leader();
    if (!leads)
      return false;
    for (std::size_t i = 0; i < world_.size(); ++i)
      if (!core(i) || core(i)->leader() != world_.at(*leads).id())
        return false;
    return core(*leads)->lease_end().has_value();
  };
  if (!world_.run_until(is_calm, clearing_max))
    return false;
  leader_ = *world_.leader();
  rest_.clear();
  for (std::size_t i = 0; i < world_.size(); ++i)
    if (i != leader_)
      rest_.push_back(i);
  chance_.shuffle(rest_);
  return true;
}

void stage::part(const std::vector<std::size_t>& some) {
  auto is_in = [&](std::size_t one) {
    return std::find(some.begin(), some.end(), one) != some.end();
  };
  for (std::size_t from = 0; from < world_.size(); ++from)
    for (std::size_t to = 0; to < world_.size(); ++to)
      if (is_in(from) != is_in(to))
        cut(from, to);
}

void stage::use(std::size_t at, span time) {
  auto level = chance_.below(2) == 0 ? http::consistency::leader
                                     : http::consistency::consistent;
  auto end = world_.time.now() + time;
  auto& users = world_.users();
  while (world_.time.now() < end && world_.run_for(some_ms(2, 16))) {
    auto leads = world_.leader();
    if (leads && *leads != at && users.puts_waiting() == 0)
      users.put_at(*leads);
    users.get_at(at, level);
  }
}

void stage::write(std::size_t count) {
  auto leads = world_.leader();
  auto& users = world_.users();
  for (; leads && count > 0 && users.puts_waiting() < puts_max; --count)
    users.put_at(*leads);
}

std::optional<std::size_t>
stage::await_leader_of(const std::vector<std::size_t>& some, span limit) {
  std::optional<std::size_t> found;
  auto elected = [&] {
    for (auto one : some)
      if (auto* its = core(one); its && its->is_leader())
        found = one;
    return found.has_value();
  };
  await(elected, limit);
  return found;
}

} // namespace praetor::actors::sim

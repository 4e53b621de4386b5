#include "actors/sim/faults/faults.hpp"

#include "actors/sim/faults/fault_sequences.hpp"
#include "protocol/base/duration.hpp"

namespace praetor::actors::sim {
namespace {

using namespace std::chrono_literals;
using enum fault_kind;

// Chances out of 1000, as high as those of well-known simulators.
constexpr std::uint64_t drop_max = 300;
constexpr std::uint64_t duplicate_max = 500;
constexpr std::uint64_t reorder_max = 300;
constexpr std::uint64_t straggle_max = 100;

// A leap and the drift together stay within the margin of the lease. A lease is
// a promise about time, which no system keeps when clocks are further off.
constexpr span small_leap_max = 5ms;
constexpr span large_leap_max = 2s;

constexpr span wall_step_max = 24h;
constexpr span apply_stall_max = 5s;

constexpr std::int64_t drift_max = 5'000;

constexpr std::array fault_names = {
    "cut",       "split",      "isolate",      "bridge",       "one_way",
    "flap",      "clog",       "crash",        "crash_leader", "crash_in_save",
    "crash_all", "pause",      "pause_leader", "leap",         "drift",
    "transfer",  "sync_error", "call_error",   "read_error",   "full_disk",
    "slow_disk", "bit_rot",    "stray_write",  "crash_agent",  "pause_agent",
    "wall_step", "slow_apply"};
static_assert(fault_names.size() == static_cast<std::size_t>(slow_apply) + 1);

// The files of Raft: term, vote, log and snapshots.
constexpr const char* data_prefix = "/data/raft/";

} // namespace

std::string_view name_of(fault_kind kind) {
  return fault_names.at(static_cast<std::size_t>(kind));
}

storm::storm(world& where, const profile& from, const fault_sequence* repeated,
             std::uint64_t seed, std::vector<storm_event> events)
    : world_(where), first_chance_(seed), chance_(seed), sequence_(repeated),
      events_(std::move(events)) {
  if (!events_.empty()) {
    draw_week(from);
    return;
  }
  // A run has only some of the kinds, so that those often coincide.
  for (auto kind : from.kinds)
    if (chance_.below(3) != 0)
      odds_.push_back({kind, 1 + chance_.below(8)});
  interval_ = some(30ms, 500ms);
  lasting_ = some(100ms, 3s);
  if (from.has_bad_weather)
    draw_weather();
}

// Applications take seconds to react, so their faults are rarer and longer.
void storm::draw_week(const profile& from) {
  const auto rarity = 2 + chance_.below(3);
  for (const auto& event : events_)
    if (chance_.below(rarity) == 0)
      odds_.push_back({{}, 1 + chance_.below(event.is_rare ? 4 : 16), &event});
  for (auto kind : from.kinds)
    if (chance_.below(2 * rarity) == 0)
      odds_.push_back({kind, 1 + chance_.below(6)});
  interval_ = some(500ms, 3s);
  lasting_ = some(1s, 15s);
  if (chance_.below(4) == 0)
    draw_weather();
  sequence_odds_ *= 6;
}

span storm::some(span least, span most) {
  PRAETOR_ASSERT(least <= most);
  auto width = static_cast<std::uint64_t>((most - least).count()) + 1;
  return least + span{static_cast<std::int64_t>(chance_.below(width))};
}

// Each kind of bad weather is often absent and seldom at its worst.
void storm::draw_weather() {
  auto draw = [&](std::uint64_t most) {
    auto worst = 1 + chance_.below(most);
    auto is_on = chance_.below(2);
    return is_on * chance_.below(worst);
  };
  auto& sky = world_.net().sky;
  sky.drop = draw(drop_max);
  sky.duplicate = draw(duplicate_max);
  sky.reorder = draw(reorder_max);
  sky.straggle = draw(straggle_max);
  sky.delay_max = some(500us, chance_.below(2) == 0 ? 3ms : 30ms);
}

std::size_t storm::leader_or_anyone() {
  auto leads = world_.leader();
  return leads ? *leads : anyone();
}

const storm::weight& storm::draw() {
  std::uint64_t total = 0;
  for (auto& one : odds_)
    total += one.odds;
  auto place = chance_.below(total);
  for (auto& one : odds_) {
    if (place < one.odds)
      return one;
    place -= one.odds;
  }
  return odds_.back();
}

void storm::rage(span time, const trace::line_sink& tell) {
  auto end = world_.time.now() + time;
  auto counted = first_chance_;
  std::uint64_t draws = 0;
  auto announce = [&](std::string_view fault) {
    for (; tell && counted != chance_; ++draws)
      counted.next();
    if (tell)
      tell("strike " + std::string(fault) + " " + std::to_string(draws) + "\n");
  };
  while (world_.time.now() < end) {
    auto wait = std::min(some(span{}, interval_ * 2), end - world_.time.now());
    if (tell)
      tell("wait " + format_duration(wait) + "\n");
    if (!world_.run_for(wait))
      return;
    if (sequence_ && chance_.below(sequence_odds_) == 0) {
      announce(sequence_->name);
      perform_sequence();
    } else if (!odds_.empty()) {
      const auto& [kind, odds, event] = draw();
      announce(event ? event->name : name_of(kind));
      event ? strike(*event) : strike(kind);
    }
  }
}

std::string storm::repeat(const std::string& fault, std::uint64_t draws) {
  auto known = std::ranges::find(fault_names, fault);
  bool is_sequence = sequence_ && fault == sequence_->name;
  auto event = std::ranges::find(events_, fault, &storm_event::name);
  if (known == fault_names.end() && !is_sequence && event == events_.end())
    return "unknown fault for this seed: \"" + fault + "\"";
  chance_ = first_chance_;
  for (std::uint64_t i = 0; i < draws; ++i)
    chance_.next();
  if (is_sequence)
    perform_sequence();
  else if (event != events_.end())
    strike(*event);
  else
    strike(static_cast<fault_kind>(known - fault_names.begin()));
  chance_.next(); // the time until the next fault
  return {};
}

// The sequence runs in good weather; the storm's returns afterwards.
void storm::perform_sequence() {
  ++scene_;
  auto sky = world_.net().sky;
  stage on(world_, chance_);
  if (on.clear()) {
    world_.note_fault(sequence_->name);
    sequence_->perform(on);
    world_.heal();
  }
  world_.net().sky = sky;
}

void storm::later(span delay, timeline::work what) {
  world_.time.after(delay,
                    [this, scene = scene_, what = std::move(what)]() mutable {
                      if (scene == scene_)
                        what();
                    });
}

void storm::strike(const storm_event& event) {
  world_.note_fault(event.name);
  event.happen(chance_);
}

void storm::strike(fault_kind kind) {
  if (!strike_network(kind) && !strike_server(kind) && !strike_agent(kind))
    strike_disk(kind);
}

// -- paths -------------------------------------------------------------------

void storm::mend_later(span delay) {
  later(delay, [this] { world_.net().mend_all(); });
}

void storm::part(const std::vector<bool>& side,
                 std::optional<std::size_t> bridge) {
  for (std::size_t i = 0; i < side.size(); ++i)
    for (std::size_t j = 0; j < side.size(); ++j)
      if (side[i] != side[j] && i != bridge && j != bridge)
        world_.net().cut(i, j);
  mend_later(some(20ms, lasting_));
}

void storm::keep_flapping(std::size_t from, std::size_t to, int times) {
  if (times == 0)
    return;
  auto& net = world_.net();
  net.is_cut(from, to) ? net.mend(from, to) : net.cut(from, to);
  later(some(5ms, 150ms), [=, this] { keep_flapping(from, to, times - 1); });
}

bool storm::strike_network(fault_kind kind) {
  auto n = world_.stations();
  auto one = chance_.below(n);
  auto other = (one + 1 + chance_.below(std::max<std::size_t>(n - 1, 1))) % n;
  std::vector<bool> side(n);
  switch (kind) {
  case cut:
    world_.note_fault("cut");
    world_.net().cut(one, other);
    mend_later(some(20ms, lasting_));
    return true;
  case isolate:
    world_.note_fault("isolate");
    side[chance_.below(3) == 0 ? one : leader_or_anyone()] = true;
    part(side, std::nullopt);
    return true;
  case split:
  case bridge:
    world_.note_fault(kind == split ? "split" : "bridge");
    for (std::size_t i = 0; i < n; ++i)
      side[i] = chance_.below(2) == 0;
    part(side, kind == split ? std::nullopt : std::optional(one));
    return true;
  case one_way: {
    world_.note_fault("one_way");
    auto who = chance_.below(2) == 0 ? one : leader_or_anyone();
    auto deaf = chance_.below(2) == 0;
    for (std::size_t i = 0; i < n; ++i)
      if (i != who)
        deaf ? world_.net().cut(i, who) : world_.net().cut(who, i);
    mend_later(some(20ms, lasting_));
    return true;
  }
  case flap:
    world_.note_fault("flap");
    keep_flapping(one, other, 2 * static_cast<int>(1 + chance_.below(6)));
    return true;
  case clog: {
    world_.note_fault("clog");
    auto end = world_.time.now() + some(20ms, lasting_);
    world_.net().clog(one, other, some(5ms, 400ms), end);
    return true;
  }
  default:
    return false;
  }
}

// -- servers -----------------------------------------------------------------

storage::simulated_disk::crash_options storm::crash_options() {
  storage::simulated_disk::crash_options how;
  how.keep_names = chance_.below(2) == 0;
  switch (chance_.below(3)) {
  case 0:
    how.torn_bytes = chance_.below(4096);
    how.zero_rest = chance_.below(2) == 0;
    break;
  case 1:
    how.scatter = chance_.next();
    break;
  default:
    break;
  }
  return how;
}

void storm::strike_down(std::size_t which, bool in_save) {
  auto& one = world_.at(which);
  if (!one.is_up())
    return;
  auto how = crash_options();
  if (in_save)
    world_.crash_in_save(which, chance_.below(8), how);
  else
    world_.crash(which, how);
  world_.start_later(which, some(span{}, lasting_));
}

// A leader whose clock leaps forward ends its lease too early, which is safe. A
// follower's clock may leap only a little: its promise not to vote, on which
// the leader's lease relies, would end too early.
void storm::make_leap() {
  auto which = leader_or_anyone();
  auto& one = world_.at(which);
  auto leads = one.core() && one.core()->is_leader();
  auto far = leads && chance_.below(2) == 0;
  world_.note_fault(far ? "far_leap" : "leap");
  one.clock.leap(some(span{}, far ? large_leap_max : small_leap_max));
}

template <class Node>
void storm::pause_for_a_while(Node& who) {
  if (!who.is_up() || who.is_paused())
    return;
  who.pause();
  later(some(5ms, lasting_), [&who] {
    if (who.is_paused())
      who.resume();
  });
}

bool storm::strike_server(fault_kind kind) {
  auto one = anyone();
  switch (kind) {
  case crash:
    world_.note_fault("crash");
    strike_down(one, false);
    return true;
  case crash_leader: {
    world_.note_fault("crash_leader");
    bool in_save = chance_.below(2) == 0;
    strike_down(leader_or_anyone(), in_save);
    return true;
  }
  case crash_in_save:
    world_.note_fault("crash_in_save");
    strike_down(one, true);
    return true;
  case crash_all:
    world_.note_fault("crash_all");
    for (std::size_t i = 0; i < world_.size(); ++i)
      strike_down(i, chance_.below(2) == 0);
    return true;
  case pause:
  case pause_leader: {
    world_.note_fault(kind == pause ? "pause" : "pause_leader");
    auto& who = world_.at(kind == pause ? one : leader_or_anyone());
    pause_for_a_while(who);
    return true;
  }
  case leap:
    make_leap();
    return true;
  case drift:
    world_.note_fault("drift");
    world_.at(one).clock.set_drift(
        static_cast<std::int64_t>(chance_.below(2 * drift_max + 1)) -
        drift_max);
    return true;
  case wall_step:
    world_.note_fault("wall_step");
    world_.at(one).wall_step = some(-wall_step_max, wall_step_max);
    return true;
  case slow_apply:
    world_.note_fault("slow_apply");
    world_.at(chance_.below(2) == 0 ? one : leader_or_anyone())
        .stall_applier(some(20ms, apply_stall_max));
    return true;
  case transfer:
    world_.note_fault("transfer");
    world_.at(leader_or_anyone())
        .transfer_leadership(chance_.below(2) == 0 ? node_id{}
                                                   : world_.at(one).id());
    return true;
  default:
    return false;
  }
}

bool storm::strike_agent(fault_kind kind) {
  if (kind != crash_agent && kind != pause_agent)
    return false;
  auto agents = world_.stations() - world_.size();
  if (agents == 0)
    return true;
  auto which = world_.size() + chance_.below(agents);
  auto& who = world_.agent_at(which);
  world_.note_fault(kind == crash_agent ? "crash_agent" : "pause_agent");
  if (kind == pause_agent) {
    pause_for_a_while(who);
  } else if (who.is_up() && !who.is_paused()) {
    world_.crash_agent(which, crash_options());
    world_.time.after(some(span{}, lasting_),
                      [this, which] { world_.start_agent(which); });
  }
  return true;
}

// -- disks -------------------------------------------------------------------

// Only a minority of the disks is damaged. Entries that a majority forgets are
// lost.
void storm::damage(std::size_t which, fault_kind kind) {
  auto& disk = world_.at(which).disk;
  if (!world_.may_damage(which))
    return;
  world_.note_fault(kind == bit_rot ? "bit_rot" : "stray_write");
  if (kind == bit_rot) {
    (void)disk.decay(chance_.next(), data_prefix);
    return;
  }
  std::optional<storage::simulated_disk::place> to;
  auto paths = disk.paths();
  if (!paths.empty() && chance_.below(3) != 0) {
    auto& path = paths[chance_.below(paths.size())];
    auto size = disk.contents(path).size();
    to = {path, chance_.below(size + 1)};
  }
  disk.misdirect_write(chance_.below(8), to);
}

void storm::strike_disk(fault_kind kind) {
  auto which = chance_.below(3) == 0 ? leader_or_anyone() : anyone();
  auto& one = world_.at(which);
  switch (kind) {
  case bit_rot:
  case stray_write:
    damage(which, kind);
    break;
  case sync_error: // lasts until the next start
    world_.note_fault("sync_error");
    one.disk.fail_syncs(true);
    break;
  case call_error:
    world_.note_fault("call_error");
    one.disk.fail_call(chance_.below(20));
    break;
  case read_error: {
    world_.note_fault("read_error");
    bool is_lasting = chance_.below(2) == 0;
    one.disk.fail_read({}, chance_.below(4), is_lasting);
    break;
  }
  case full_disk:
    world_.note_fault("full_disk");
    one.disk.set_room(chance_.below(2000));
    later(some(20ms, lasting_), [&one] { one.disk.set_room(std::nullopt); });
    break;
  case slow_disk:
    world_.note_fault("slow_disk");
    one.pace = {some(span{}, 20ms), some(20ms, 300ms)};
    later(some(20ms, lasting_), [&one] { one.pace = {}; });
    break;
  default:
    break;
  }
}

} // namespace praetor::actors::sim

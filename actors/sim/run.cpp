#include "actors/sim/run.hpp"

#include "actors/sim/applications/week.hpp"
#include "actors/sim/check/agent_reads.hpp"
#include "actors/sim/check/catalog_check.hpp"
#include "actors/sim/check/history_facts.hpp"
#include "actors/sim/check/session_holders.hpp"
#include "actors/sim/faults/fault_sequences.hpp"
#include "protocol/base/duration.hpp"
#include "protocol/raft/ttl_clock.hpp"

namespace praetor::actors::sim {
namespace {

using namespace std::chrono_literals;

// The time from the end of all faults until every server serves: for restarts,
// an election, and new connections.
constexpr span recovery_max = 10s;
// The same when autopilot has removed servers, which gossip must find and the
// leader add again.
constexpr span recovery_with_members_max = 40s;

// Longer than any client waits for an answer.
constexpr span patience_of_users = 6s;

// Short pauses make clients collide; long ones leave the servers idle.
span draw_pause(prng chance) {
  constexpr span pauses[] = {120ms, 400ms, 1200ms};
  return pauses[chance.below(std::size(pauses))];
}

bool all_up(world& one) {
  for (std::size_t i = 0; i < one.size(); ++i)
    if (!one.at(i).core() && !one.is_lost(i))
      return false;
  return one.leader().has_value();
}

// Autopilot may have removed servers that a partition had cut off.
void check_voters(world& cluster) {
  cluster.heal();
  auto all_vote = [&] {
    auto leader = cluster.leader();
    return leader &&
           cluster.at(*leader).core()->committed_members().voters.size() ==
               cluster.size();
  };
  if (!cluster.run_until(all_vote, recovery_with_members_max))
    cluster.checks().violate("not every live server is a voter " +
                             format_duration(recovery_with_members_max) +
                             " after all faults were healed");
}

world_options options_for(const run_options& chosen, const profile& faults,
                          const fault_sequence* repeated, std::uint64_t seed) {
  auto options = chosen.world;
  options.eager_snapshots = repeated && repeated->eager_snapshots;
  options.work.pause_max = draw_pause(prng(seed + 1));
  options.has_members = faults.has_members;
  // Exact TTLs allow for less drift between two clocks than leases do.
  if (faults.has_sessions)
    options.drift_ppm_max = 1'000'000 / raft::ttl_clock::drift_divisor / 2;
  if (faults.has_applications)
    week::configure(options);
  return options;
}

// Repeats a request until it succeeds.
struct prober {
  world& where;
  std::size_t server;
  asked what;
  instant until;
  bool done = false;
  told answer;

  void go() {
    where.users().ask(server, what, 2s, [this](const told& given) {
      if (given.is == told::done && given.outcome.failure.code == errc::ok) {
        done = true;
        answer = given;
      } else if (where.time.now() < until) {
        where.time.after(20ms, [this] { go(); });
      }
    });
  }
};

// Sends each request to the server with its number; false if one gets no answer
// in time.
bool ask_all(world& one, const std::vector<asked>& questions,
             std::vector<told>& answers, instant until) {
  std::vector<std::unique_ptr<prober>> all;
  for (std::size_t i = 0; i < questions.size(); ++i) {
    if (one.is_lost(i))
      continue;
    all.push_back(std::make_unique<prober>(
        prober{one, i, questions[i], until, false, {}}));
    all.back()->go();
  }
  auto done = [&] {
    return std::all_of(all.begin(), all.end(), [&](auto& x) {
      return x->done || one.is_lost(x->server);
    });
  };
  auto in_time = one.run_until(done, until - one.time.now());
  auto waits = [](auto& x) { return !x->done; };
  if (std::any_of(all.begin(), all.end(), waits) && one.is_sound())
    // The probers must outlive the callbacks of their requests.
    one.run_for(patience_of_users);
  for (auto& x : all)
    if (x->done)
      answers.push_back(x->answer);
  return in_time;
}

bool serves_everywhere(world& one, instant until) {
  std::vector<asked> writes, reads;
  for (std::size_t i = 0; i < one.size(); ++i) {
    asked write;
    write.is = asked::write;
    model::kv_operation put;
    put.key = "probe/" + std::to_string(i);
    put.value = "here";
    write.command = put;
    writes.push_back(write);
    asked read;
    read.query.name = put.key;
    read.level = http::consistency::consistent;
    reads.push_back(read);
  }
  std::vector<told> wrote, found;
  if (!ask_all(one, writes, wrote, until) || !ask_all(one, reads, found, until))
    return false;
  for (auto& answer : found)
    if (std::get<model::kv_list>(answer.answer.records).empty())
      one.checks().violate(
          "a consistent read missed a previously acknowledged write");
  return true;
}

bool all_agree(world& one) {
  for (std::size_t i = 0; i < one.size(); ++i) {
    auto state = one.at(i).newest();
    if (one.is_lost(i))
      continue;
    if (!state || state->applied != one.checks().reached())
      return false;
  }
  return true;
}

std::string who_lags(world& one) {
  std::string text;
  for (std::size_t i = 0; i < one.size(); ++i) {
    auto state = one.at(i).newest();
    text += " " + (state ? std::to_string(state->applied) : "down");
  }
  return text;
}

// Writes without an answer may take effect at any time, and a few dozen of them
// make the search for an order take seconds. Most never took effect.
std::vector<operation> without_lost_writes(std::vector<operation> all,
                                           const auditor& checks) {
  auto is_lost = [&](const part& one) {
    return (one.what == verb::put || one.what == verb::cas) &&
           !checks.was_written(one.key, one.value);
  };
  for (auto& one : all)
    if (one.how == outcome::unknown && std::ranges::any_of(one.parts, is_lost))
      one.how = outcome::nothing;
  return all;
}

} // namespace

void check_recovery(world& one) {
  one.heal();
  one.users().stop_writing();
  auto most =
      one.chosen().has_members ? recovery_with_members_max : recovery_max;
  auto until = one.time.now() + most;
  auto fail = [&](const std::string& why) {
    one.checks().violate(why + " " +
                         std::to_string(most.count() / 1'000'000'000) +
                         " s after all faults were healed");
  };
  if (!one.run_until([&] { return all_up(one); }, most))
    return fail("a server is still down, or there is no leader,");
  if (!serves_everywhere(one, until))
    return fail("a server still fails writes or consistent reads");
  if (!one.run_until([&] { return all_agree(one); }, until - one.time.now()))
    return fail("not every server has applied all " +
                std::to_string(one.checks().reached()) +
                " entries:" + who_lags(one));
  auto expected = digest(one.checks().reference());
  for (std::size_t i = 0; i < one.size(); ++i)
    if (!one.is_lost(i) && digest(*one.at(i).newest()) != expected)
      one.checks().violate("the final state of server " + std::to_string(i) +
                           " does not match the log");
  // Waiting clients get their answers, and watchers hear of the last change.
  one.run_for(patience_of_users);
  one.users().stop();
  one.run_for(patience_of_users);
}

void check_history(world& one, run_result& result) {
  if (!one.is_sound())
    return;
  one.users().check_watches();
  auto& all = one.users().past().operations();
  result.operations = all.size();
  auto judge = [&](const verdict& given) {
    result.states += given.states;
    result.is_undecided |= given.is == verdict::undecided;
    if (given.is == verdict::violated)
      one.checks().violate(given.why);
  };
  // An order without the lost writes is one of the whole history too. Only the
  // whole can show that there is none.
  auto narrow = check_linearizable(without_lost_writes(all, one.checks()));
  judge(narrow.is == verdict::ok ? narrow : check_linearizable(all));
  history_facts facts(all);
  judge(facts.index_order());
  judge(facts.contradiction(true));
}

namespace {

// Injects the faults, and these events among them.
using storm_starter = std::function<void(std::vector<storm_event>)>;

void run_clients(world& one, const profile& from, std::uint64_t seed,
                 const storm_starter& rage, run_result& result) {
  std::optional<workload> programs;
  std::optional<session_holders> holders;
  if (from.has_sessions)
    holders.emplace(one, seed + 2);
  else if (from.has_members)
    programs.emplace(one, seed + 2);
  agent_reads readers(one);
  if (one.begin()) {
    one.users().start();
    if (programs)
      programs->start();
    if (holders)
      holders->start();
    if (from.has_members)
      readers.start();
    rage({});
    if (programs)
      programs->stop();
    if (holders)
      holders->stop();
    if (from.has_members && one.is_sound())
      check_voters(one);
    readers.stop();
    if (one.is_sound())
      check_recovery(one);
    if (programs && one.is_sound())
      check_members(one, *programs, prng(seed + 3));
    check_history(one, result);
  }
  if (programs)
    result.deeds = programs->deeds();
  if (holders)
    result.renewals = holders->renewals();
}

void run_applications(world& cluster, std::uint64_t seed,
                      const storm_starter& rage, run_result& result) {
  week applications(cluster, seed + 2);
  if (!cluster.begin())
    return;
  applications.start();
  if (cluster.is_sound())
    rage(applications.events());
  applications.check_convergence();
  result.callers = applications.report();
  if (cluster.is_sound())
    check_recovery(cluster);
}

} // namespace

run_result run(const run_options& chosen) {
  auto seed = chosen.world.seed ^ 0x5DEECE66Dull;
  auto& from = chosen.faults ? *chosen.faults : profiles()[0];
  run_result result;
  auto* repeated =
      chosen.world.nodes > 2 ? draw_sequence(from, ~seed) : nullptr;
  world one(options_for(chosen, from, repeated, seed));
  auto began = one.time.now();
  std::optional<recording> film;
  if (chosen.records) {
    film.emplace(one, server_names(one.size(), false));
    if (chosen.on_record)
      chosen.on_record(*film);
  }
  std::optional<storm> faults;
  auto rage = [&](std::vector<storm_event> events) {
    faults.emplace(one, from, repeated, seed, std::move(events));
    if (chosen.rage)
      chosen.rage(one, *faults);
    else
      faults->rage(chosen.storm_time);
    faults->end();
  };
  if (from.has_applications)
    run_applications(one, seed, rage, result);
  else
    run_clients(one, from, seed, rage, result);
  if (repeated)
    result.fault_sequence = repeated->name;
  result.violation = one.checks().violation();
  if (film)
    result.recorded =
        film->take("praetor sim --seed " + std::to_string(chosen.world.seed),
                   result.violation);
  result.hash = one.kept.hash();
  result.time = one.time.now() - began;
  result.counts = one.kept.counts;
  result.users = one.users().counts();
  result.entries = one.checks().reached();
  return result;
}

} // namespace praetor::actors::sim

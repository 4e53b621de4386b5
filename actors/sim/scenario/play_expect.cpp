// The expectations of a scenario and the requests of its clients.

#include "actors/sim/scenario/play.hpp"

#include <set>

namespace praetor::actors::sim {
namespace {

using namespace std::chrono_literals;

// The time for one try of an expectation that may be tried again.
constexpr span try_max = 1s;

bool is_done(const told& answer) {
  return answer.is == told::done && answer.outcome.accepted &&
         answer.outcome.failure.code == errc::ok;
}

std::string in_words(const told& answer) {
  switch (answer.is) {
  case told::done:
    return answer.outcome.accepted ? "the request succeeded"
                                   : "the request returned false";
  case told::refused:
    return "the request was rejected: " + answer.why.text;
  case told::in_doubt:
    break;
  }
  return "the request got no response";
}

} // namespace

// Without a node's name the leader gets the request, or, if there is none, the
// first node that can answer.
told player::ask(const client_step& what, span at_most) {
  auto whom = what.on ? find(*what.on) : leader();
  for (number i = 0; i < bed_.servers() && !whom; ++i)
    if (auto seen = bed_.look_at(i); seen.is_up && !seen.is_paused)
      whom = i;
  if (whom >= bed_.servers())
    return {told::refused,
            bad_input("scenario steps can send requests only to servers")};
  return bed_.ask(whom.value_or(0), what, at_most);
}

std::string player::check_client(const expect_client_step& what) {
  auto answer = ask(what.what, try_max);
  if (what.fails)
    return is_done(answer) ? "the request succeeded" : "";
  if (!is_done(answer))
    return in_words(answer);
  if (!what.value && !what.is_nothing)
    return {};
  auto& found = std::get<model::kv_list>(answer.answer.records);
  if (what.is_nothing)
    return found.empty() ? "" : "the value is \"" + found[0]->value + "\"";
  if (found.empty())
    return "the key does not exist";
  return found[0]->value == *what.value
             ? ""
             : "the value is \"" + found[0]->value + "\"";
}

std::string player::check_states() {
  std::map<number, modify_index> applied;
  auto reached = bed_.reached();
  for (number i = 0; i < bed_.servers(); ++i)
    if (auto seen = bed_.look_at(i); seen.is_up)
      reached = std::max(reached, applied[i] = seen.applied);
  std::set<std::uint64_t> digests;
  for (auto [i, index] : applied) {
    if (index != reached)
      return "server " + std::string(1, static_cast<char>('a' + i)) +
             " has applied " + std::to_string(index) + " of " +
             std::to_string(reached) + " entries";
    digests.insert(bed_.digest_of(i));
  }
  return digests.size() > 1 ? "the servers' states differ" : "";
}

std::string player::check(const expectation& what) {
  if (auto* one = std::get_if<expect_client_step>(&what))
    return check_client(*one);
  if (std::get_if<expect_state_equal_step>(&what))
    return check_states();
  auto leads = leader();
  if (auto* one = std::get_if<expect_leader_step>(&what))
    return leads.has_value() == one->exists ? ""
           : leads                          ? "there is a leader"
                                            : "there is no leader";
  if (auto* one = std::get_if<expect_leader_is_step>(&what)) {
    auto named = find(one->node);
    if (!leads)
      return "there is no leader";
    return (leads == named) == one->is
               ? ""
               : "the leader is " +
                     std::string(1, static_cast<char>('a' + *leads));
  }
  if (std::get_if<expect_same_leader_step>(&what))
    return leads && leads == last_leader_ ? "" : "the leader has changed";
  if (auto* one = std::get_if<expect_terms_step>(&what)) {
    std::uint64_t newest = 0;
    for (number i = 0; i < bed_.servers(); ++i)
      newest = std::max(newest, bed_.look_at(i).in_term);
    auto begun = newest - std::min(newest, first_term_.value_or(newest));
    return begun <= one->most
               ? ""
               : std::to_string(begun) + " new terms have started";
  }
  auto& one = std::get<expect_up_step>(what);
  auto named = find(one.node);
  auto is_up = named && bed_.look_at(*named).is_up;
  return is_up == one.is ? "" : is_up ? "the node is up" : "the node is down";
}

std::string player::expect(const expect_step& what) {
  auto until = bed_.time().now() + what.within.value_or(span{});
  auto why = check(what.what);
  while (!why.empty() && bed_.time().now() < until &&
         bed_.run_for(expectation_look))
    why = check(what.what);
  auto is_of_leader = std::get_if<expect_leader_step>(&what.what) ||
                      std::get_if<expect_leader_is_step>(&what.what);
  if (is_of_leader)
    remember_leader();
  return why;
}

} // namespace praetor::actors::sim

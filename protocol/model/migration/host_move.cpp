#include "protocol/model/migration/host_move.hpp"

namespace praetor::model {
namespace {

status switch_agent(host_steps& steps, host_agent agent) {
  if (auto ok = steps.select(agent); !ok)
    return ok;
  if (auto ok = steps.stop(other_agent(agent)); !ok)
    return ok;
  if (auto ok = steps.start(agent); !ok)
    return ok;
  return steps.await_health(agent);
}

} // namespace

bool is_worse_status(const std::string& left, const std::string& right) {
  auto rank = [](const std::string& text) {
    return text == "passing" ? 0 : text == "warning" ? 1 : 2;
  };
  return rank(left) > rank(right);
}

std::vector<std::string> health_regressions(const host_health& before,
                                            const host_health& now) {
  std::vector<std::string> regressions;
  for (const auto& [id, earlier] : before) {
    auto subject = id.empty() ? "a node check" : "service " + id;
    auto current = now.find(id);
    if (current == now.end())
      regressions.push_back(subject + " is missing");
    else if (is_worse_status(current->second, earlier))
      regressions.push_back(subject + " is " + current->second);
  }
  return regressions;
}

move_outcome run_host_move(host_steps& steps, host_position from,
                           host_agent target) {
  if (from.selected != target)
    if (auto ok = steps.prepare(); !ok)
      return {move_result::refused, ok.failure().text};
  auto switched = switch_agent(steps, target);
  if (switched) {
    if (auto ok = steps.commit(target); !ok)
      return {move_result::unhealthy, ok.failure().text};
    return {move_result::moved};
  }
  const auto& cause = switched.failure().text;
  // A later outage does not undo a move that was completed.
  if (from.selected == target && !from.is_pending)
    return {move_result::unhealthy, cause};
  auto source = other_agent(target);
  auto returned = steps.may_return_to(source);
  if (returned)
    returned = switch_agent(steps, source);
  if (returned)
    returned = steps.commit(source);
  if (returned)
    return {move_result::returned, cause};
  return {move_result::unhealthy, cause + "; failed to return to " +
                                      agent_title(source) + ": " +
                                      returned.failure().text};
}

} // namespace praetor::model

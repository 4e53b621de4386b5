#include "protocol/health/alias.hpp"

#include "protocol/model/later_json.hpp"

#include <algorithm>

namespace praetor::health {

using namespace model::check_status;

change alias_status(const std::string& service, const alias_target& target) {
  auto& ids = target.services;
  if (!service.empty() &&
      std::find(ids.begin(), ids.end(), service) == ids.end())
    return {critical, "Service " + service + " could not be found on node " +
                          target.node};
  change worst{passing, "No checks found."};
  for (auto* one : target.checks) {
    bool is_of_service = !service.empty() && one->service_id == service;
    bool is_of_node = one->service_id.empty() && one->type != "alias";
    if (!is_of_service && !is_of_node)
      continue;
    if (one->status == passing) {
      if (worst.status == passing)
        worst.output = "All checks passing.";
      continue;
    }
    auto* status = one->status == warning ? warning : critical;
    if (worst.status == passing || status == critical)
      worst = {status,
               "Aliased check \"" + one->name + "\" failing: " + one->output,
               model::is_unconfirmed(*one)};
    if (worst.status == critical && !worst.is_unconfirmed)
      break;
  }
  return worst;
}

change alias_without_node(const std::string& node) {
  return {critical, "Node " + node + " could not be found"};
}

} // namespace praetor::health

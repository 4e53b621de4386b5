#include "protocol/model/discovery/floor.hpp"

namespace praetor::model {

service_entry with_effective_checks(service_entry entry) {
  for (auto& stored : entry.checks) {
    if (!entry.is_held || stored->status == check_status::passing)
      continue;
    auto shown = std::make_shared<check>(*stored);
    shown->status = check_status::passing;
    shown->output = "Check is " + stored->status +
                    "; MinHealthyPercent keeps the instance in service";
    if (!stored->output.empty())
      shown->output += "\n" + stored->output;
    stored = std::move(shown);
  }
  return entry;
}

} // namespace praetor::model

#include "protocol/model/health_summary.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/model/local_state.hpp"

#include <array>

namespace praetor::model {

health_level health_level_of(const check& record) {
  if (record.id == node_maintenance_id ||
      record.id.starts_with(service_maintenance_prefix))
    return health_level::maintenance;
  if (record.status == check_status::passing)
    return health_level::passing;
  return record.status == check_status::warning ? health_level::warning
                                                : health_level::critical;
}

std::string_view name_of(health_level level) {
  constexpr std::array names = {check_status::passing, check_status::warning,
                                check_status::critical,
                                check_status::maintenance};
  return names.at(static_cast<std::size_t>(level));
}

void health_summary::demote(health_level level) {
  PRAETOR_ASSERT(passing > 0);
  const std::array counts = {&passing, &warning, &critical, &maintenance};
  --passing;
  ++*counts.at(static_cast<std::size_t>(level));
}

} // namespace praetor::model

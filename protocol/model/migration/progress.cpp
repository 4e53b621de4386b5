#include "protocol/model/migration/progress.hpp"

namespace praetor::model {

void migration_progress::add_seen_host(const std::string& name) {
  constexpr std::size_t name_bytes_max = 255;
  if (seen_hosts.size() < seen_hosts_max && name.size() <= name_bytes_max)
    seen_hosts.insert(name);
}

std::vector<std::string> migration_progress::missing_hosts() const {
  auto missing = seen_hosts;
  for (const auto* side :
       {&consul_hosts, &consul_servers, &praetor_hosts, &praetor_servers})
    for (const auto& name : *side)
      missing.erase(name);
  return {missing.begin(), missing.end()};
}

} // namespace praetor::model

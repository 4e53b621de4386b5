#include "http/xds/budget.hpp"

#include "protocol/model/expansion_limits.hpp"

namespace praetor::http::xds {

bool proxy_budget::spend(std::size_t bytes) {
  model::expansion_budget budget(model::limit_on::proxy_bytes);
  total_ += bytes;
  if (!budget.spend(total_) && fault_.empty())
    fault_ = budget.check("the proxy's configuration").failure().text;
  return !budget.is_exceeded();
}

bool proxy_budget::spend(const std::string& service, std::size_t bytes) {
  model::expansion_budget budget(model::limit_on::proxy_service_bytes);
  auto& service_bytes = by_service_[service];
  service_bytes += bytes;
  if (budget.spend(service_bytes))
    return spend(bytes);
  if (fault_.empty())
    fault_ = budget.check("the configuration for " + service).failure().text;
  return false;
}

} // namespace praetor::http::xds

#include "actors/config/values.hpp"

#include "protocol/base/duration.hpp"

namespace praetor::actors {

void check_single_values(config_draft& draft) {
  auto& config = draft.config;
  auto& errors = draft.bad_values;
  const auto& mode = config.limits.request_limits.mode;
  if (mode != "disabled" && mode != "permissive" && mode != "enforcing")
    errors.push_back("limits.request_limits.mode: \"" + mode +
                     R"(" is not "disabled", "permissive" or "enforcing")");
  if (!config.server && mode != "disabled")
    config.warnings.emplace_back("limits.request_limits has no effect on a "
                                 "client agent: set limits.rpc_rate instead");
  if (const auto& strategy = config.dns.recursor_strategy;
      !strategy.empty() && strategy != "sequential" && strategy != "random")
    errors.push_back("dns_config.recursor_strategy: \"" + strategy +
                     R"(" is not "sequential" or "random")");
  if (const auto timeout = config.advertise_reconnect_timeout;
      timeout < span{} || (config.server && timeout > span{}))
    errors.emplace_back("advertise_reconnect_timeout: must be positive, and "
                        "applies only to client agents");
  // As in Consul. A running server records the time only once an hour.
  constexpr span rejoin_age_min = 6h;
  if (auto& age = config.server_rejoin_age_max;
      age != span{} && age < rejoin_age_min) {
    config.warnings.push_back("server_rejoin_age_max: " + format_duration(age) +
                              " is raised to the minimum of " +
                              format_duration(rejoin_age_min));
    age = rejoin_age_min;
  }
}

} // namespace praetor::actors

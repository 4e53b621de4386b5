#include "actors/config/fallbacks.hpp"

#include "http/json/read.hpp"
#include "http/pki/mesh_certificates.hpp"
#include "protocol/base/duration.hpp"

namespace praetor::actors {
namespace {

// Earlier releases ignored this key.
void drop_invalid_root_ttl(agent_config& config) {
  auto settings = http::parse_json(config.connect.ca_config_json);
  if (!settings || !settings->is_object())
    return;
  for (const auto& [key, value] : settings->get_object())
    if (http::authority_config_key(key) == "RootCertTTL" && value.is_string() &&
        !parse_duration(value.get_string())) {
      config.warnings.emplace_back("connect.ca_config.root_cert_ttl has no "
                                   "effect: it is not a duration");
      settings->get_object().erase(std::string(key));
      config.connect.ca_config_json = http::canonical_json(*settings);
      return;
    }
}

} // namespace

void downgrade_block_errors(reading_log& log, agent_config& config) {
  // Earlier releases ignored these blocks. A misspelled rule for intro tokens
  // would admit too many agents, so it remains an error.
  auto is_tolerated = [](std::string_view key) {
    return key.starts_with("locality.") || key.starts_with("peering.") ||
           key.starts_with("limits.request_limits.") ||
           (key.starts_with("auto_config.") &&
            !key.starts_with("auto_config.authorization."));
  };
  std::erase_if(log.unknown_keys, [&](const std::string& key) {
    if (!is_tolerated(key))
      return false;
    config.warnings.push_back(key + " has no effect: there is no such key");
    return true;
  });
  std::erase_if(log.wrong_types, [&](const wrong_type& mismatch) {
    // The default of a switch may be less secure than what was meant.
    if (mismatch.path.find(".enabled") != std::string::npos ||
        !is_tolerated(mismatch.path))
      return false;
    config.warnings.push_back(mismatch.message() +
                              "; the setting has no effect");
    return true;
  });
}

void replace_unusable_values(agent_config& config) {
  drop_invalid_root_ttl(config);
  auto& warnings = config.warnings;
  if (auto& mode = config.limits.request_limits.mode;
      mode != "disabled" && mode != "permissive" && mode != "enforcing") {
    warnings.push_back("limits.request_limits.mode has no effect: \"" + mode +
                       R"(" is not "disabled", "permissive" or "enforcing")");
    mode = "disabled";
  }
  if (!config.server && config.limits.request_limits.mode != "disabled")
    warnings.emplace_back("limits.request_limits has no effect on a client "
                          "agent: set limits.rpc_rate instead");
  if (auto& strategy = config.dns.recursor_strategy;
      !strategy.empty() && strategy != "sequential" && strategy != "random") {
    warnings.push_back("dns_config.recursor_strategy has no effect: \"" +
                       strategy + R"(" is not "sequential" or "random")");
    strategy = "sequential";
  }
  if (auto& timeout = config.advertise_reconnect_timeout;
      timeout < span{} || (config.server && timeout > span{})) {
    warnings.emplace_back("advertise_reconnect_timeout has no effect: it must "
                          "be positive, and applies only to client agents");
    timeout = {};
  }
  // As in Consul. A running server records the time only once an hour.
  constexpr span rejoin_age_min = 6h;
  if (auto& age = config.server_rejoin_age_max;
      age != span{} && age < rejoin_age_min) {
    warnings.push_back("server_rejoin_age_max: " + format_duration(age) +
                       " is raised to the minimum of " +
                       format_duration(rejoin_age_min));
    age = rejoin_age_min;
  }
}

} // namespace praetor::actors

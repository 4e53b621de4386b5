#include "http/cli/migrate/assessment.hpp"
#include "http/cloud/discover.hpp"
#include "http/json/members.hpp"

namespace praetor::http::cli {
namespace {

struct setting_rule {
  const char* path; // in DebugConfig
  const char* key;  // in configuration files
  finding_kind kind;
  const char* detail;
};

constexpr const char* has_no_effect =
    "praetor accepts it, but it has no effect.";
constexpr const char* no_segments = "Network segments are not supported.";

constexpr setting_rule setting_rules[] = {
    {"SegmentName", "segment", finding_kind::blocker, no_segments},
    {"Segments", "segments", finding_kind::blocker, no_segments},
    {"AutoConfig/Authorizer/Enabled", "auto_config.authorization",
     finding_kind::warning,
     "A client agent needs a valid intro token when it moves, and praetor's "
     "servers in auto_config.server_addresses."},
    {"AutopilotRedundancyZoneTag", "autopilot.redundancy_zone_tag",
     finding_kind::warning, has_no_effect},
    {"AutopilotUpgradeVersionTag", "autopilot.upgrade_version_tag",
     finding_kind::warning, has_no_effect},
    {"Cloud/ResourceID", "cloud", finding_kind::warning, has_no_effect},
    {"EnableCentralServiceConfig", "enable_central_service_config",
     finding_kind::warning,
     "It is off by default in praetor. Set it explicitly if config entries use "
     "Expose.Checks."},
    {"Experiments", "experiments", finding_kind::warning, has_no_effect},
    {"RetryJoinMaxAttemptsLAN", "retry_max", finding_kind::warning,
     "Once Consul's servers have stopped, a moved agent exits unless "
     "retry_join also names a praetor server."},
    {"StartJoinAddrsLAN", "start_join", finding_kind::warning,
     "Once Consul's servers have stopped, a moved agent cannot start unless "
     "the list also names a praetor server."},
    {"Telemetry/CirconusAPIApp", "telemetry.circonus_api_app",
     finding_kind::warning, has_no_effect},
    {"Telemetry/CirconusSubmissionURL", "telemetry.circonus_submission_url",
     finding_kind::warning, has_no_effect},
    {"UIConfig/DashboardURLTemplates", "ui_config.dashboard_url_templates",
     finding_kind::warning, has_no_effect},
    {"UIConfig/MetricsProvider", "ui_config.metrics_provider",
     finding_kind::warning, has_no_effect},
};

bool is_in_use(const boost::json::value& setting) {
  if (const auto* object = setting.if_object())
    return !object->empty();
  if (const auto* array = setting.if_array())
    return !array->empty();
  return !setting.is_null() && setting != false && setting != 0 &&
         setting != "";
}

} // namespace

std::vector<migration_finding>
assess_settings(const boost::json::value& settings) {
  std::vector<migration_finding> findings;
  for (const auto& rule : setting_rules)
    if (is_in_use(client::value_at_path(settings, rule.path)))
      findings.push_back(
          {rule.kind, std::string("setting ") + rule.key, rule.detail});
  for (const auto& entry : strings_of(member_of(settings, "RetryJoinLAN"))) {
    if (!cloud::is_auto_join(entry))
      continue;
    if (auto ok = cloud::check_auto_join(entry); !ok)
      findings.push_back(
          {finding_kind::blocker, "setting retry_join", ok.failure().text});
  }
  return findings;
}

} // namespace praetor::http::cli

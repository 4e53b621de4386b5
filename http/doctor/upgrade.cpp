#include "http/doctor/upgrade.hpp"

#include "http/client/json.hpp"
#include "http/doctor/features.hpp"
#include "http/json/members.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/health/diagnosis.hpp"

#include <algorithm>
#include <array>
#include <boost/json/serialize.hpp>

namespace praetor::http::doctor {
namespace {

bool has_member_of_release(const boost::json::value& members,
                           std::string_view release) {
  return std::ranges::any_of(items_of(members), [&](const auto& member) {
    return number_of(member, "Status") != left_status &&
           text_of(member_of(member, "Tags"), "praetor") == release;
  });
}

bool has_dormant_setting(const boost::json::value& entry) {
  return !items_of(member_of(entry, "EnvoyExtensions")).empty() ||
         member_of(entry, "RateLimits").is_object() ||
         text_of(entry, "Mode") == "transparent" ||
         text_of(entry, "MutualTLSMode") == "permissive";
}

bool has_secret_command(const boost::json::value& entry) {
  constexpr std::array commands = {"%ENVIRONMENT(", "%FILE_CONTENT(",
                                   "%SECRET(",      "%CEL(",
                                   "%TYPED_CEL(",   "%COALESCE("};
  const auto text = boost::json::serialize(entry);
  return std::ranges::any_of(commands, [&](const char* command) {
    return text.find(command) != std::string::npos;
  });
}

/// The first few entries that match, as a list for a message.
std::string matching_entries(const api_reader& api,
                             std::initializer_list<std::string> kinds,
                             bool (*matches)(const boost::json::value&)) {
  std::vector<std::string> names;
  for (const auto& kind : kinds) {
    // An older release rejects the kinds that it cannot store.
    const auto entries = client::json_body(api("/v1/config/" + kind));
    if (!entries)
      continue;
    for (const auto& entry : items_of(*entries))
      if (matches(entry))
        names.push_back(kind + "/" + printable(text_of(entry, "Name")));
  }
  return health::listed(names);
}

} // namespace

std::vector<health::finding>
upgrade_findings(const api_reader& api, const boost::json::value& members) {
  // The releases that report Consul 1.8.7 have no release tag.
  const bool has_untagged = has_member_of_release(members, "");
  if (!has_untagged && !has_member_of_release(members, "0.1.0"))
    return {};
  std::vector<health::finding> findings;
  if (auto names = matching_entries(api,
                                    {"service-router", "service-splitter",
                                     "ingress-gateway", "http-route",
                                     "service-defaults", "proxy-defaults"},
                                    has_secret_command);
      !names.empty())
    findings.push_back(
        {health::severity::warning, "upgrade",
         "Config entries have Envoy commands that can read a proxy's "
         "secrets: " +
             names + ".",
         "Remove commands such as %ENVIRONMENT(...)% from headers and "
         "extensions, where upgraded agents do not apply them. For a router or "
         "splitter, also replace the tokens of the service's callers."});
  if (!has_untagged)
    return findings;
  if (auto names = matching_entries(api, {"service-defaults", "proxy-defaults"},
                                    has_dormant_setting);
      !names.empty())
    findings.push_back(
        {health::severity::warning, "upgrade",
         "Config entries have settings that only upgraded agents apply: " +
             names + ".",
         "Review their EnvoyExtensions, RateLimits, Mode and MutualTLSMode. "
         "Then upgrade the agents that 'praetor members' shows as 1.8.7."});
  return findings;
}

} // namespace praetor::http::doctor

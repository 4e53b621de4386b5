// operator features: which features all servers know, and since when they are
// used.

#include "http/doctor/features.hpp"

#include "http/cli/commands.hpp"
#include "http/cli/text.hpp"
#include "protocol/base/wall_time.hpp"

#include <boost/json.hpp>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

std::string describe(const doctor::known_feature& feature) {
  const auto& use = feature.use;
  if (!use.without.empty()) {
    std::string text = feature.is_final
                           ? "yes, which shuts out the earlier release on"
                           : "no: an earlier release runs on";
    for (const auto& name : use.without)
      text += (&name == &use.without.front() ? " " : ", ") + name;
    return text;
  }
  if (use.from == gossip::known_ever)
    return "yes";
  return (use.is_on(doctor::seconds_now()) ? "since " : "from ") +
         format_time(use.from);
}

} // namespace

int operator_features(call& c) {
  auto api = c.begin([&] { return c.excess(0); });
  if (!api)
    return api.exit_code();
  auto members = fetch(*api, {.path = "/v1/agent/members"});
  auto autopilot = fetch(*api, api->read(doctor::autopilot_path));
  auto raft = fetch(*api, api->read(doctor::raft_configuration_path));
  for (const auto* one : {&members, &autopilot, &raft})
    if (!*one)
      return c.refuse("Error querying features: " + one->failure().text);
  std::vector<row> rows{{"Feature", "Used", "About"}};
  json::array all;
  for (const auto& feature : doctor::features_of(*members, *autopilot, *raft)) {
    const auto& [which, use, is_final] = feature;
    rows.push_back({which.name, describe(feature), which.about});
    all.push_back(
        {{"Name", which.name},
         {"Used", feature.is_used(doctor::seconds_now())},
         {"From", use.without.empty() ? json::value(format_time(use.from))
                                      : json::value(nullptr)},
         {"Without", json::value_from(use.without)},
         {"About", which.about}});
  }
  c.report(all);
  return c.say(columns(rows));
}

} // namespace praetor::http::cli

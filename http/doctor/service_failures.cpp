#include "http/doctor/service_failures.hpp"

#include "http/json/members.hpp"

namespace praetor::http::doctor {

std::vector<health::finding>
failure_findings(const boost::json::value& report) {
  using health::severity;
  std::vector<health::finding> findings;
  for (const auto& group : items_of(member_of(report, "Groups"))) {
    // The finding about failed members already says all there is to say.
    if (text_of(group, "CheckID") == "serfHealth" &&
        !truth_of(group, "HasCommonAttribute") &&
        items_of(member_of(group, "Services")).empty())
      continue;
    std::string advice;
    if (auto since = text_of(group, "Since"); !since.empty())
      advice = "Failing since " + since + ". ";
    if (auto change = text_of(group, "Change"); !change.empty())
      advice += change + " ";
    const auto level = text_of(group, "Level");
    findings.push_back({level == "error"  ? severity::error
                        : level == "note" ? severity::note
                                          : severity::warning,
                        text_of(group, "Topic"), text_of(group, "Summary"),
                        advice + text_of(group, "Cause")});
  }
  if (auto omitted = number_of(report, "Omitted"); omitted > 0)
    findings.push_back(
        {severity::note, "services",
         std::to_string(omitted) + " more groups of failures are not shown.",
         "List all critical checks: praetor watch -type=checks "
         "-state=critical"});
  return findings;
}

} // namespace praetor::http::doctor

#include "http/doctor/service_failures.hpp"

#include "http/doctor/agents.hpp"
#include "http/json/members.hpp"
#include "protocol/model/query.hpp"

namespace praetor::http::doctor {

std::vector<health::finding>
failure_findings(const boost::json::value& report) {
  using health::severity;
  std::vector<health::finding> findings;
  for (const auto& group : items_of(member_of(report, "Groups"))) {
    auto services = strings_of(member_of(group, "Services"));
    std::erase(services, "consul");
    // The finding about failed members already says all there is to say.
    if (text_of(group, "CheckID") == "serfHealth" &&
        !truth_of(group, "HasCommonAttribute") && services.empty())
      continue;
    std::string advice;
    if (auto since = text_of(group, "Since"); !since.empty())
      advice = "Failing since " + since + ". ";
    if (auto change = text_of(group, "Change"); !change.empty())
      advice += change + " ";
    findings.push_back({reported_severity(group), text_of(group, "Topic"),
                        text_of(group, "Summary"),
                        advice + text_of(group, "Cause")});
    if (text_of(group, "CheckID") == "serfHealth")
      findings.back().hosts = strings_of(member_of(group, "Nodes"));
    for (const auto& name : services)
      findings.back().services.push_back(model::fold(name));
  }
  if (auto drained = text_of(report, "Drained"); !drained.empty())
    findings.push_back(
        {severity::warning, "services",
         "All instances of these services are in maintenance: " + drained + ".",
         "Start another instance, or disable the maintenance that this lists "
         "on their hosts: praetor maint"});
  if (truth_of(report, "FilteredByACLs"))
    findings.push_back(
        {severity::note, "unexamined",
         "Not examined, because the token may not read them: some services.",
         "Use a token that can read all nodes and services."});
  if (auto omitted = number_of(report, "Omitted"); omitted > 0)
    findings.push_back(
        {severity::note, "services",
         std::to_string(omitted) + " more groups of failures are not shown.",
         "List all critical checks: praetor watch -type=checks "
         "-state=critical"});
  return findings;
}

} // namespace praetor::http::doctor

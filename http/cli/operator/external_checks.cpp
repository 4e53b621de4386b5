// operator external-checks.

#include "http/cli/cluster/api.hpp"
#include "http/cli/commands.hpp"
#include "http/cli/text.hpp"

#include <boost/json.hpp>

namespace praetor::http::cli {
namespace {

std::string external_checks_text(const boost::json::value& list) {
  std::vector<row> checkers{{"Checker", "Checks"}};
  for (const auto& checker : items_of(member_of(list, "Checkers")))
    checkers.push_back({text_of(checker, "Node"),
                        std::to_string(number_of(checker, "Checks"))});
  std::vector<row> checks{{"Node", "Check", "Status", "Checkers", "Problem"}};
  for (const auto& check : items_of(member_of(list, "Checks"))) {
    std::string names;
    for (const auto& name : items_of(member_of(check, "Checkers")))
      if (const auto* text = name.if_string())
        names.append(names.empty() ? "" : ",").append(*text);
    auto problem = text_of(check, "Problem");
    checks.push_back({text_of(check, "Node"), text_of(check, "CheckID"),
                      text_of(check, "Status"), names.empty() ? "-" : names,
                      problem.empty() ? "-" : problem});
  }
  return "External checks: " + std::to_string(number_of(list, "Total")) +
         "\n\n" +
         (checkers.size() > 1 ? columns(checkers)
                              : "No agent with external_checks is connected.") +
         (checks.size() > 1 ? "\n\n" + columns(checks) : "");
}

} // namespace

int operator_external_checks(call& c) {
  std::string node;
  c.flags.text("node", node, "List all external checks of this node.");
  auto api = c.begin([&] { return c.excess(0); });
  if (!api)
    return api.exit_code();
  auto request = api->write("GET", "/v1/operator/external-checks");
  if (!node.empty())
    request.query.emplace_back("node", node);
  auto response = api->call(request);
  auto list = cluster_response(*api, response);
  if (response && response->status == 403)
    list = client::explained(*response);
  if (!list)
    return c.refuse("Error listing external checks", list);
  if (truth_of(*list, "Truncated"))
    c.warn("the list of checks is truncated");
  if (truth_of(*list, "FilteredByACLs"))
    c.warn("ACLs hide some checks");
  else if (!node.empty() && items_of(member_of(*list, "Checks")).empty())
    c.warn("no external checks found: the node needs the metadata "
           "external-node=true, and each check a Definition");
  c.report(*list);
  return c.say(external_checks_text(*list));
}

} // namespace praetor::http::cli

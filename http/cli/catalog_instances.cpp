// catalog instances: the instances of a service with their health.

#include "http/cli/commands.hpp"
#include "http/cli/text.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/model/filter/filter_text.hpp"

#include <boost/json.hpp>

#include <algorithm>
#include <array>

namespace praetor::http::cli {
namespace {

/// The first that applies to any check is the instance's health.
constexpr std::array instance_states{"maintenance", "critical", "warning"};

std::string state_of_check(const boost::json::value& check) {
  auto id = text_of(check, "CheckID");
  if (id == "_node_maintenance" || id.starts_with("_service_maintenance:"))
    return "maintenance";
  return text_of(check, "Status");
}

/// The check's name and the start of its output, which can have kilobytes.
std::string check_excerpt(const boost::json::value& check) {
  constexpr std::size_t bytes_max = 100;
  auto output = text_of(
      check, state_of_check(check) == "maintenance" ? "Notes" : "Output");
  auto text = text_of(check, "Name");
  if (!trimmed(output).empty())
    text.append(": ").append(trimmed(output));
  if (text.size() <= bytes_max)
    return text;
  text.resize(bytes_max);
  text.resize(bytes_max - invalid_utf8(text).size());
  return text + "...";
}

/// Adds `Health`, and the check that decides it as `Reason`.
void add_instance_health(boost::json::object& instance) {
  const auto checks = items_of(instance["Checks"]);
  instance["Health"] = "passing";
  instance["Reason"] = "";
  for (const char* state : instance_states)
    for (const auto& check : checks)
      if (state_of_check(check) == state) {
        instance["Health"] = state;
        instance["Reason"] = check_excerpt(check);
        return;
      }
}

row catalog_instance_row(const boost::json::value& instance) {
  const auto& node = member_of(instance, "Node");
  const auto& service = member_of(instance, "Service");
  auto address = text_of(service, "Address");
  if (address.empty())
    address = text_of(node, "Address");
  if (auto port = number_of(service, "Port"); port != 0) {
    if (address.find(':') != std::string::npos)
      address = "[" + address + "]";
    address += ":" + std::to_string(port);
  }
  if (auto path = text_of(service, "SocketPath"); !path.empty())
    address = path;
  auto reason = text_of(instance, "Reason");
  if (truth_of(instance, "HeldByFloor"))
    reason.insert(0, "(held by the floor) ");
  return {text_of(node, "Node"), text_of(service, "ID"), address,
          text_of(instance, "Health"), reason.empty() ? "-" : reason};
}

} // namespace

int catalog_instances(call& c) {
  std::string filter;
  std::string peer;
  std::vector<std::string> tags;
  c.flags.text("filter", filter,
               "Filter expression that instances must match.");
  c.flags.text("peer", peer, "List the instances imported from this peer.");
  c.flags.texts("tag", tags, "List only instances with this tag.");
  auto api = c.begin([&] {
    return c.arguments().empty() || c.arguments()[0].empty()
               ? "Missing SERVICE argument"
               : c.excess(1);
  });
  if (!api)
    return api.exit_code();
  const auto& name = c.arguments()[0];
  auto request = api->read("/v1/health/service/" + name);
  request.add_unless_empty("filter", filter);
  request.add_unless_empty("peer", peer);
  for (const auto& tag : tags)
    request.query.emplace_back("tag", tag);
  auto response = client::json_or_explanation(api->call(request));
  if (!response)
    return c.refuse("Failed to list the instances of " + model::quoted(name),
                    response);
  std::vector<row> rows{{"Node", "ID", "Address", "Health", "Reason"}};
  if (auto* instances = response->if_array())
    for (auto& instance : *instances)
      if (auto* fields = instance.if_object()) {
        add_instance_health(*fields);
        rows.push_back(catalog_instance_row(instance));
      }
  c.report(*response);
  if (rows.size() > 1)
    return c.say(columns(rows));
  c.refuse("No instances of " + model::quoted(name) + " match the query.");
  c.warn_of_hidden_results();
  return 0;
}

} // namespace praetor::http::cli

// services export and services imported-services.

#include "http/cli/commands.hpp"
#include "http/cli/effects.hpp"
#include "http/cli/text.hpp"

#include <boost/json.hpp>

#include <algorithm>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

// Returns an empty entry if there is none.
result<json::value> fetch_exports_entry(const client::client& api) {
  return client::json_body_or(
      api.call(api.read("/v1/config/exported-services/default")),
      json::object{{"Kind", "exported-services"}, {"Name", "default"}});
}

// Finds or appends the item of `parent[list]` whose `key` has this value.
json::value& ensure_list_item(json::value& parent, const char* list,
                              const char* key, const std::string& value) {
  auto& member = (parent.is_object() ? parent.get_object()
                                     : parent.emplace_object())[list];
  auto& items = member.is_array() ? member.get_array() : member.emplace_array();
  auto* found = std::ranges::find_if(
      items, [&](const auto& item) { return text_of(item, key) == value; });
  return found != items.end() ? *found
                              : items.emplace_back(json::object{{key, value}});
}

} // namespace

int services_export(call& c) {
  std::string name;
  std::string peers;
  c.flags.text("name", name,
               "(Required) Name of the service, or * for all services.");
  c.flags.text("consumer-peers", peers,
               "(Required) Comma-separated names of the peers.");
  auto api = c.begin([&]() -> std::string {
    if (name.empty())
      return "Missing the required -name flag";
    if (split_list(peers, ',').empty())
      return "Missing the required -consumer-peers flag";
    return {};
  });
  if (!api)
    return api.exit_code();
  auto entry = fetch_exports_entry(*api);
  if (!entry)
    return c.refuse("Error reading config entry exported-services/default",
                    entry);
  auto& service = ensure_list_item(*entry, "Services", "Name", name);
  for (const auto& peer : split_list(peers, ','))
    ensure_list_item(service, "Consumers", "Peer", peer);
  auto request = api->write("PUT", "/v1/config");
  request.query.emplace_back("cas",
                             std::to_string(number_of(*entry, "ModifyIndex")));
  request.body = json::serialize(*entry);
  auto response = api->call_ok(request);
  if (!response)
    return c.refuse("Error writing config entry", response);
  if (!response->body.starts_with("true"))
    return c.refuse("Config entry was changed during update. Please try again");
  for (const auto& peer : split_list(peers, ','))
    if (is_absent(*api, {.path = "/v1/peering/", .id = peer}))
      c.warn("peering " + peer + " does not exist, so it receives nothing yet");
  return c.say("Successfully exported service \"" + name +
               "\" to cluster peers \"" + peers + "\"");
}

int services_imported(call& c) {
  auto api = c.begin([&] { return c.excess(0); });
  if (!api)
    return api.exit_code();
  auto services = fetch(*api, api->read("/v1/imported-services"));
  if (!services)
    return c.refuse("Error reading imported services", services);
  c.report(*services);
  std::vector<row> rows{{"Service", "Source Peer"}};
  for (const auto& service : items_of(*services))
    rows.push_back(
        {text_of(service, "Service"), text_of(service, "SourcePeer")});
  return c.say(rows.size() > 1 ? columns(rows) : "No imported services found");
}

} // namespace praetor::http::cli

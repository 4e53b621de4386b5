// operator raft, operator autopilot and rtt.

#include "http/cli/acl/acl.hpp"
#include "http/cli/commands.hpp"
#include "http/cli/effects.hpp"
#include "http/cli/text.hpp"
#include "http/doctor/features.hpp"
#include "protocol/base/duration.hpp"

#include <boost/json.hpp>

#include <cmath>
#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <map>
#include <ostream>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

const char* word(bool value) {
  return value ? "true" : "false";
}

std::string lay_out_server(const json::value& server) {
  sheet out(17, 6);
  auto copy = [&](const char* label, const char* field) {
    out.line(label, text_of(server, field));
  };
  copy("Name", "Name");
  copy("Address", "Address");
  copy("Version", "Version");
  copy("Status", "Status");
  copy("Node Type", "NodeType");
  copy("Node Status", "NodeStatus");
  out.line("Healthy", word(truth_of(server, "Healthy")));
  copy("Last Contact", "LastContact");
  out.line("Last Term", std::to_string(number_of(server, "LastTerm")));
  out.line("Last Index", std::to_string(number_of(server, "LastIndex")));
  const auto& meta = member_of(server, "Meta");
  if (!meta.is_object() || meta.get_object().empty())
    return out.text;
  out.text += "      Meta\n";
  std::map<std::string, std::string> sorted;
  for (const auto& one : meta.get_object())
    sorted.emplace(one.key(), compact(one.value()));
  for (const auto& [key, value] : sorted)
    out.text += "         " + compact(json::value(key)) + ": " + value + '\n';
  return out.text;
}

std::string lay_out_autopilot(const json::value& state) {
  sheet out(30, 0);
  out.line("Healthy", word(truth_of(state, "Healthy")));
  out.line("Failure Tolerance",
           std::to_string(number_of(state, "FailureTolerance")));
  out.line("Optimistic Failure Tolerance",
           std::to_string(number_of(state, "OptimisticFailureTolerance")));
  out.line("Leader", text_of(state, "Leader"));
  out.heading("Voters");
  for (const auto& id : strings_of(member_of(state, "Voters")))
    out.item(id);
  out.heading("Servers");
  for (const auto& [id, server] : fields_of(member_of(state, "Servers"))) {
    out.item(id);
    out.text += lay_out_server(server);
  }
  return out.text;
}

/// Declares a flag that sets one field of a JSON object.
template <class Convert>
void change(call& c, json::object& changes, const char* name, const char* field,
            const char* help, Convert convert) {
  auto set = [&changes, field, convert](const std::string& text) -> status {
    auto value = convert(text);
    if (!value)
      return value.failure();
    changes[field] = *value;
    return {};
  };
  c.flags.add(name, {.help = help,
                     .placeholder = "value",
                     .set = set,
                     .has_one_value = true});
}

result<json::value> as_text(const std::string& text) {
  return json::value(text);
}

result<json::value> as_duration(const std::string& text) {
  auto value = parse_duration(text);
  if (!value)
    return value.failure();
  if (*value < span{})
    return bad_input("it must not be negative");
  return json::value(format_duration(*value));
}

result<json::value> as_count(const std::string& text) {
  char* end = nullptr;
  auto value = std::strtoull(text.c_str(), &end, 0);
  if (text.empty() || text[0] == '-' || *end != '\0')
    return bad_input("parse error: expected a non-negative integer");
  return json::value(static_cast<std::uint64_t>(value));
}

/// A coordinate of the network model: where a node is, in seconds.
struct coordinate {
  std::vector<double> place;
  double height = 0;
  double adjustment = 0;
};

double real_of(const json::value& v) {
  json::error_code problem;
  auto number = v.to_number<double>(problem);
  return problem ? 0 : number;
}

coordinate coordinate_of(const json::value& v) {
  coordinate out;
  for (const auto& x : items_of(member_of(v, "Vec")))
    out.place.push_back(real_of(x));
  out.height = real_of(member_of(v, "Height"));
  out.adjustment = real_of(member_of(v, "Adjustment"));
  return out;
}

/// Vivaldi with heights; adjustments count only where they leave a distance.
double seconds_between(const coordinate& a, const coordinate& b) {
  double squares = 0;
  for (std::size_t i = 0; i < std::min(a.place.size(), b.place.size()); ++i)
    squares += (a.place[i] - b.place[i]) * (a.place[i] - b.place[i]);
  double raw = std::sqrt(squares) + a.height + b.height;
  double adjusted = raw + a.adjustment + b.adjustment;
  return adjusted > 0 ? adjusted : raw;
}

/// "node.dc" in two, at its first dot from the right.
std::optional<std::pair<std::string, std::string>>
split_wan(const std::string& name) {
  auto dot = name.find('.');
  if (dot == std::string::npos || name.find('.', dot + 1) != std::string::npos)
    return std::nullopt;
  return std::pair(name.substr(0, dot), name.substr(dot + 1));
}

result<std::optional<coordinate>> find_lan(client::client& api,
                                           const std::string& name) {
  auto nodes = fetch(api, {.path = "/v1/coordinate/nodes"});
  if (!nodes)
    return nodes.failure();
  for (const auto& node : items_of(*nodes))
    if (text_of(node, "Node") == name)
      return std::optional(coordinate_of(member_of(node, "Coord")));
  return std::optional<coordinate>();
}

result<std::optional<coordinate>>
find_wan(client::client& api, const std::pair<std::string, std::string>& who) {
  auto places = fetch(api, {.path = "/v1/coordinate/datacenters"});
  if (!places)
    return places.failure();
  for (const auto& place : items_of(*places))
    if (text_of(place, "Datacenter") == who.second)
      for (const auto& node : items_of(member_of(place, "Coordinates")))
        if (text_of(node, "Node") == who.first ||
            text_of(node, "Node") == who.first + "." + who.second)
          return std::optional(coordinate_of(member_of(node, "Coord")));
  return std::optional<coordinate>();
}

/// The agent's own name, with its datacenter for WAN.
result<std::string> own_name(client::client& api, bool wan) {
  auto self = fetch(api, {.path = "/v1/agent/self"});
  if (!self)
    return self.failure();
  const auto& config = member_of(*self, "Config");
  auto name = text_of(config, "NodeName");
  return wan ? name + "." + text_of(config, "Datacenter") : name;
}

int estimate(call& c, client::client& api, const row& names, bool wan) {
  std::vector<coordinate> found;
  for (const auto& name : names) {
    auto there = wan ? find_wan(api, *split_wan(name)) : find_lan(api, name);
    if (!there)
      return c.refuse("Error getting coordinates", there);
    if (!there->has_value())
      return c.refuse("Could not find a coordinate for node \"" + name + "\"");
    found.push_back(**there);
  }
  auto milliseconds = seconds_between(found[0], found[1]) * 1000;
  c.report({{"From", names[0]},
            {"To", names[1]},
            {"Milliseconds", milliseconds},
            {"WAN", wan}});
  char number[64];
  std::snprintf(number, sizeof number, "%.3f", milliseconds);
  return c.say("Estimated " + names[0] + " <-> " + names[1] +
               " rtt: " + number + " ms (using " + (wan ? "WAN" : "LAN") +
               " coordinates)");
}

} // namespace

int raft_list_peers(call& c) {
  auto api = c.begin();
  if (!api)
    return api.exit_code();
  auto got = fetch(*api, api->read("/v1/operator/raft/configuration"));
  if (!got)
    return c.refuse("Error getting peers: Failed to retrieve raft "
                    "configuration",
                    got);
  c.report(member_of(*got, "Servers"));
  std::vector<row> rows{
      {"Node", "ID", "Address", "State", "Voter", "RaftProtocol"}};
  for (const auto& server : items_of(member_of(*got, "Servers"))) {
    auto protocol = text_of(server, "ProtocolVersion");
    rows.push_back({text_of(server, "Node"), text_of(server, "ID"),
                    text_of(server, "Address"),
                    truth_of(server, "Leader") ? "leader" : "follower",
                    word(truth_of(server, "Voter")),
                    protocol.empty() ? "<=1" : protocol});
  }
  return c.say(columns(rows));
}

int raft_remove_peer(call& c) {
  std::string address;
  std::string id;
  c.flags.text("address", address,
               "Raft address of the server to remove, as IP:PORT.");
  c.flags.text("id", id, "ID of the server to remove.");
  if (auto code = c.parse())
    return *code;
  const std::string failed = "Error removing peer: ";
  if (address.empty() && id.empty())
    return c.refuse(failed +
                    "an address or id is required for the peer to remove");
  if (!address.empty() && !id.empty())
    return c.refuse(failed + "cannot give both an address and id");
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  auto ask = api->write("DELETE", "/v1/operator/raft/peer");
  ask.query.emplace_back(id.empty() ? "address" : "id",
                         id.empty() ? address : id);
  auto done = api->call_ok(ask);
  if (!done)
    return c.refuse(failed + done.failure().text);
  return c.say(id.empty() ? "Removed peer with address \"" + address + "\""
                          : "Removed peer with id \"" + id + "\"");
}

int raft_transfer_leader(call& c) {
  std::string id;
  c.flags.text("id", id,
               "ID of the server to become the leader. By default, the leader "
               "chooses a voter.");
  auto api = c.begin();
  if (!api)
    return api.exit_code();
  auto request = api->write("POST", "/v1/operator/raft/transfer-leader");
  request.add_unless_empty("id", id);
  auto previous = read_leader_id(*api);
  auto response = fetch(*api, request);
  if (response && truth_of(*response, "Success")) {
    auto elected = check_leader_transfer(*api, previous, id);
    return elected ? c.say("Success")
                   : c.refuse("Failed to transfer leadership", elected);
  }
  return c.refuse("Failed to transfer leadership: " +
                  (response ? compact(*response) : response.failure().text));
}

int autopilot_get_config(call& c) {
  auto api = c.begin();
  if (!api)
    return api.exit_code();
  auto got = fetch(*api, api->read(doctor::autopilot_path));
  if (!got)
    return c.refuse("Error querying Autopilot configuration", got);
  c.report(*got);
  auto line = [&](const char* name, const std::string& value) {
    c.say(std::string(name) + " = " + value);
  };
  auto quoted = [&](const char* name) {
    line(name, "\"" + text_of(*got, name) + "\"");
  };
  line("CleanupDeadServers", word(truth_of(*got, "CleanupDeadServers")));
  line("LastContactThreshold", text_of(*got, "LastContactThreshold"));
  line("MaxTrailingLogs", std::to_string(number_of(*got, "MaxTrailingLogs")));
  line("MinQuorum", std::to_string(number_of(*got, "MinQuorum")));
  line("ServerStabilizationTime", text_of(*got, "ServerStabilizationTime"));
  quoted("RedundancyZoneTag");
  line("DisableUpgradeMigration",
       word(truth_of(*got, "DisableUpgradeMigration")));
  quoted("UpgradeVersionTag");
  return 0;
}

int autopilot_state(call& c) {
  auto api = c.begin();
  if (!api)
    return api.exit_code();
  auto got = fetch(*api, api->read("/v1/operator/autopilot/state"));
  if (!got)
    return c.refuse("Error querying Autopilot state", got);
  c.report(*got);
  return c.say(lay_out_autopilot(*got));
}

int autopilot_set_config(call& c) {
  json::object changes;
  std::optional<bool> cleanup;
  std::optional<bool> no_migration;
  c.flags.boolean("cleanup-dead-servers", cleanup,
                  "Remove a failed server after about ten seconds, if the "
                  "remaining servers are a majority.");
  c.flags.boolean("disable-upgrade-migration", no_migration,
                  "Enable new features as soon as all servers are upgraded, "
                  "instead of 24 hours later.");
  change(c, changes, "last-contact-threshold", "LastContactThreshold",
         "Maximum time without contact with the leader before a server is "
         "considered unhealthy.",
         as_duration);
  change(c, changes, "max-trailing-logs", "MaxTrailingLogs",
         "Maximum number of log entries by which a healthy server may trail "
         "the leader.",
         as_count);
  change(c, changes, "min-quorum", "MinQuorum",
         "Minimum number of servers that must remain when dead servers are "
         "removed.",
         as_count);
  change(c, changes, "redundancy-zone-tag", "RedundancyZoneTag",
         "Has no effect: the value is stored only for API compatibility.",
         as_text);
  change(
      c, changes, "server-stabilization-time", "ServerStabilizationTime",
      "Time for which a new server must be healthy before it becomes a voter.",
      as_duration);
  change(c, changes, "upgrade-version-tag", "UpgradeVersionTag",
         "Has no effect: the value is stored only for API compatibility.",
         as_text);
  auto api = c.begin([&] {
    return changes.empty() && !cleanup && !no_migration
               ? "Must specify at least one setting"
               : "";
  });
  if (!api)
    return api.exit_code();
  auto got = fetch(*api, api->read(doctor::autopilot_path));
  if (!got || !got->is_object())
    return c.refuse(
        "Error querying Autopilot configuration: " +
        (got ? "the response is not a JSON object" : got.failure().text));
  for (std::string tag : {"RedundancyZoneTag", "UpgradeVersionTag"})
    if (!text_at(changes, tag).empty())
      c.refuse("Warning: " + tag +
               " has no effect: it is a Consul Enterprise feature");
  auto& config = got->get_object();
  for (const auto& member : changes)
    config[member.key()] = member.value();
  if (cleanup)
    config["CleanupDeadServers"] = *cleanup;
  if (no_migration)
    config["DisableUpgradeMigration"] = *no_migration;
  auto ask = api->write("PUT", doctor::autopilot_path);
  // The write fails if somebody else changed the configuration meanwhile.
  ask.query.emplace_back("cas", std::to_string(number_of(*got, "ModifyIndex")));
  ask.body = compact(*got);
  auto done = api->call_ok(ask);
  if (!done)
    return c.refuse("Error setting Autopilot configuration", done);
  if (done->body.find("true") == std::string::npos)
    return c.refuse("Configuration could not be atomically updated, please "
                    "try again");
  return c.say("Configuration updated!");
}

int rtt(call& c) {
  bool wan = false;
  c.flags.boolean(
      "wan", wan,
      "Use WAN coordinates. Specify the servers as NODE.DATACENTER.");
  if (auto code = c.parse())
    return *code;
  auto names = c.arguments();
  if (names.empty() || names.size() > 2)
    return c.misuse("One or two node names must be specified");
  for (const auto& name : names)
    if (wan && !split_wan(name))
      return c.refuse(
          "Node names must be specified as <node name>.<datacenter> with -wan");
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  if (names.size() == 1) {
    // Without a second name, the distance is that to the agent's own node.
    auto own = own_name(*api, wan);
    if (!own)
      return c.refuse("Unable to look up agent info", own);
    names.push_back(*own);
  }
  return estimate(c, *api, names, wan);
}

} // namespace praetor::http::cli

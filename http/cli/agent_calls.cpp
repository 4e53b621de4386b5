// event, maint, keygen, keyring and monitor.

#include "http/cli/commands.hpp"
#include "http/cli/effects.hpp"
#include "http/cli/text.hpp"
#include "http/pattern.hpp"

#include <boost/json.hpp>

#include <ostream>
#include <random>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

/// Prints the node and the services that are under maintenance.
int show_maintenance(call& c, client::client& api) {
  auto self = fetch(api, {"GET", "/v1/agent/self"});
  if (!self)
    return c.refuse("Error querying Consul agent", self);
  auto checks = fetch(api, {"GET", "/v1/agent/checks"});
  if (!checks)
    return c.refuse("Error getting checks", checks);
  if (!checks->is_object())
    return 0;
  json::array records;
  for (const auto& [id, check] : checks->get_object())
    if (id == "_node_maintenance" || id.starts_with("_service_maintenance:"))
      records.push_back(check);
  c.report(records);
  for (const auto& check : records) {
    auto id = text_of(check, "CheckID");
    auto name = [&](const char* of) { return printable(text_of(check, of)); };
    if (id == "_node_maintenance")
      c.say("Node:\n  Name:   " + name("Node") +
            "\n  Reason: " + name("Notes") + "\n");
    else
      c.say("Service:\n  ID:     " + name("ServiceID") +
            "\n  Reason: " + name("Notes") + "\n");
  }
  return 0;
}

struct maintenance {
  bool enable = false;
  bool disable = false;
  std::string reason;
  std::string service;

  const char* problem() const {
    if (enable && disable)
      return "Only one of -enable or -disable may be provided";
    if (!enable && !reason.empty())
      return "Reason may only be provided with -enable";
    if (!enable && !disable && !service.empty())
      return "Service requires either -enable or -disable";
    return nullptr;
  }
};

int set_maintenance(call& c, client::client& api, const maintenance& m) {
  client::request ask{"PUT", m.service.empty()
                                 ? "/v1/agent/maintenance"
                                 : "/v1/agent/service/maintenance/"};
  ask.id = m.service;
  ask.query.emplace_back("enable", m.enable ? "true" : "false");
  ask.add_if(m.enable, "reason", m.reason);
  std::string subject = m.service.empty() ? "node" : "service";
  auto done = api.call_ok(ask);
  if (!done)
    return c.refuse("Error " +
                        std::string(m.enable ? "enabling" : "disabling") + " " +
                        subject + " maintenance",
                    done);
  c.report({{"Maintenance", m.enable}, {"ServiceID", m.service}});
  std::string state = m.enable ? "enabled" : "disabled";
  if (m.service.empty())
    return c.say("Node maintenance is now " + state);
  return c.say("Service maintenance is now " + state + " for \"" + m.service +
               "\"");
}

struct keyring_options {
  std::string install;
  std::string use;
  std::string remove;
  bool list = false;
  bool list_primary = false;
  bool local_only = false;
  std::int64_t relay_factor = 0;

  int actions() const {
    return int(!install.empty()) + int(!use.empty()) + int(!remove.empty()) +
           int(list) + int(list_primary);
  }
};

/// A pool's name, its keys and how many of its nodes know each.
std::string pool_text(const json::value& pool, const char* which) {
  auto name = truth_of(pool, "WAN") ? std::string("WAN")
                                    : text_of(pool, "Datacenter") + " (LAN)";
  auto segment = text_of(pool, "Segment");
  if (!segment.empty())
    name += " [" + segment + "]";
  auto out = printable(name) + ":\n";
  const auto& keys = member_of(pool, which);
  for (const auto& key : fields_of(keys))
    out += "  " + printable(key.key()) + " [" +
           std::to_string(number_of(keys, std::string(key.key()))) + "/" +
           std::to_string(number_of(pool, "NumNodes")) + "]\n";
  return out;
}

int list_keys(call& c, client::client& api, const keyring_options& options) {
  if (!c.wants_json())
    c.say(options.list ? "==> Gathering installed encryption keys..."
                       : "==> Gathering installed primary encryption keys...");
  client::request ask{"GET", "/v1/operator/keyring"};
  ask.add_if(options.local_only, "local-only", "true");
  ask.add_if(options.relay_factor != 0, "relay-factor",
             std::to_string(options.relay_factor));
  auto pools = fetch(api, ask);
  if (!pools)
    return c.refuse("error", pools);
  c.report(*pools);
  for (const auto& pool : items_of(*pools))
    c.say("\n" + pool_text(pool, options.list ? "Keys" : "PrimaryKeys"));
  return 0;
}

int change_keys(call& c, client::client& api, const keyring_options& options) {
  const char* method = !options.install.empty() ? "POST"
                       : !options.use.empty()   ? "PUT"
                                                : "DELETE";
  if (!c.wants_json())
    c.say(
        !options.install.empty() ? "==> Installing new gossip encryption key..."
        : !options.use.empty() ? "==> Changing primary gossip encryption key..."
                               : "==> Removing gossip encryption key...");
  client::request ask{method, "/v1/operator/keyring"};
  ask.add_if(options.relay_factor != 0, "relay-factor",
             std::to_string(options.relay_factor));
  json::value body{{"Key", options.install + options.use + options.remove}};
  ask.body = compact(body) + "\n";
  bool was_absent =
      !options.remove.empty() && is_unknown_gossip_key(api, options.remove);
  if (auto done = api.call_ok(ask); !done)
    return c.refuse("error", done);
  if (was_absent)
    c.warn("the key is not installed, so nothing was removed");
  else
    warn_of_missed_members(
        c, api,
        options.install.empty()
            ? "They may be locked out. To let one rejoin, set encrypt to the "
              "primary key and delete the keyring files in its data directory."
            : "Repeat this command when they are back, before you use the "
              "key.");
  return 0;
}

} // namespace

int maint(call& c) {
  maintenance m;
  c.flags.boolean("enable", m.enable, "Enable maintenance mode.");
  c.flags.boolean("disable", m.disable, "Disable maintenance mode.");
  c.flags.text("reason", m.reason,
               "Reason for the maintenance, shown in the health check.");
  c.flags.text("service", m.service,
               "ID of the service to put into or out of maintenance. Defaults "
               "to the whole node.");
  auto api = c.begin([&] { return m.problem(); });
  if (!api)
    return api.exit_code();
  if (!m.enable && !m.disable &&
      (c.flags.was_given("enable") || c.flags.was_given("disable")))
    return c.misuse("To change the mode, pass either -enable or -disable");
  if (!m.enable && !m.disable)
    return show_maintenance(c, *api);
  return set_maintenance(c, *api, m);
}

int event(call& c) {
  std::string name;
  event_filter only;
  c.flags.text("name", name, "Name of the event. Required.");
  only.declare(c.flags);
  if (auto code = c.parse())
    return *code;
  if (name.empty())
    return c.misuse("Event name must be specified");
  if (auto problem = only.problem(); !problem.empty())
    return c.refuse(problem);
  if (c.arguments().size() > 1)
    return c.misuse("Too many command line arguments.");
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  if (auto self = api->call_ok({"GET", "/v1/agent/self"}); !self)
    return c.refuse("Error querying Consul agent", self);
  auto ask = api->write("PUT", "/v1/event/fire/" + name);
  only.add_to(ask);
  ask.body = c.arguments().empty() ? "" : c.arguments()[0];
  auto fired = fetch(*api, ask);
  if (!fired)
    return c.refuse("Error firing event", fired);
  c.report(*fired);
  return c.say("Event ID: " + text_of(*fired, "ID"));
}

int keygen(call& c) {
  if (auto code = c.parse())
    return *code;
  // 32 bytes: the longest key that gossip takes, AES-256.
  constexpr int key_bytes = 32;
  std::random_device source;
  std::string key;
  for (int i = 0; i < key_bytes; ++i)
    key += static_cast<char>(source() & 0xFF);
  return c.say(encode_base64(key));
}

int keyring(call& c) {
  keyring_options options;
  c.flags.text("install", options.install,
               "Install this encryption key on all members.");
  c.flags.text(
      "use", options.use,
      "Make this installed key the primary key, which encrypts messages.");
  c.flags.text(
      "remove", options.remove,
      "Remove this key from all members. The primary key cannot be removed.");
  c.flags.boolean("list", options.list, "List the installed keys.");
  c.flags.boolean("list-primary", options.list_primary,
                  "List the primary keys.");
  c.flags.boolean("local-only", options.local_only,
                  "List only the keys of the local datacenter.");
  c.flags.number("relay-factor", options.relay_factor,
                 "Number of other nodes, 0 to 5, that relay each response.");
  if (auto code = c.parse())
    return *code;
  if (options.actions() == 0)
    return c.refuse(c.usage());
  if (options.actions() > 1)
    return c.refuse("Only a single action is allowed");
  if (options.relay_factor < 0 || options.relay_factor > 5)
    return c.refuse("Error parsing relay factor: Relay factor must be in "
                    "range: [0, 5]");
  bool listing = options.list || options.list_primary;
  if (options.local_only && !listing)
    return c.refuse("Error validating local-only: local-only can only be set "
                    "for list requests");
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  return listing ? list_keys(c, *api, options) : change_keys(c, *api, options);
}

int monitor(call& c) {
  std::string level = "INFO";
  bool as_json = false;
  c.flags.text(
      "log-level", level,
      "Minimum log level: trace, debug, info, warn or err. Defaults to info.");
  c.flags.boolean("log-json", as_json, "Print log lines as JSON.");
  auto api = c.begin();
  if (!api)
    return api.exit_code();
  client::request ask{"GET", "/v1/agent/monitor"};
  ask.query.emplace_back("loglevel", level);
  ask.add_if(as_json, "logjson", "true");
  ask.stop = &stop_requested();
  ask.sink = [&](std::string_view bytes) {
    c.to.out << bytes << std::flush;
    return true;
  };
  auto ended = api->call_ok(ask);
  if (stop_requested())
    return 0;
  if (!ended)
    return c.refuse("Error starting monitor", ended);
  c.say("\nRemote side ended the monitor! This usually means that the\n"
        "remote side has exited or crashed.");
  return 1;
}

void event_filter::declare(flag_set& to) {
  to.text("node", node, "Regular expression that selects nodes by name.");
  to.text("service", service,
          "Regular expression that selects nodes by the name of a service.");
  to.text("tag", tag,
          "Regular expression that selects nodes by a service tag. Requires "
          "-service.");
}

void event_filter::add_to(client::request& ask) const {
  ask.add_unless_empty("node", node);
  ask.add_unless_empty("service", service);
  ask.add_unless_empty("tag", tag);
}

std::string event_filter::problem() const {
  if (!tag.empty() && service.empty())
    return "Cannot provide tag filter without service filter.";
  for (const auto& [what, text] :
       {std::pair{"node", node}, {"service", service}, {"tag", tag}})
    if (auto pattern = compile_pattern(text); !pattern)
      return "Failed to compile " + std::string(what) +
             " filter regexp: " + pattern.failure().text;
  return "";
}

} // namespace praetor::http::cli

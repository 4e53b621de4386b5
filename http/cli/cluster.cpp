// info, join, leave, force-leave, reload, version, validate and help.

#include "http/cli/commands.hpp"
#include "http/cli/effects.hpp"
#include "http/cli/libraries.hpp"
#include "http/cli/text.hpp"
#include "http/warning_header.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/health/wording.hpp"

#include <boost/json.hpp>

#include <algorithm>
#include <ostream>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

/// The members of an object in the order of their names.
std::map<std::string, json::value> sorted(const json::value& object) {
  std::map<std::string, json::value> out;
  for (const auto& member : fields_of(object))
    out.emplace(member.key(), member.value());
  return out;
}

/// Splits "1.2.3-dev" into the version and its prerelease mark.
std::pair<std::string, std::string> split_version(const std::string& text) {
  auto dash = text.find('-');
  if (dash == std::string::npos)
    return {text, ""};
  return {text.substr(0, dash), text.substr(dash + 1)};
}

/// "host:port" of a member's Raft peer.
std::string raft_address(const json::value& member) {
  return health::join_host_port(text_of(member, "Addr"),
                                text_of(member_of(member, "Tags"), "port"));
}

/// Joining merges the members of two clusters, and never their data.
void warn_of_other_clusters(call& c, const client::client& api) {
  auto members = fetch(api, {"GET", "/v1/agent/members"});
  auto peers = fetch(api, {"GET", "/v1/status/peers"});
  // Without them nobody can tell; the servers' logs do.
  if (!members || !peers)
    return;
  auto known = strings_of(*peers);
  for (const auto& one : items_of(*members)) {
    const auto& tags = member_of(one, "Tags");
    bool leads_alone =
        text_of(tags, "bootstrap") == "1" || text_of(tags, "expect") == "1";
    if (text_of(tags, "role") == "consul" && leads_alone &&
        std::ranges::count(known, raft_address(one)) == 0)
      c.refuse("Warning: server " + text_of(one, "Name") +
               " has bootstrapped a separate cluster with its own data. To add "
               "it to this cluster, stop it, empty its data directory, and "
               "start it without -bootstrap and -bootstrap-expect=1.");
  }
}

} // namespace

int info(call& c) {
  auto api = c.begin();
  if (!api)
    return api.exit_code();
  auto self = fetch(*api, {.path = "/v1/agent/self"});
  if (!self)
    return c.refuse("Error querying agent", self);
  const auto& stats = member_of(*self, "Stats");
  if (!stats.is_object())
    return c.refuse("Agent response did not contain 'Stats' key: " +
                    compact(*self));
  c.report(stats);
  for (const auto& [section, values] : sorted(stats)) {
    c.say(section + ":");
    for (const auto& [name, value] : sorted(values))
      c.say("\t" + name + " = " +
            (value.is_string() ? std::string(value.get_string())
                               : compact(value)));
  }
  return 0;
}

int join(call& c) {
  bool wan = false;
  c.flags.boolean("wan", wan,
                  "Join this server to the servers of another datacenter in "
                  "the WAN gossip pool.");
  if (auto code = c.parse())
    return *code;
  if (c.arguments().empty())
    return c.misuse("At least one address to join must be specified.");
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  std::size_t joined = 0;
  for (const auto& address : c.arguments()) {
    client::request ask{"PUT", "/v1/agent/join/" + address};
    ask.add_if(wan, "wan", "1");
    auto done = address.find("://") == std::string::npos
                    ? api->call_ok(ask)
                    : bad_input("expected HOST or HOST:PORT, without a scheme");
    if (done)
      ++joined;
    else
      c.refuse("Error joining address '" + address + "'", done);
  }
  if (joined == 0)
    return c.refuse("Failed to join any nodes.");
  check_join(c, *api, wan);
  if (!wan)
    warn_of_other_clusters(c, *api);
  return c.say("Successfully joined cluster by contacting " +
               std::to_string(joined) + " nodes.");
}

int leave(call& c) {
  if (auto code = c.parse())
    return *code;
  if (!c.arguments().empty()) {
    return c.misuse("Error found unexpected args: [" +
                    join_with(c.arguments(), " ") + "]");
  }
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  auto done = api->call_ok({"PUT", "/v1/agent/leave"});
  if (!done)
    return c.refuse("Error leaving", done);
  return c.say("Graceful leave complete");
}

int force_leave(call& c) {
  bool prune = false;
  bool wan = false;
  c.flags.boolean("wan", wan,
                  "Apply only to the WAN gossip pool, whose members are named "
                  "NODE.DATACENTER.");
  c.flags.boolean("prune", prune, "Also remove the node from the member list.");
  if (auto code = c.parse())
    return *code;
  if (c.arguments().size() != 1)
    return c.misuse("A single node name must be specified to force leave.");
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  client::request ask{"PUT", "/v1/agent/force-leave/" + c.arguments()[0]};
  ask.add_if(prune, "prune", "1");
  ask.add_if(wan, "wan", "1");
  auto done = api->call_ok(ask);
  if (!done)
    return c.refuse("Error force leaving", done);
  check_forced_leave(c, *api, c.arguments()[0], wan);
  return 0;
}

int reload(call& c) {
  auto api = c.begin();
  if (!api)
    return api.exit_code();
  auto done = api->call_ok({"PUT", "/v1/agent/reload"});
  if (!done)
    return c.refuse("Error reloading", done);
  if (auto& keys = done->headers["x-praetor-restart-required"]; !keys.empty())
    c.to.err << "Warning: these changed settings need a restart of the agent: "
             << keys << "\n";
  for (const auto& warning : split_warnings(done->headers["x-praetor-warning"]))
    c.warn(warning);
  return c.say("Configuration reload triggered");
}

int version(call& c) {
  bool with_libraries = false;
  c.flags.boolean("libraries", with_libraries,
                  "Also list the versions of third-party libraries.");
  if (auto code = c.parse())
    return *code;
  if (!c.wants_json()) {
    c.say(c.self.name + " v" + c.self.version);
    // Provisioning scripts match this whole line to find the version.
    if (!c.self.consul_version.empty())
      c.say("Consul v" + c.self.consul_version);
    c.say("Protocol 2 spoken by default, understands 2 to 3 (agent "
          "will automatically use protocol >2 when speaking to "
          "compatible agents)");
    // Last, because scripts find the other lines by their position.
    if (!c.self.commit.empty())
      c.say("Revision " + c.self.commit);
    return c.say(with_libraries ? "\n" + libraries_text() : "");
  }
  auto [number, prerelease] = split_version(c.self.version);
  json::value about{{"Version", number},
                    {"Revision", c.self.commit},
                    {"Prerelease", prerelease},
                    {"RPC", {{"Default", 2}, {"Min", 2}, {"Max", 3}}}};
  if (with_libraries)
    add_libraries(about.as_object());
  return c.say(indented(about, "   "));
}

int validate_files(call& c) {
  validation asked;
  c.flags.boolean("quiet", asked.quiet,
                  "Print nothing if the configuration is valid.");
  c.flags.boolean("explain", asked.explain,
                  "Print each effective setting and its source: a file and "
                  "line, a flag or the default.");
  c.flags.text("config-format", asked.format,
               "Parse all files in this format regardless of their extension: "
               "hcl or json.");
  if (auto code = c.parse())
    return *code;
  if (c.arguments().empty())
    return c.refuse("Must specify at least one config file or directory");
  auto& format = asked.format;
  if (!format.empty() && format != "hcl" && format != "json")
    return c.refuse("-config-format must be either 'hcl' or 'json");
  if (!c.config.validate)
    return c.refuse("This build cannot validate configuration files");
  asked.words = c.arguments();
  asked.as_json = c.wants_json();
  return c.config.validate(asked, c.to);
}

int help(call& c) {
  std::string format = "pretty";
  c.flags.text("format", format,
               "Output format of `help config`: pretty or markdown. Defaults "
               "to pretty.");
  if (auto code = c.parse())
    return *code;
  if (format != "pretty" && format != "markdown")
    return c.refuse("Unknown format: " + format);
  auto words = c.arguments();
  if (words.empty() || words[0] != "config" || !c.config.explain) {
    words.emplace_back("-h");
    return run(words, c.to, c.self, c.config);
  }
  if (auto many = c.excess(2); !many.empty())
    return c.refuse(many);
  return c.config.explain(words.size() > 1 ? words[1] : "", format, c.to);
}

} // namespace praetor::http::cli

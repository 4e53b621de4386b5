#include "actors/config/flags.hpp"

#include "actors/config/reader.hpp"
#include "protocol/base/suggestion.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <ostream>
#include <string_view>

namespace praetor::actors {

namespace json = boost::json;

namespace {

enum class flag_kind {
  text,
  boolean,
  whole,
  list,     // may be repeated
  pairs,    // "key:value", may be repeated
  path,     // a file or directory of configuration
  fragment, // HCL text
  format,
  dev,
  help,
};

struct flag {
  std::string_view name;
  flag_kind kind;
  std::string_view key; // in a file; a dot leads into a section
  std::string_view about;
};

constexpr auto text = flag_kind::text;
constexpr auto boolean = flag_kind::boolean;
constexpr auto whole = flag_kind::whole;
constexpr auto list = flag_kind::list;

/// In alphabetical order, as they are shown.
constexpr flag flags[] = {
    {"advertise", text, "advertise_addr",
     "Address advertised to other agents in the datacenter."},
    {"advertise-wan", text, "advertise_addr_wan",
     "Address advertised to other datacenters."},
    {"allow-write-http-from", list, "http_config.allow_write_http_from",
     "Network (CIDR) from which HTTP writes are accepted."},
    {"alt-domain", text, "alt_domain",
     "Additional domain in which to answer DNS queries."},
    {"bind", text, "bind_addr",
     "Address to listen on for traffic from other agents."},
    {"bootstrap", boolean, "bootstrap",
     "Lets this server elect itself leader."},
    {"bootstrap-expect", whole, "bootstrap_expect",
     "Number of servers to wait for before the first election."},
    {"check_output_max_size", whole, "check_output_max_size",
     "Maximum size of a check's stored output, in bytes."},
    {"client", text, "client_addr",
     "Addresses to listen on for HTTP, HTTPS, DNS and gRPC."},
    {"config-dir", flag_kind::path, "", "Directory of configuration files."},
    {"config-file", flag_kind::path, "", "Configuration file in JSON or HCL."},
    {"config-format", flag_kind::format, "",
     "Format of all configuration files: json or hcl."},
    {"data-dir", text, "data_dir",
     "Directory in which the agent stores its state."},
    {"datacenter", text, "datacenter", "Datacenter of this agent."},
    {"default-query-time", text, "default_query_time",
     "Default wait time of blocking queries."},
    {"dev", flag_kind::dev, "",
     "Runs a single in-memory server for development."},
    {"disable-host-node-id", boolean, "disable_host_node_id",
     "Generates a random node ID, not one derived from the host."},
    {"disable-keyring-file", boolean, "disable_keyring_file",
     "Does not save the gossip keyring to disk."},
    {"dns-port", whole, "ports.dns", "Port for DNS."},
    {"domain", text, "domain", "Domain in which to answer DNS queries."},
    {"enable-local-script-checks", boolean, "enable_local_script_checks",
     "Allows script checks defined in configuration files."},
    {"enable-script-checks", boolean, "enable_script_checks",
     "Allows script checks, also through the HTTP API."},
    {"encrypt", text, "encrypt", "Gossip encryption key, base64-encoded."},
    {"grpc-port", whole, "ports.grpc", "Port for gRPC."},
    {"grpc-tls-port", whole, "ports.grpc_tls", "Port for gRPC over TLS."},
    {"h", flag_kind::help, "", ""},
    {"hcl", flag_kind::fragment, "", "Configuration fragment in HCL."},
    {"help", flag_kind::help, "", "Shows this help."},
    {"http-port", whole, "ports.http", "Port for HTTP."},
    {"https-port", whole, "ports.https", "Port for HTTPS."},
    {"join", list, "start_join",
     "Agent to join once at startup; exits on failure."},
    {"join-wan", list, "start_join_wan",
     "Server in another datacenter to join once at startup."},
    {"log-file", text, "log_file", "File to write the log to."},
    {"log-json", boolean, "log_json", "Writes log messages as JSON."},
    {"log-level", text, "log_level",
     "Log level: trace, debug, info, warn or err."},
    {"log-rotate-bytes", whole, "log_rotate_bytes",
     "Size in bytes at which the log file is rotated."},
    {"log-rotate-duration", text, "log_rotate_duration",
     "Age at which the log file is rotated."},
    {"log-rotate-max-files", whole, "log_rotate_max_files",
     "Number of rotated log files to retain."},
    {"max-query-time", text, "max_query_time",
     "Maximum wait time of blocking queries."},
    {"node", text, "node_name", "Name of this node."},
    {"node-id", text, "node_id", "UUID of this node."},
    {"node-meta", flag_kind::pairs, "node_meta",
     "Node metadata, as key:value."},
    {"non-voting-server", boolean, "non_voting_server",
     "Makes this server a non-voter."},
    {"pid-file", text, "pid_file", "File to write the process ID to."},
    {"primary-gateway", list, "primary_gateways",
     "Accepted for compatibility and ignored."},
    {"protocol", whole, "protocol", "Accepted for compatibility and ignored."},
    {"raft-protocol", whole, "raft_protocol",
     "Accepted for compatibility and ignored."},
    {"recursor", list, "recursors", "Upstream DNS server for other domains."},
    {"rejoin", boolean, "rejoin_after_leave",
     "Rejoins the cluster after a graceful leave."},
    {"retry-interval", text, "retry_interval",
     "Maximum delay between join attempts."},
    {"retry-interval-wan", text, "retry_interval_wan",
     "Maximum delay between WAN join attempts."},
    {"retry-join", list, "retry_join",
     "Agent to join at startup, with retries."},
    {"retry-join-wan", list, "retry_join_wan",
     "Server in another datacenter to join, with retries."},
    {"retry-max", whole, "retry_max",
     "Maximum number of join retries; 0 means no limit."},
    {"retry-max-wan", whole, "retry_max_wan",
     "Maximum number of WAN join retries; 0 means no limit."},
    {"segment", text, "segment", "Network segments are not supported."},
    {"serf-lan-allowed-cidrs", list, "serf_lan_allowed_cidrs",
     "Network (CIDR) allowed in the LAN gossip pool."},
    {"serf-lan-bind", text, "serf_lan", "Address to listen on for LAN gossip."},
    {"serf-lan-port", whole, "ports.serf_lan", "Port for LAN gossip."},
    {"serf-wan-allowed-cidrs", list, "serf_wan_allowed_cidrs",
     "Network (CIDR) allowed in the WAN gossip pool."},
    {"serf-wan-bind", text, "serf_wan", "Address to listen on for WAN gossip."},
    {"serf-wan-port", whole, "ports.serf_wan", "Port for WAN gossip."},
    {"server", boolean, "server", "Runs the agent as a server."},
    {"server-port", whole, "ports.server", "Port for server RPC and Raft."},
    {"syslog", boolean, "enable_syslog", "Also sends the log to syslog."},
    {"ui", boolean, "ui", "Serves the web UI."},
    {"ui-content-path", text, "ui_content_path", "URL path of the web UI."},
    {"ui-dir", text, "ui_dir", "Directory with a custom web UI."},
};

const flag* find_flag(std::string_view name) {
  for (auto& one : flags)
    if (one.name == name)
      return &one;
  return nullptr;
}

bool is_boolean(flag_kind kind) {
  return kind == flag_kind::boolean || kind == flag_kind::dev ||
         kind == flag_kind::help;
}

std::optional<bool> parse_boolean(std::string_view text) {
  constexpr std::array<std::string_view, 6> yes = {"1",    "t",    "T",
                                                   "true", "TRUE", "True"};
  constexpr std::array<std::string_view, 6> no = {"0",     "f",     "F",
                                                  "false", "FALSE", "False"};
  if (std::find(yes.begin(), yes.end(), text) != yes.end())
    return true;
  if (std::find(no.begin(), no.end(), text) != no.end())
    return false;
  return {};
}

/// The number, or what is wrong with it.
result<std::int64_t> parse_whole(std::string_view text) {
  std::int64_t x = 0;
  if (text.starts_with('+'))
    text.remove_prefix(1);
  auto [end, why] = std::from_chars(text.data(), text.data() + text.size(), x);
  if (end != text.data() + text.size() || why == std::errc::invalid_argument)
    return fail(errc::bad_input, "expected an integer");
  if (why == std::errc::result_out_of_range)
    return fail(errc::bad_input, "value out of range");
  return x;
}

/// The place in the object that a key names, made when missing.
json::value& slot(json::object& object, std::string_view key) {
  auto dot = key.find('.');
  auto first = key.substr(0, dot);
  auto& found = object[json::string_view(first.data(), first.size())];
  if (dot == key.npos)
    return found;
  if (!found.is_object())
    found = json::object();
  return slot(found.get_object(), key.substr(dot + 1));
}

json::string to_json(std::string_view text) {
  return json::string(json::string_view(text.data(), text.size()));
}

error bad_flag(std::string text) {
  return fail(errc::unsupported, std::move(text));
}

error unknown_flag(const std::string& name) {
  std::vector<std::string_view> names;
  for (auto& known : flags)
    names.push_back(known.name);
  auto message = "flag provided but not defined: -" + name;
  if (auto closest = closest_name(name, names))
    message += "\nDid you mean -" + std::string(*closest) + "?";
  return bad_flag(message);
}

status set_whole(const flag& one, const std::string& value, agent_flags& out) {
  auto x = parse_whole(value);
  if (!x)
    return bad_flag("invalid value \"" + value + "\" for flag -" +
                    std::string(one.name) + ": " + x.failure().text);
  slot(out.values, one.key) = *x;
  return {};
}

status set_boolean(const flag& one, const std::string& value,
                   agent_flags& out) {
  auto x = parse_boolean(value);
  if (!x)
    return bad_flag("invalid boolean value \"" + value + "\" for -" +
                    std::string(one.name) + ": expected true or false");
  if (one.kind == flag_kind::dev)
    out.dev_mode = *x;
  else if (one.kind == flag_kind::help)
    out.help_requested = *x;
  else
    slot(out.values, one.key) = *x;
  return {};
}

status set_flag(const flag& one, const std::string& value, agent_flags& out) {
  switch (one.kind) {
  case flag_kind::text:
    slot(out.values, one.key) = to_json(value);
    return {};
  case flag_kind::boolean:
  case flag_kind::dev:
  case flag_kind::help:
    return set_boolean(one, value, out);
  case flag_kind::whole:
    return set_whole(one, value, out);
  case flag_kind::list: {
    auto& items = slot(out.lists, one.key);
    if (!items.is_array())
      items = json::array();
    items.get_array().push_back(to_json(value));
    return {};
  }
  case flag_kind::pairs: {
    auto& pairs = slot(out.values, one.key);
    if (!pairs.is_object())
      pairs = json::object();
    auto colon = std::min(value.find(':'), value.size());
    auto rest = colon < value.size() ? value.substr(colon + 1) : "";
    pairs.get_object()[value.substr(0, colon)] = to_json(rest);
    return {};
  }
  case flag_kind::path:
    out.config_paths.push_back(value);
    return {};
  case flag_kind::fragment:
    out.hcl.push_back(value);
    return {};
  case flag_kind::format:
    out.config_format = value;
    return {};
  }
  return {};
}

std::string join_words(const std::vector<std::string>& words,
                       std::size_t from) {
  std::string out;
  for (auto i = from; i < words.size(); ++i)
    out += (i > from ? " " : "") + words[i];
  return out;
}

} // namespace

result<agent_flags> parse_agent_flags(const std::vector<std::string>& args) {
  agent_flags out;
  std::size_t at = 0;
  while (at < args.size() && args[at].size() >= 2 && args[at][0] == '-') {
    auto word = args[at++];
    if (word == "--")
      break;
    auto name = word.substr(word[1] == '-' ? 2 : 1);
    auto equals = name.find('=');
    auto value = equals == name.npos ? "" : name.substr(equals + 1);
    name = name.substr(0, equals);
    if (name.empty() || name[0] == '-')
      return bad_flag("bad flag syntax: " + word);
    auto known = find_flag(name);
    if (known == nullptr)
      return unknown_flag(name);
    if (equals == std::string::npos && is_boolean(known->kind)) {
      value = "true";
    } else if (equals == std::string::npos) {
      if (at >= args.size())
        return bad_flag("flag needs an argument: -" + name);
      value = args[at++];
    }
    if (auto done = set_flag(*known, value, out); !done)
      return done.failure();
    if (out.help_requested)
      return out;
  }
  if (at < args.size())
    return fail(errc::bad_input,
                "Unexpected extra arguments: [" + join_words(args, at) + "]");
  return out;
}

std::string flag_for(std::string_view key) {
  for (auto& one : flags)
    if (one.key == key)
      return "-" + std::string(one.name);
  return {};
}

void write_agent_usage(std::ostream& out) {
  out << "Usage: praetor agent [options]\n\n  Starts the agent and runs until "
         "it is interrupted.\n\nCommand Options\n";
  for (auto& one : flags) {
    if (one.about.empty())
      continue;
    out << "\n  -" << one.name;
    if (one.kind == flag_kind::pairs)
      out << "=<key:value>";
    else if (!is_boolean(one.kind))
      out << "=<value>";
    out << "\n     " << one.about << "\n";
  }
  out << "\nExample:\n\n  $ praetor agent -dev\n";
}

} // namespace praetor::actors

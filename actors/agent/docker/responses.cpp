#include "actors/agent/docker/responses.hpp"

#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/options.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/strings.hpp"

#include <algorithm>

namespace praetor::docker {
namespace {

using http::fields_of;
using http::member_of;
using http::text_of;
using http::truth_of;

constexpr int port_max = 65535;
constexpr int realtime_signal_min = 34;

boost::json::value parse_or_null(std::string_view text) {
  auto json = http::parse_json(text);
  return json ? *std::move(json) : boost::json::value();
}

error invalid_response() {
  return fail(errc::corrupt, "the response is not in the Engine API's format");
}

// Zero if the text is not a number up to `max`.
int number_up_to(std::string_view text, int max) {
  auto number = http::parse_uint(text);
  return number && std::cmp_less_equal(*number, max) ? static_cast<int>(*number)
                                                     : 0;
}

// IDs become a part of paths.
bool is_container_id(const std::string& id) {
  constexpr std::size_t id_bytes_max = 128;
  return !id.empty() && id.size() <= id_bytes_max && consists_of(id, "-_");
}

// Zero if the signal is unknown.
int signal_number(const std::string& text) {
  static const auto names = split_on(
      "HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM "
      "STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO "
      "PWR SYS",
      ' ');
  auto name = upper_case(text);
  if (name.starts_with("SIG"))
    name.erase(0, 3);
  if (auto found = std::ranges::find(names, name); found != names.end())
    return 1 + static_cast<int>(found - names.begin());
  const int offset = number_up_to(name.substr(name.find_first_of("+-") + 1),
                                  signal_max - realtime_signal_min);
  return name.starts_with("RTMIN")   ? realtime_signal_min + offset
         : name.starts_with("RTMAX") ? signal_max - offset
                                     : number_up_to(name, signal_max);
}

std::vector<exposed_port> decode_ports(const boost::json::value& exposed,
                                       const boost::json::value& published) {
  std::map<std::string, std::vector<model::service_address>> bindings;
  for (const auto* source : {&exposed, &published})
    for (const auto& [key, list] : fields_of(*source)) {
      auto& of_port = bindings[std::string(key)];
      for (const auto& binding : http::items_of(list))
        if (auto port = number_up_to(text_of(binding, "HostPort"), port_max))
          of_port.push_back({text_of(binding, "HostIp"), port});
    }
  std::vector<exposed_port> ports;
  for (auto& [key, list] : bindings) {
    auto parts = split_on(key, '/');
    if (auto number = number_up_to(parts[0], port_max))
      ports.push_back(
          {number, parts.size() > 1 ? parts[1] : "tcp", std::move(list)});
  }
  return ports;
}

// Prefers the network that the container was created on, so that connecting it
// to another one does not move its services.
std::string decode_address(const boost::json::value& networks,
                           const std::string& mode) {
  for (const char* field : {"IPAddress", "GlobalIPv6Address"}) {
    auto address = text_of(
        member_of(networks, mode == "default" ? "bridge" : mode), field);
    for (const auto& network : fields_of(networks))
      if (address.empty())
        address = text_of(network.value(), field);
    if (!address.empty())
      return address;
  }
  return {};
}

void decode_config(const boost::json::value& config, container& decoded) {
  const auto skipped = label_prefix.size();
  const auto& labels = member_of(config, "Labels");
  // `docker compose run` copies the labels of a service for another command.
  if (text_of(labels, "com.docker.compose.oneoff") == "True")
    return;
  for (const auto& pair : http::strings_of(member_of(config, "Env")))
    if (auto equals = pair.find('=');
        pair.starts_with(label_prefix) && equals != std::string::npos)
      decoded.variables[pair.substr(skipped, equals - skipped)] =
          pair.substr(equals + 1);
  for (const auto& label : fields_of(labels))
    if (const std::string key(label.key()); key.starts_with(label_prefix))
      decoded.labels[key.substr(skipped)] = text_of(labels, key);
  if (auto signal = signal_number(text_of(config, "StopSignal")))
    decoded.stop_signal = signal;
  if (const auto interval =
          http::number_of(member_of(config, "Healthcheck"), "Interval");
      interval > 0)
    decoded.health_interval = std::min<span>(std::chrono::nanoseconds(interval),
                                             std::chrono::hours(1));
}

} // namespace

result<std::vector<std::string>> decode_listing(std::string_view body) {
  const auto json = parse_or_null(body);
  if (!json.is_array())
    return invalid_response();
  std::vector<std::string> ids;
  for (const auto& item : json.get_array())
    if (!is_container_id(ids.emplace_back(text_of(item, "Id"))))
      return invalid_response();
  return ids;
}

result<container> decode_container(std::string_view body) {
  const auto json = parse_or_null(body);
  const auto& state = member_of(json, "State");
  const auto& config = member_of(json, "Config");
  if (!member_of(state, "Running").is_bool() || !config.is_object())
    return invalid_response();
  container decoded;
  decoded.name = trimmed(text_of(json, "Name"), "/");
  decoded.started_at = text_of(state, "StartedAt");
  decoded.is_running = truth_of(state, "Running") &&
                       !truth_of(state, "Paused") &&
                       !truth_of(state, "Restarting");
  if (auto health = text_of(member_of(state, "Health"), "Status");
      !health.empty() && health != "none")
    decoded.health = health == "healthy"    ? health_state::healthy
                     : health == "starting" ? health_state::starting
                                            : health_state::unhealthy;
  decode_config(config, decoded);
  const auto& network = member_of(json, "NetworkSettings");
  const auto mode = text_of(member_of(json, "HostConfig"), "NetworkMode");
  decoded.uses_host_network = mode == "host";
  decoded.address = decode_address(member_of(network, "Networks"), mode);
  decoded.ports = decode_ports(member_of(config, "ExposedPorts"),
                               member_of(network, "Ports"));
  return decoded;
}

result<std::optional<event>> decode_event(std::string_view line) {
  const auto json = parse_or_null(line);
  if (!json.is_object())
    return invalid_response();
  const auto type = text_of(json, "Type");
  const auto action = text_of(json, "Action");
  const auto& actor = member_of(json, "Actor");
  const auto& attributes = member_of(actor, "Attributes");
  event change;
  change.time = static_cast<wall_ns>(http::number_of(json, "timeNano"));
  if (type == "container")
    change.container_id = text_of(actor, "ID");
  else if (type == "network" && action.ends_with("connect"))
    change.container_id = text_of(attributes, "container");
  if (action == "start") {
    change.what = event::kind::started;
  } else if (action == "die" || action == "destroy") {
    change.what = event::kind::exited;
  } else if (action == "kill") {
    change.what = event::kind::signaled;
    change.signal = signal_number(text_of(attributes, "signal"));
  } else if (type != "network" && !action.starts_with("health_status") &&
             action != "pause" && action != "unpause" && action != "rename") {
    return std::optional<event>();
  }
  return is_container_id(change.container_id) ? std::optional(std::move(change))
                                              : std::nullopt;
}

} // namespace praetor::docker

#include "protocol/docker/labels.hpp"

#include "protocol/base/duration.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/health/check.hpp"
#include "protocol/health/wording.hpp"
#include "protocol/model/local_state.hpp"
#include "protocol/model/metadata.hpp"

#include <algorithm>

namespace praetor::docker {
namespace {

using model::string_map;

constexpr span check_interval_default = std::chrono::seconds(10);

// Applications have variables such as SERVICE_DB_URL for their own use, so only
// labels give metadata.
bool is_documented_setting(std::string_view key) {
  constexpr std::string_view settings[] = {"name",
                                           "id",
                                           "tags",
                                           "ignore",
                                           "check_http",
                                           "check_https",
                                           "check_ttl",
                                           "check_tcp",
                                           "check_grpc",
                                           "check_script",
                                           "check_cmd",
                                           "check_interval",
                                           "check_timeout",
                                           "check_initial_status",
                                           "check_deregister_after",
                                           "check_http_method",
                                           "check_https_method",
                                           "check_grpc_use_tls",
                                           "check_tls_skip_verify"};
  return std::ranges::count(settings, key) > 0;
}

// The settings by port, with lowercase keys. The empty port has the defaults.
std::map<std::string, string_map> settings_by_port(const container& source) {
  std::map<std::string, string_map> settings;
  for (const auto* pairs : {&source.variables, &source.labels})
    for (const auto& [name, value] : *pairs) {
      auto key = lower_case(name);
      std::string port;
      auto digits = key.find_first_not_of("0123456789");
      if (digits != 0 && digits != std::string::npos && key[digits] == '_') {
        port = key.substr(0, digits);
        key.erase(0, digits + 1);
      }
      if (pairs == &source.labels || is_documented_setting(key))
        settings[port][key] = value;
    }
  return settings;
}

bool names_service(const string_map& own, const string_map& defaults) {
  auto is_set = [&](const char* key) {
    const auto& settings = own.contains(key) ? own : defaults;
    return settings.contains(key) && !settings.at(key).empty();
  };
  return is_set("name") && !is_set("ignore");
}

std::string take_setting(string_map& settings, const char* key) {
  auto entry = settings.extract(key);
  return entry ? std::move(entry.mapped()) : std::string();
}

bool take_flag(string_map& settings, const char* key) {
  auto value = lower_case(take_setting(settings, key));
  return !value.empty() && value != "false" && value != "0";
}

error invalid_label(const std::string& key, const char* reason) {
  return bad_input(health::quote(std::string(label_prefix) + upper_case(key)) +
                   " " + reason);
}

std::vector<std::string> split_tags(const std::string& text) {
  std::vector<std::string> tags;
  for (auto& part : split_on(text, ','))
    if (!tags.empty() && tags.back().ends_with('\\'))
      tags.back().replace(tags.back().size() - 1, 1, "," + part);
    else
      tags.push_back(std::move(part));
  std::erase(tags, "");
  return tags;
}

std::optional<model::service_address> endpoint_of(const container& source,
                                                  const exposed_port& port,
                                                  const host_settings& host) {
  if (source.uses_host_network)
    return {{host.address, port.number}};
  if (host.use_container_address && !source.address.empty())
    return {{source.address, port.number}};
  if (host.use_container_address || port.published.empty())
    return std::nullopt;
  // The engine publishes once for each address family, possibly on different
  // ports. The lowest rank is the likeliest to be reachable from other hosts.
  auto rank = [&](const model::service_address& binding) {
    const auto& address = binding.address;
    return std::pair(address.starts_with("127.") || address == "::1",
                     (address.find(':') == std::string::npos) !=
                         (host.address.find(':') == std::string::npos));
  };
  auto best = std::ranges::min(port.published, {}, rank);
  if (best.address.empty() || model::is_any_address(best.address))
    best.address = host.address;
  return best;
}

// As in Registrator, only the first kind of check applies. Running the others
// too could fail an instance that has always been healthy.
std::string ignored_checks(string_map settings) {
  std::vector<std::string> labels;
  for (const std::string kind : {"http", "https", "ttl", "tcp", "grpc"})
    if (take_flag(settings, ("check_" + kind).c_str()))
      labels.push_back("SERVICE_CHECK_" + upper_case(kind));
  if (labels.size() < 2)
    return {};
  const std::vector ignored(labels.begin() + 1, labels.end());
  return labels.front() + " overrides " + join_with(ignored, " and ");
}

// The result has no kind if the settings define no check.
result<model::check_definition> take_check(string_map& settings,
                                           const model::service& instance) {
  for (const char* key : {"check_script", "check_cmd"})
    if (!take_setting(settings, key).empty())
      return invalid_label(key, "is not allowed; use a HEALTHCHECK instead");
  model::check_definition check;
  check.id = "service:" + instance.id;
  check.interval = check_interval_default;
  span ttl{};
  for (auto [key, field] :
       {std::pair{"check_interval", &check.interval},
        {"check_timeout", &check.timeout},
        {"check_ttl", &ttl},
        {"check_deregister_after", &check.deregister_after}})
    if (auto text = take_setting(settings, key); !text.empty()) {
      auto duration = parse_duration(text);
      if (!duration || *duration < span{})
        return invalid_label(key, "must be a duration, such as 10s");
      *field = *duration;
    }
  check.status = take_setting(settings, "check_initial_status");
  check.tls_skip_verify = take_flag(settings, "check_tls_skip_verify");
  check.grpc_use_tls = take_flag(settings, "check_grpc_use_tls");
  const bool is_tcp = take_flag(settings, "check_tcp");
  const bool is_grpc = take_flag(settings, "check_grpc");
  const auto target =
      health::join_host_port(instance.address, std::to_string(instance.port));
  for (const char* scheme : {"https", "http"}) {
    const auto key = std::string("check_") + scheme;
    auto path = take_setting(settings, key.c_str());
    auto method = take_setting(settings, (key + "_method").c_str());
    if (path.empty())
      continue;
    // Anything else could change the URL's host or port.
    if (!path.starts_with('/'))
      return invalid_label(key, "must begin with a slash");
    check.http = std::string(scheme).append("://").append(target).append(path);
    check.method = std::move(method);
  }
  if (!check.http.empty())
    return check;
  if (ttl > span{}) {
    check.ttl = ttl;
    check.interval = {};
  } else if (is_tcp) {
    check.tcp = target;
  } else if (is_grpc) {
    check.grpc = target;
  }
  return check;
}

// A TTL check has its status saved. This one never expires, because silence
// from the engine is no evidence about the container.
model::check_definition mirrored_healthcheck(const std::string& service_id,
                                             health_state state) {
  model::check_definition check;
  check.id = healthcheck_prefix + service_id;
  check.name = "Docker HEALTHCHECK";
  check.ttl = health::wait_max;
  check.status = state == health_state::healthy ? model::check_status::passing
                                                : model::check_status::critical;
  return check;
}

result<container_service> service_at(const container& source,
                                     const exposed_port& port,
                                     const model::service_address& endpoint,
                                     string_map settings,
                                     const host_settings& host) {
  container_service service;
  auto& [instance, checks, token, sidecar] = service.definition;
  token = host.token;
  instance.address = endpoint.address;
  instance.port = endpoint.port;
  instance.name = take_setting(settings, "name");
  instance.tags = split_tags(take_setting(settings, "tags"));
  instance.id = take_setting(settings, "id");
  service.has_default_id = instance.id.empty();
  if (service.has_default_id)
    instance.id = host.node + ":" + source.name + ":" +
                  std::to_string(port.number) +
                  (port.protocol == "tcp" ? "" : ":" + port.protocol);
  if (port.protocol != "tcp")
    instance.tags.push_back(port.protocol);
  service.warning = ignored_checks(settings);
  auto check = take_check(settings, instance);
  if (!check)
    return check.failure();
  if (!std::string_view(model::kind_of(*check)).empty())
    checks.push_back(*std::move(check));
  if (source.health != health_state::none)
    checks.push_back(mirrored_healthcheck(instance.id, source.health));
  settings.erase("ignore");
  for (const auto& [key, value] : settings)
    if (!model::metadata_fault(string_map{{key, value}}).empty())
      return invalid_label(key, "is too long or not a valid metadata key");
  instance.meta = std::move(settings);
  return service;
}

} // namespace

result<std::vector<container_service>> services_of(const std::string& id,
                                                   const container& source,
                                                   const host_settings& host) {
  std::vector<container_service> services;
  auto by_port = settings_by_port(source);
  const auto& defaults = by_port[""];
  bool is_named = false;
  std::size_t bytes = 0;
  for (const auto& [port, settings] : by_port) {
    is_named |= names_service(settings, defaults);
    for (const auto& [key, value] : settings)
      bytes += label_prefix.size() + key.size() + value.size();
  }
  if (!is_named)
    return services;
  if (bytes > label_bytes_max)
    return bad_input("its SERVICE_* labels and variables exceed " +
                     std::to_string(label_bytes_max) + " bytes");
  std::vector<std::pair<const exposed_port*, model::service_address>> reachable;
  for (const auto& port : source.ports)
    if (auto endpoint = endpoint_of(source, port, host))
      reachable.emplace_back(&port, *std::move(endpoint));
  if (reachable.empty())
    return bad_input(host.use_container_address || source.uses_host_network
                         ? "it has no exposed port or no address"
                         : "it has no published port");
  for (const auto& [port, endpoint] : reachable) {
    const auto number = std::to_string(port->number);
    auto settings = by_port[number];
    if (!names_service(settings, defaults))
      continue;
    if (services.size() == container_services_max)
      return bad_input("it has more than " +
                       std::to_string(container_services_max) + " services");
    if (reachable.size() > 1 && !settings.contains("name"))
      settings["name"] = defaults.at("name") + "-" + number;
    settings[container_key] = id;
    settings[started_key] = source.started_at;
    settings.insert(defaults.begin(), defaults.end());
    auto service =
        service_at(source, *port, endpoint, std::move(settings), host);
    if (!service)
      return service.failure();
    services.push_back(*std::move(service));
  }
  if (services.empty() && !names_service({}, defaults))
    return bad_input("no port that its labels name is reachable; they must "
                     "name the container's port, not the host's");
  return services;
}

} // namespace praetor::docker

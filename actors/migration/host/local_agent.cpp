#include "actors/migration/host/local_agent.hpp"

#include "actors/config/local_api.hpp"
#include "http/client/json.hpp"
#include "http/json/members.hpp"
#include "http/record_path.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/model/migration/migration.hpp"

#include <algorithm>
#include <boost/json.hpp>

namespace praetor::actors::host_move {
namespace {

using http::fields_of;
using http::items_of;
using http::member_of;
using http::text_of;

constexpr std::chrono::seconds local_request_timeout{10};
constexpr std::size_t mirrored_addresses_max = 5;

// CONSUL_HTTP_ADDR is ignored: during a migration, it often names a server.
http::client::settings
local_api_settings(const http::cli::host_move_options& options,
                   const agent_files& files) {
  auto api = options.api;
  if (api.token.empty())
    api.token = files.agent_token;
  if (options.has_address)
    return api;
  const auto& config = files.config;
  auto local = find_local_api(config);
  api.scheme = local.scheme;
  api.host = local.host_and_port;
  api.socket_path = local.socket_path;
  api.path_prefix.clear();
  api.uses_proxy = false;
  // The connection stays on this host, and no file has the CA of a certificate
  // from auto_encrypt.
  api.verify = api.verify && !api.authorities.empty();
  if (api.client_cert.empty()) {
    api.client_cert = config.tls.https.cert_file;
    api.client_key = config.tls.https.key_file;
  }
  return api;
}

model::host_health
summarize_health(const boost::json::value& services,
                 const std::vector<boost::json::value>& checks) {
  model::host_health health{{"", "passing"}};
  for (const auto& service : fields_of(services))
    health[service.key()] = "passing";
  for (const auto& check : checks) {
    auto owner = health.find(text_of(check, "ServiceID"));
    if (owner != health.end() &&
        model::is_worse_status(text_of(check, "Status"), owner->second))
      owner->second = text_of(check, "Status");
  }
  return health;
}

} // namespace

local_agent::local_agent(const http::cli::host_move_options& options,
                         const agent_files& files)
    : api_(local_api_settings(options, files)), node_(files.config.node_name) {}

result<boost::json::value> local_agent::get(const std::string& target) const {
  return http::client::json_body(
      api_.call({.target = target, .timeout = local_request_timeout}));
}

result<model::host_health> local_agent::health() const {
  auto services = get("/v1/agent/services");
  auto checks = services ? get("/v1/agent/checks") : services;
  if (!checks)
    return checks.failure();
  std::vector<boost::json::value> list;
  for (const auto& check : fields_of(*checks))
    if (member_of(member_of(check.value(), "Definition"), "TagsWhenPassing")
            .is_null())
      list.push_back(check.value());
  return summarize_health(*services, list);
}

status local_agent::verify(const model::host_health& before) const {
  auto own = health();
  if (!own)
    return own.failure();
  auto node = get("/v1/catalog/node/" + http::encode_name(node_));
  auto listed =
      node ? get("/v1/health/node/" + http::encode_name(node_)) : node;
  if (!listed)
    return listed.failure();
  auto checks = items_of(*listed);
  // The mirror's copy of the former agent has no check with this ID.
  if (std::ranges::none_of(checks, [](const auto& check) {
        return text_of(check, "CheckID") == "serfHealth" &&
               text_of(check, "Status") == "passing";
      }))
    return fail(errc::unavailable,
                "the catalog does not list " + node_ +
                    " as alive, or the token lacks node:read");
  if (auto worse = model::health_regressions(before, *own); !worse.empty())
    return fail(errc::unavailable, join_with(worse, ", "));
  auto worse = model::health_regressions(
      before, summarize_health(member_of(*node, "Services"), checks));
  if (!worse.empty())
    return fail(errc::unavailable, "in the catalog, " + join_with(worse, ", "));
  return {};
}

result<std::vector<std::string>> local_agent::mirrored_addresses() const {
  auto listed =
      get(std::string("/v1/health/state/passing?stale&filter=CheckID%3D%3D") +
          model::mirrored_health_check);
  if (!listed)
    return listed.failure();
  // The servers were mirrored before any host.
  std::multimap<std::uint64_t, std::string> by_age;
  for (const auto& check : items_of(*listed))
    if (text_of(check, "Node") != node_)
      by_age.emplace(http::number_of(check, "CreateIndex"),
                     text_of(check, "Node"));
  std::vector<std::string> addresses;
  for (const auto& [index, name] : by_age) {
    auto node = get("/v1/catalog/node/" + http::encode_name(name) + "?stale");
    if (!node)
      return node.failure();
    addresses.push_back(text_of(member_of(*node, "Node"), "Address"));
    if (addresses.size() == mirrored_addresses_max)
      break;
  }
  return addresses;
}

result<std::vector<std::string>> local_agent::sessions() const {
  // Without the permission, the list would be empty instead of an error.
  const boost::json::object permission{
      {"Resource", "session"}, {"Segment", node_}, {"Access", "read"}};
  auto decisions = http::client::json_body(
      api_.call({.method = "POST",
                 .path = "/v1/internal/acl/authorize",
                 .body = "[" + boost::json::serialize(permission) + "]",
                 .timeout = local_request_timeout}));
  if (decisions)
    for (const auto& decision : items_of(*decisions))
      if (!http::truth_of(decision, "Allow"))
        return fail(errc::denied, "the token lacks session:read");
  auto listed = get("/v1/session/node/" + http::encode_name(node_));
  if (!listed)
    return listed.failure();
  std::vector<std::string> names;
  for (const auto& session : items_of(*listed)) {
    auto name = text_of(session, "Name");
    names.push_back(name.empty() ? text_of(session, "ID") : '"' + name + '"');
  }
  return names;
}

result<std::vector<std::string>> local_agent::sole_instances() const {
  auto services = get("/v1/agent/services");
  if (!services)
    return services.failure();
  std::set<std::string> names;
  for (const auto& service : fields_of(*services))
    names.insert(text_of(service.value(), "Service"));
  std::vector<std::string> sole;
  for (const auto& name : names) {
    auto instances =
        get("/v1/health/service/" + http::encode_name(name) + "?stale");
    if (!instances)
      return instances.failure();
    std::string here = "critical";
    std::string elsewhere = here;
    for (const auto& instance : items_of(*instances)) {
      std::string worst = "passing";
      for (const auto& check : items_of(member_of(instance, "Checks")))
        if (model::is_worse_status(text_of(check, "Status"), worst))
          worst = text_of(check, "Status");
      auto& best = text_of(member_of(instance, "Node"), "Node") == node_
                       ? here
                       : elsewhere;
      if (model::is_worse_status(best, worst))
        best = worst;
    }
    if (model::is_worse_status(elsewhere, here))
      sole.push_back(name);
  }
  return sole;
}

bool local_agent::has_proxies() const {
  auto services = get("/v1/agent/services");
  return services &&
         std::ranges::any_of(fields_of(*services), [](const auto& service) {
           return !text_of(service.value(), "Kind").empty();
         });
}

} // namespace praetor::actors::host_move

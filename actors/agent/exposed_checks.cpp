// Checks of a service that only its sidecar can reach. The sidecar opens a port
// for the path of each, and the agent probes there.

#include "actors/agent/agent.hpp"
#include "actors/base/log_line.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/messages/job_board.hpp"
#include "http/json/read.hpp"
#include "protocol/health/wording.hpp"

#include <cstdlib>

namespace praetor::actors {
namespace {

constexpr job_kind exposed_checks_job{
    .name = "exposed-checks",
    .problem = "No port is free to expose a check",
    .advice = "Raise ports.expose_max_port and restart the agent.",
    .grace = {}};

constexpr std::string_view plain_http = "http://";

// "HOST:PORT" and what follows it. A proxy cannot look into TLS.
std::optional<std::pair<std::string, std::string>>
split_target(const model::check_definition& check) {
  bool is_grpc = !check.grpc.empty() && !check.grpc_use_tls;
  if (!is_grpc && !check.http.starts_with(plain_http))
    return {};
  auto text = is_grpc ? check.grpc : check.http.substr(plain_http.size());
  auto end = std::min(text.find_first_of("/?"), text.size());
  return std::pair(text.substr(0, end), text.substr(end));
}

std::optional<model::exposed_path>
path_of_check(const model::check_definition& check) {
  auto target = split_target(check);
  if (!target)
    return {};
  auto place = health::split_host_port(target->first);
  auto path = target->second.substr(0, target->second.find('?'));
  bool is_grpc = !check.grpc.empty();
  return model::exposed_path{0,
                             is_grpc        ? "/grpc.health.v1.Health/Check"
                             : path.empty() ? "/"
                                            : path,
                             place ? std::atoi(place->port.c_str()) : 80,
                             is_grpc ? "http2" : "http", true};
}

std::map<std::string, exposed_check> wanted_checks(const agent_state& state) {
  std::map<std::string, const model::service*> sidecars; // by their instance
  for (auto& id : state.local.proxies) {
    auto& one = state.local.services.at(id);
    if (auto& proxy = *one.definition.service.proxy;
        proxy.expose_json.decode().checks && !proxy.destination_id.empty())
      sidecars[proxy.destination_id] = &one.definition.service;
  }
  std::map<std::string, exposed_check> out;
  if (sidecars.empty())
    return out;
  auto& own = state.context->config().addresses.advertise;
  for (auto& [id, one] : state.local.checks)
    if (auto found = sidecars.find(one.record.service_id);
        found != sidecars.end() &&
        // ACLs guard the name of a proxy's destination, and not its ID.
        found->second->proxy->destination_name == one.record.service_name)
      if (auto path = path_of_check(one.definition.open())) {
        auto& proxy = *found->second;
        out[id] = {proxy.id, proxy.address.empty() ? own : proxy.address,
                   *path};
      }
  return out;
}

} // namespace

void expose_checks(agent_ptr self) {
  auto& state = self->state;
  auto& ports = state.context->config().ports;
  auto& now = state.exposed_checks;
  auto before = std::exchange(now, {});
  std::set<int> taken;
  for (auto& [id, one] : before)
    taken.insert(one.path.listener_port);
  int next = ports.expose_min;
  auto& jobs = state.context->published->jobs;
  jobs.forget(exposed_checks_job);
  for (auto& [id, one] : wanted_checks(state)) {
    while (taken.contains(next))
      ++next;
    auto known = before.find(id);
    one.path.listener_port =
        known == before.end() ? next++ : known->second.path.listener_port;
    if (one.path.listener_port <= ports.expose_max) {
      now[id] = one;
      continue;
    }
    jobs.fail(exposed_checks_job, id);
    log::warn("agent: failed to expose check: no free port in the range; "
              "raise ports.expose_max_port: check={}",
              id);
  }
  for (auto& [id, one] : now)
    if (auto old = before.extract(id); old.empty() || old.mapped() != one)
      start_checker(self, id);
  for (auto& [id, exposed] : now)
    state.core.set_exposed_port(id, exposed.path.listener_port);
  for (auto& [id, exposed] : before) {
    state.core.set_exposed_port(id, 0);
    start_checker(self, id);
  }
}

model::packed_definition as_probed(const agent_state& state,
                                   const std::string& id) {
  auto& given = state.local.checks.at(id).definition;
  auto found = state.exposed_checks.find(id);
  if (found == state.exposed_checks.end())
    return given;
  auto check = given.open();
  auto target = split_target(check);
  if (!target)
    return given;
  auto moved =
      host_and_port(found->second.address, found->second.path.listener_port) +
      target->second;
  if (check.grpc.empty())
    check.http = std::string(plain_http) + moved;
  else
    check.grpc = moved;
  return model::packed_definition(check);
}

model::service with_exposed_checks(const agent_state& state,
                                   model::service proxy) {
  for (auto& [id, one] : state.exposed_checks) {
    if (one.proxy != proxy.id)
      continue;
    auto all = http::parse_json(proxy.proxy->expose_json.text);
    if (!all || !all->is_object())
      continue;
    auto& paths = all->get_object()["Paths"];
    (paths.is_array() ? paths.get_array() : paths.emplace_array())
        .push_back({{"ListenerPort", one.path.listener_port},
                    {"Path", one.path.path},
                    {"LocalPathPort", one.path.local_path_port},
                    {"Protocol", one.path.protocol},
                    {"ParsedFromCheck", true}});
    proxy.proxy.edit()->expose_json.text = http::canonical_json(*all);
  }
  return proxy;
}

} // namespace praetor::actors

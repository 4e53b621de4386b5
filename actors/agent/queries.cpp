// Reads of the local services and checks, for the API and for the components.

#include "actors/agent/agent.hpp"

#include "http/pattern.hpp"
#include "http/records/agent/connect.hpp"
#include "http/records/agent/services.hpp"
#include "http/xds/versions.hpp"

namespace praetor::actors {
namespace {

// The service as the API shows it; empty if it is not registered.
std::optional<model::service>
visible_service(const agent_state& state,
                const http::agent::get_service& query) {
  auto found = state.local.services.find(query.id);
  if (found == state.local.services.end())
    return std::nullopt;
  auto& registration = found->second;
  auto service = with_exposed_checks(state, registration.definition.service);
  if (query.as_registered && registration.own_proxy) {
    auto proxy = *registration.own_proxy;
    // Only the agent knows the ports of exposed checks.
    if (service.proxy != registration.definition.service.proxy)
      proxy.expose_json = service.proxy->expose_json;
    service.proxy = std::move(proxy);
  }
  return service;
}

bool is_service_unchanged(const agent_state& state,
                          const http::agent::get_service& query) {
  auto service = visible_service(state, query);
  return service && http::service_content_hash(*service) == query.hash;
}

http::rendered_ptr service_response(const agent_state& state,
                                    const http::agent::get_service& query,
                                    bool pretty) {
  auto service = visible_service(state, query);
  if (!service)
    return http::error_reply(404, "unknown service ID: " + query.id);
  auto response = std::make_shared<http::rendered>(
      *http::render_local_service(*service, state.node.datacenter, pretty));
  if (service->proxy) {
    auto config = state.context->current_config();
    response->headers.push_back({http::xds::xds_ports_header,
                                 std::to_string(config->ports.grpc) + " " +
                                     std::to_string(config->ports.grpc_tls)});
  }
  return response;
}

const char* xds_stream_status(const proxy_report& stream) {
  if (stream.id.empty())
    return "disconnected";
  if (!stream.refusal.empty())
    return "refused";
  return stream.is_up_to_date ? "up-to-date" : "behind";
}

} // namespace

agent_reply get_local_service(agent_ptr self,
                              const http::agent::get_service& query,
                              bool pretty, client_id client) {
  auto& state = self->state;
  if (query.hash.empty() || !is_service_unchanged(state, query))
    return answer_now(self, service_response(state, query, pretty));
  auto lease =
      state.service_query_quota.acquire(client, request_units(query.id.size()));
  if (!lease)
    return answer_now(
        self,
        http::error_reply(429, "too many blocking queries: the limit of " +
                                   std::to_string(service_queries_max) +
                                   " is reached"));
  auto promise = answer_later(self);
  auto ticket = state.next_ticket++;
  auto timeout =
      state.context->time->remind(self, query.wait, at::timeout::value, ticket);
  state.service_queries[ticket] = {promise, query, pretty, timeout, lease};
  return promise;
}

void wake_service_queries(agent_state& state) {
  auto& queries = state.service_queries;
  for (auto entry = queries.begin(); entry != queries.end();) {
    auto& query = entry->second;
    if (is_service_unchanged(state, query.request)) {
      ++entry;
      continue;
    }
    query.promise.deliver(service_response(state, query.request, query.pretty));
    state.context->time->cancel(query.timeout);
    entry = queries.erase(entry);
  }
}

void on_service_query_timeout(agent_state& state, std::uint64_t ticket) {
  if (auto entry = state.service_queries.extract(ticket)) {
    auto& query = entry.mapped();
    query.promise.deliver(service_response(state, query.request, query.pretty));
  }
}

http::rendered_ptr list_local_proxies(const agent_state& state, bool pretty) {
  auto streams = state.context->proxies->by_id();
  std::vector<http::proxy_status> proxies;
  for (auto& [id, registration] : state.local.services) {
    auto& service = registration.definition.service;
    if (service.kind.empty())
      continue;
    auto& stream = streams[id];
    proxies.push_back({state.local.node, &service, xds_stream_status(stream),
                       stream.address, stream.refusal});
  }
  return http::render_proxy_statuses(proxies, pretty);
}

local_summary summarize(const agent_state& state) {
  local_summary summary;
  summary.node = state.node;
  summary.service_ids.reserve(state.local.services.size());
  for (auto& [id, registration] : state.local.services)
    summary.service_ids.push_back(id);
  summary.has_proxies = !state.local.proxies.empty();
  summary.checks = state.local.checks.size();
  for (auto& [id, check] : state.local.checks) {
    auto& status = check.record.status;
    summary.ttl_checks += check.definition.ttl() > span{} ? 1 : 0;
    summary.passing_checks += status == model::check_status::passing ? 1 : 0;
    summary.warning_checks += status == model::check_status::warning ? 1 : 0;
    summary.critical_checks += status == model::check_status::critical ? 1 : 0;
  }
  summary.acl_blocked_records = state.blocked.size();
  return summary;
}

bool is_event_target(const agent_state& state, const model::user_event& event) {
  std::vector<const model::service*> services;
  services.reserve(state.local.services.size());
  for (auto& [id, registration] : state.local.services)
    services.push_back(&registration.definition.service);
  return model::concerns(event, state.local.node, services,
                         http::compile_pattern);
}

} // namespace praetor::actors

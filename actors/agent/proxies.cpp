// Tells which proxies are connected, behind, or have refused a configuration.

#include "actors/agent/mesh.hpp"
#include "actors/agent/orders.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/json/write.hpp"
#include "http/replies.hpp"

namespace praetor::actors {
namespace {

void write_proxy(http::json_writer& json, const std::string& node,
                 const model::service& proxy, const char* status,
                 const proxy_report& report) {
  auto& stands_for = proxy.proxy->destination_name;
  json.begin_object();
  json.field("Node", node);
  json.field("ID", proxy.id);
  json.field("Kind", proxy.kind);
  json.field("Service", stands_for.empty() ? proxy.name : stands_for);
  json.field("Status", status);
  json.field("Address", report.address);
  json.field("Error", report.refusal);
  json.end_object();
}

http::rendered_ptr render_own_proxies(const agent_state& state, bool pretty) {
  auto connected = state.parts->proxies->by_id();
  std::string body;
  http::json_writer json(body, pretty);
  json.begin_array();
  for (auto& [id, one] : state.local.services) {
    if (one.definition.service.kind.empty())
      continue;
    auto& report = connected[id];
    write_proxy(json, state.local.node, one.definition.service,
                report.id.empty()         ? "disconnected"
                : !report.refusal.empty() ? "refused"
                : report.is_up_to_date    ? "up-to-date"
                                          : "behind",
                report);
  }
  json.end_array();
  return http::json_reply(std::move(body), pretty);
}

http::rendered_ptr render_all_proxies(const storage::catalog_table& catalog,
                                      const order_outcomes& all, bool pretty) {
  std::string body;
  http::json_writer json(body, pretty);
  json.begin_array();
  for (auto& [node, told] : all) {
    if (auto list = http::parse_json(told.body); list && told.status == 200) {
      for (auto& one : http::items_of(*list))
        json.raw(http::canonical_json(one));
      continue;
    }
    proxy_report none;
    none.refusal =
        told.status == 0 ? "the proxy's agent did not respond" : told.body;
    for (auto& one : catalog.services_of_node(node))
      if (!one->kind.empty())
        write_proxy(json, node, *one, "unknown", none);
  }
  json.end_array();
  return http::json_reply(std::move(body), pretty);
}

} // namespace

agent_reply report_proxies(agent_ptr self,
                           const http::agent::list_proxies& asked,
                           bool pretty) {
  if (!asked.of_all)
    return answer_now(self, render_own_proxies(self->state, pretty));
  auto newest = self->state.parts->readers->newest().shared();
  open_order made;
  made.target = "/v1/agent/connect/proxies";
  newest->catalog.each_service_from("", [&](auto&, auto& one) {
    if (!one->kind.empty())
      made.outcomes[one->node];
    return true;
  });
  made.render = [=](const order_outcomes& all) {
    return render_all_proxies(newest->catalog, all, pretty);
  };
  return announce_order(self, std::move(made));
}

} // namespace praetor::actors

#include "http/routes/orders.hpp"

#include "http/routes/routes.hpp"
#include "http/uri.hpp"
#include "protocol/model/metadata.hpp"

#include <climits>

namespace praetor::http::routes {
namespace {

using order_verb = agent::order::verb_of;

action give_order(const call& c, agent::order what) {
  what.node = c.from.query_value("node");
  what.service_id = c.from.query_value("service-id");
  if (what.node.empty())
    return refuse(400, "Missing node");
  // An empty variable in a script must not mean the whole node.
  if (what.service_id.empty() &&
      (c.from.has_query("service-id") || what.verb == order_verb::weights))
    return refuse(400, "Missing service-id");
  if (auto other = other_datacenter(c.from, c.node))
    return *other;
  return agent_action{std::move(what), pretty(c)};
}

} // namespace

std::string target_of(const agent::order& what) {
  std::string out = "/v1/operator/node/";
  if (what.verb == order_verb::deregister)
    out += "deregister?";
  else if (what.verb == order_verb::weights)
    out += "weights?if-passing=" + std::to_string(what.weights.passing) +
           "&if-warning=" + std::to_string(what.weights.warning) + "&";
  else
    out += "maintenance?reason=" + encode_query(what.reason) +
           (what.enable ? "&enable=true&" : "&enable=false&");
  if (!what.service_id.empty())
    out += "service-id=" + encode_query(what.service_id) + "&";
  return out + "node=" + encode_query(what.node);
}

namespace {

action order_deregister(const call& c) {
  return give_order(c, {.verb = order_verb::deregister});
}

action order_maintenance(const call& c) {
  auto is_on = parse_bool(c.from.query_value("enable"));
  if (!is_on)
    return refuse(400, "Invalid value for enable: must be true or false");
  return give_order(c, {.enable = *is_on,
                        .reason = std::string(c.from.query_value("reason"))});
}

action order_weights(const call& c) {
  agent::order what{.verb = order_verb::weights};
  for (auto [name, to] : {std::pair("if-passing", &what.weights.passing),
                          std::pair("if-warning", &what.weights.warning)}) {
    auto number = parse_uint(c.from.query_value(name));
    if (!number)
      return refuse(400, "Invalid value for " + std::string(name) +
                             ": must be an integer");
    *to = static_cast<int>(std::min<std::uint64_t>(*number, INT_MAX));
  }
  if (auto fault = model::weights_fault(what.weights); !fault.empty())
    return refuse(400, "Invalid Weights: " + fault);
  return give_order(c, std::move(what));
}

action internal_order(const call& c) {
  agent::order_step step{std::string(c.rest), c.node.node_name, 0, c.from.body};
  if (c.from.has_query("status")) {
    auto status = parse_uint(c.from.query_value("status"));
    if (!status || *status < 200 || *status > 599)
      return refuse(400, "Invalid status: must be from 200 to 599");
    step.status = static_cast<int>(*status);
  }
  return agent_action{std::move(step)};
}

constexpr auto orders_rows = std::to_array({
    route(
        "/v1/internal/order/{id}", internal_order, preset::standard,
        {{"PUT", "Fetch a node operation or report its result (used by agents)",
          "text", "status", "bytes", "404"}}),
    route("/v1/operator/node/deregister", order_deregister,
          preset::operator_api.with(trait::node_command),
          {{"PUT", "Deregister any node or instance", "nothing",
            "dc,node,service-id", "", "404,409"}}),
    route("/v1/operator/node/maintenance", order_maintenance,
          preset::operator_api.with(trait::node_command),
          {{"PUT", "Set the maintenance mode of any node or instance",
            "nothing", "dc,node,service-id,enable,reason", "", "404,409"}}),
    route("/v1/operator/node/weights", order_weights,
          preset::operator_api.with(trait::node_command),
          {{"PUT", "Set the weights of any instance", "object,nothing",
            "dc,node,service-id,if-passing,if-warning", "", "404,409"}}),
});

} // namespace

const route_rows orders_routes = orders_rows;

} // namespace praetor::http::routes

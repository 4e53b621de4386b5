// /v1/event/

#include "http/pattern.hpp"
#include "http/routes/routes.hpp"

namespace praetor::http::routes {
namespace {

action event_fire(const call& c) {
  if (c.rest.empty())
    return refuse(400, "Missing name");
  model::user_event event;
  event.name = c.rest;
  event.node_filter = c.from.query_value("node");
  event.service_filter = c.from.query_value("service");
  event.tag_filter = c.from.query_value("tag");
  event.payload = c.from.body;
  if (auto ok = model::check_filters(event, compile_pattern); !ok)
    return refuse(500, ok.failure().text);
  if (auto other = other_datacenter(c.from, c.node))
    return *other;
  event.id = c.node.make_id();
  if (auto ok = model::check_size(event); !ok)
    return refuse(413, ok.failure().text);
  return agent_action{agent::fire_event{std::move(event)}, pretty(c)};
}

action event_list(const call& c) {
  auto waits = parse_waiting(c.from, c.node);
  if (auto* refused = std::get_if<rendered_ptr>(&waits))
    return reply(*refused);
  auto& options = std::get<read_options>(waits);
  agent::list_events asked;
  asked.name = c.from.query_value("name");
  asked.index = options.index;
  // Nothing is jittered or shortened here, and who names no time waits long.
  asked.wait =
      c.from.query_value("wait").empty() ? c.node.wait_max : options.wait;
  return agent_action{std::move(asked), pretty(c)};
}

constexpr auto event_rows = std::to_array({
    route("/v1/event/fire/{name}", event_fire,
          preset::global_data.with(body_class::event),
          {{"PUT", "Fire an event", "object", "node,service,tag,dc", "bytes"}}),
    route("/v1/event/list", event_list, preset::global_data,
          {{"GET", "List the latest events", "array", "name,index,wait", "",
            "429"}}),
});

} // namespace

const route_rows event_routes = event_rows;

} // namespace praetor::http::routes

// /v1/coordinate/

#include "http/records/decode.hpp"
#include "http/routes/reads.hpp"

namespace praetor::http::routes {
namespace {

action read_places(const call& c, model::query_kind kind) {
  auto asked = read(c, kind, {.tells_consistency = false});
  auto* out = std::get_if<read_action>(&asked);
  if (out && c.from.has_query("segment"))
    out->query.segment = c.from.query_value("segment");
  // Records of this kind are not filtered.
  if (out)
    out->query.filter.clear();
  return asked;
}

action coordinate_datacenters(const call& c) {
  return agent_action{agent::datacenter_coordinates{}, pretty(c)};
}

action coordinate_nodes(const call& c) {
  return read_places(c, model::query_kind::coordinate_list);
}

action coordinate_node(const call& c) {
  return read_places(c, model::query_kind::coordinate_node);
}

action coordinate_update(const call& c) {
  auto given = read_coordinate_update(c.from.body);
  if (!given)
    return decode_failed(given.failure());
  if (auto other = other_datacenter(given->datacenter.empty()
                                        ? std::string(c.from.query_value("dc"))
                                        : given->datacenter,
                                    c.node))
    return *other;
  if (!model::is_valid(given->where.place))
    return refuse(500, "invalid coordinate");
  if (given->dimensions != model::coordinate_dimensions)
    return refuse(500, "incompatible coordinate");
  return agent_action{agent::update_coordinate{std::move(given->where)}};
}

template <action (*Handler)(const call&)>
action if_coordinates_enabled(const call& c) {
  if (c.node.disables_coordinates)
    return refuse(401, "Coordinate support disabled");
  return Handler(c);
}

constexpr auto coordinate_rows = std::to_array({
    route("/v1/coordinate/datacenters",
          if_coordinates_enabled<coordinate_datacenters>, preset::node_data,
          {{"GET", "List the coordinates of servers by datacenter", "array"}}),
    route("/v1/coordinate/node/{node}", if_coordinates_enabled<coordinate_node>,
          preset::node_data.with(path_name::record),
          {{"GET", "Read the coordinates of a node", "array:Coordinate",
            "+read", "", "404"}}),
    route("/v1/coordinate/nodes", if_coordinates_enabled<coordinate_nodes>,
          preset::node_data,
          {{"GET", "List the coordinates of nodes", "array:Coordinate",
            "+read"}}),
    route(
        "/v1/coordinate/update", if_coordinates_enabled<coordinate_update>,
        preset::node_data,
        {{"PUT", "Set the coordinates of a node", "nothing", "dc", "object"}}),
});

} // namespace

const route_rows coordinate_routes = coordinate_rows;

} // namespace praetor::http::routes

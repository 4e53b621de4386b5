// /v1/internal/: what Consul's own web view asks for

#include "http/routes/paging.hpp"
#include "http/routes/reads.hpp"

namespace praetor::http::routes {
namespace {

using model::query_kind;

constexpr read_rules quiet = {.tells_consistency = false};

action of_form(action asked, read_form form) {
  if (auto* read = std::get_if<read_action>(&asked))
    read->form = form;
  return asked;
}

action paged_list(const call& c, query_kind kind) {
  return with_page_options(
      c, of_form(read(c, kind, quiet), read_form::instance_health));
}

action own_federation(const call& c, read_form form, const read_rules& rules) {
  // Proxies name a datacenter to get its gateways alone.
  bool is_stored =
      c.node.stores_federation_states &&
      (form != read_form::mesh_gateways || !c.from.has_query("dc"));
  auto kind =
      is_stored ? query_kind::federation_states : query_kind::service_dump;
  auto asked = of_form(read(c, kind, rules), form);
  if (auto* wanted = std::get_if<read_action>(&asked)) {
    wanted->datacenter = c.node.datacenter;
    if (!is_stored)
      wanted->query.name = "mesh-gateway";
    // States are for operators; gateways alone are for who may read them.
    wanted->query.for_operators = form != read_form::mesh_gateways;
  }
  return asked;
}

action internal_ui_nodes(const call& c) {
  if (c.from.has_query("paged"))
    return paged_list(c, query_kind::node_dump);
  return read(c, query_kind::node_dump, quiet);
}

action internal_ui_node(const call& c) {
  return read(c, query_kind::node_info,
              {.missing = "Missing node name", .tells_consistency = false});
}

action internal_ui_services(const call& c) {
  if (c.from.has_query("paged"))
    return paged_list(c, query_kind::service_dump);
  return of_form(read(c, query_kind::service_dump, quiet),
                 c.from.has_query("instance-health")
                     ? read_form::instance_health
                     : read_form::summaries);
}

action internal_ui_overview(const call& c) {
  return of_form(read(c, query_kind::node_dump, quiet), read_form::overview);
}

action internal_ui_failures(const call& c) {
  return read(c, query_kind::failures, quiet);
}

action internal_ui_gateway_services(const call& c) {
  auto asked = of_form(
      read(c, query_kind::gateway_dump,
           {.missing = "Missing gateway name", .tells_consistency = false}),
      read_form::summaries);
  if (auto* wanted = std::get_if<read_action>(&asked)) {
    wanted->datacenter = c.node.datacenter;
    wanted->query.responder.set({.domain = c.node.domain});
  }
  return asked;
}

// A federation knows each datacenter by its mesh gateways. Servers that do not
// store the states forward the request to that datacenter.
action internal_federation_state(const call& c) {
  if (!c.rest.empty() && !c.node.stores_federation_states)
    if (auto other = other_datacenter(std::string(c.rest), c.node)) {
      other->refused = without_source(empty_reply(404));
      return *other;
    }
  return own_federation(c, read_form::federation_state,
                        {.missing = "Bad request: Missing datacenter name",
                         .tells_consistency = false});
}

action internal_federation_states(const call& c) {
  return own_federation(c, read_form::federation_states, quiet);
}

action internal_mesh_gateways(const call& c) {
  return own_federation(c, read_form::mesh_gateways, quiet);
}

constexpr auto internal_rows = std::to_array({
    route("/v1/internal/federation-state/{datacenter}",
          internal_federation_state, preset::standard,
          {{"GET", "Read a federation state", "object", "+read", "", "404"}}),
    route("/v1/internal/federation-states", internal_federation_states,
          preset::standard,
          {{"GET", "List federation states", "array", "+read"}}),
    route("/v1/internal/federation-states/mesh-gateways",
          internal_mesh_gateways, preset::standard,
          {{"GET", "List mesh gateways by datacenter", "object", "+read"}}),
    route("/v1/internal/ui/catalog-overview", internal_ui_overview,
          preset::strict,
          {{"GET", "Count nodes, services and checks", "object", "+read"}}),
    route("/v1/internal/ui/failures", internal_ui_failures, preset::strict,
          {{"GET", "Group failures by what they have in common", "object",
            "+read"}}),
    route("/v1/internal/ui/gateway-services-nodes/{gateway}",
          internal_ui_gateway_services, preset::strict.with(path_name::record),
          {{"GET", "List the services of a gateway for the web UI", "array",
            "+read"}}),
    route("/v1/internal/ui/node/{node}", internal_ui_node,
          preset::strict.with(path_name::record, trait::peer),
          {{"GET", "Read a node for the web UI", "object?", "+read,peer"}}),
    route("/v1/internal/ui/nodes", internal_ui_nodes,
          preset::strict.with(trait::peer),
          {{"GET", "List nodes for the web UI", "array,object",
            "+read,filter,peer,paged,limit,offset,search,sort,health,near"}}),
    route("/v1/internal/ui/services", internal_ui_services,
          preset::strict.with(trait::peer),
          {{"GET", "List services for the web UI", "array,object",
            "+read,filter,instance-health,peer,paged,limit,offset,search,sort,"
            "health,tag"}}),
});

} // namespace

const route_rows internal_routes = internal_rows;

} // namespace praetor::http::routes

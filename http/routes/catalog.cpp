// /v1/catalog/

#include "http/records/decode.hpp"
#include "http/records/mesh/proxies.hpp"
#include "http/routes/metadata.hpp"
#include "http/routes/reads.hpp"
#include "protocol/base/uuid.hpp"
#include "protocol/model/expansion_limits.hpp"
#include "protocol/model/local_state.hpp"

namespace praetor::http::routes {
namespace {

using model::query_kind;

// What the catalogue refuses before it is asked; empty when all is well.
std::string node_fault(const catalog_registration& given) {
  if (given.node.name.empty())
    return "Must provide node";
  if (!given.node.id.empty())
    if (auto fault = node_id_fault(given.node.id); !fault.empty())
      return "Bad node ID: " + fault;
  if (given.node.address.empty() && !given.skip_node_update)
    return "Must provide address if SkipNodeUpdate is not set";
  return {};
}

std::string registration_fault(const catalog_registration& given) {
  if (auto fault = node_fault(given); !fault.empty())
    return fault;
  if (given.service) {
    if (auto fault = proxy_fault(*given.service); !fault.empty())
      return fault;
    if (given.service->name.empty() && !given.service->id.empty())
      return "Must provide service name with ID";
    if (model::is_any_address(given.service->address))
      return "Invalid service address";
  }
  for (auto& check : given.checks)
    if (!check.node.empty() &&
        !model::equal_folded(check.node, given.node.name))
      return "check node \"" + check.node + "\" does not match node \"" +
             given.node.name + "\"";
  if (!given.service)
    return {};
  auto& service = *given.service;
  auto& id = service.id.empty() ? service.name : service.id;
  auto fault = service_metadata_fault(given.node.name, id, service);
  return fault.empty() ? fault : "failed inserting service: " + fault;
}

model::catalog_register to_command(catalog_registration given,
                                   const node_context& node) {
  model::catalog_register command;
  command.node = std::move(given.node);
  command.node.datacenter = node.datacenter;
  command.skip_node_update = given.skip_node_update;
  command.service = std::move(given.service);
  command.checks = std::move(given.checks);
  if (command.service && command.service->id.empty())
    command.service->id = command.service->name;
  for (auto& check : command.checks) {
    if (check.id.empty())
      check.id = check.name;
    check.node = command.node.name;
  }
  return command;
}

action catalog_register(const call& c) {
  auto given = read_catalog_registration(c.from.body);
  if (!given)
    return decode_failed(given.failure());
  if (auto other = other_datacenter(given->node.datacenter, c.node))
    return *other;
  if (auto fault = registration_fault(*given); !fault.empty())
    return refuse(500, fault);
  // The command already has the node's name in each check.
  if (auto ok = check_limit(model::limit_on::copied_name_bytes, "Checks",
                            given->checks.size() * given->node.name.size());
      !ok)
    return refuse(413, ok.failure().text);
  write_action out;
  out.command = to_command(*std::move(given), c.node);
  out.response.pretty = pretty(c);
  return out;
}

action catalog_deregister(const call& c) {
  auto given = read_catalog_deregistration(c.from.body);
  if (!given)
    return decode_failed(given.failure());
  if (auto other = other_datacenter(given->datacenter, c.node))
    return *other;
  if (given->node.empty())
    return refuse(500, "Must provide node");
  write_action out;
  out.command = model::catalog_deregister{given->node, given->service_id,
                                          given->check_id};
  out.response.pretty = pretty(c);
  return out;
}

action catalog_datacenters(const call& c) {
  if (auto refused = refused_consistency(c.from))
    return reply(refused);
  return agent_action{
      agent::status{agent::status_of::datacenters,
                    c.node.uses_cache && c.from.has_query("cached")},
      pretty(c)};
}

action catalog_nodes(const call& c) {
  return read(c, query_kind::catalog_nodes, {});
}

action catalog_services(const call& c) {
  return read(c, query_kind::catalog_services, {});
}

action catalog_service(const call& c) {
  return read(c, query_kind::catalog_service,
              {.missing = "Missing service name", .merges = true});
}

action catalog_connect(const call& c) {
  return read(c, query_kind::catalog_connect,
              {.missing = "Missing service name", .merges = true});
}

action catalog_node(const call& c) {
  return read(c, query_kind::catalog_node, {.missing = "Missing node name"});
}

action catalog_node_services(const call& c) {
  return read(
      c, query_kind::catalog_node,
      {.missing = "Missing node name", .as_list = true, .merges = true});
}

action catalog_gateway_services(const call& c) {
  return read(c, query_kind::gateway_services,
              {.missing = "Missing gateway name"});
}

constexpr auto catalog_rows = std::to_array({
    route("/v1/catalog/connect/{service}", catalog_connect,
          preset::cached_discovery.with(catalog_counter{"service_nodes"}),
          {{"GET", "List the mesh-capable instances of a service",
            "array:CatalogService",
            "+read,+select,tag,merge-central-config,peer"}}),
    route("/v1/catalog/datacenters", catalog_datacenters,
          preset::catalog.with(scoping::global, cache_rule::polled,
                               catalog_counter{"datacenters"}),
          {{"GET", "List the known datacenters", "array:string"}}),
    route("/v1/catalog/deregister", catalog_deregister,
          preset::catalog.with(catalog_counter{"deregister"}),
          {{"PUT", "Deregister catalog entries", "boolean", "", "object"}}),
    route("/v1/catalog/gateway-services/{gateway}", catalog_gateway_services,
          preset::catalog.with(catalog_counter{"gateway_services"}),
          {{"GET", "List the services of a gateway", "array", "+read"}}),
    route("/v1/catalog/node-services/{node}", catalog_node_services,
          preset::discovery.with(catalog_counter{"node_service_list"}),
          {{"GET", "Read a node and a list of its services", "object?",
            "+read,filter,merge-central-config,peer"}}),
    route("/v1/catalog/node/{node}", catalog_node,
          preset::discovery.with(catalog_counter{"node_services"}),
          {{"GET", "Read a node and its services", "object?",
            "+read,filter,peer"}}),
    route(
        "/v1/catalog/nodes", catalog_nodes,
        preset::discovery.with(scoping::partitioned, catalog_counter{"nodes"}),
        {{"GET", "List nodes", "array:Node", "+read,+select,peer"}}),
    route("/v1/catalog/register", catalog_register,
          preset::catalog.with(catalog_counter{"register"}),
          {{"PUT", "Register catalog entries", "boolean", "", "object"}}),
    route("/v1/catalog/service/{service}", catalog_service,
          preset::cached_discovery.with(catalog_counter{"service_nodes"}),
          {{"GET", "List the instances of a service", "array:CatalogService",
            "+read,+select,tag,merge-central-config,peer"}}),
    route("/v1/catalog/services", catalog_services,
          preset::cached_discovery.with(catalog_counter{"services"}),
          {{"GET", "List services and tags", "object",
            "+read,node-meta,filter,peer"}}),
});

} // namespace

const route_rows catalog_routes = catalog_rows;

} // namespace praetor::http::routes

// The routes of cluster peering.

#include "http/records/peering/peering_requests.hpp"
#include "http/routes/reads.hpp"

#include <array>

namespace praetor::http::routes {
namespace {

action read_of_peerings(const call& c, read_form form,
                        const char* missing_name = nullptr) {
  if (!c.from.query_value("filter").empty())
    return refuse(400, "This endpoint does not support \"filter\"");
  auto routed = read(c, model::query_kind::peerings,
                     {.missing = missing_name, .tells_consistency = false});
  if (auto* query = std::get_if<read_action>(&routed))
    query->form = form;
  return routed;
}

action change_peering(const call& c, result<peering_action> change) {
  if (!change)
    return refuse(400, change.failure().text);
  if (auto other = other_datacenter(c.from, c.node))
    return *other;
  change->pretty = pretty(c);
  return *std::move(change);
}

action list_peerings(const call& c) {
  return read_of_peerings(c, read_form::plain);
}

action list_imported_services(const call& c) {
  return read_of_peerings(c, read_form::imported_services);
}

action named_peering(const call& c) {
  if (c.from.verb != method::delete_ || c.rest.empty())
    return read_of_peerings(c, read_form::plain,
                            "Must specify a name to fetch.");
  return change_peering(c,
                        peering_action{.verb = peering_action::verb_of::remove,
                                       .name = model::fold(c.rest)});
}

action generate_peering_token(const call& c) {
  return change_peering(c, read_peering_token_request(c.from.body));
}

action establish_peering(const call& c) {
  return change_peering(c, read_peering_establish_request(c.from.body));
}

constexpr auto peering_rows = std::to_array({
    route("/v1/imported-services", list_imported_services, preset::standard,
          {{"GET", "List the services that are imported from peers", "array",
            "+read"}}),
    route("/v1/peering/{name}", named_peering, preset::standard,
          {{"GET", "Read a peering", "object", "+read", "", "404"},
           {"DELETE", "Delete a peering and its imported services", "nothing",
            "dc"}}),
    route("/v1/peering/establish", establish_peering, preset::standard,
          {{"POST", "Establish a peering", "object", "dc", "object"}}),
    route("/v1/peering/token", generate_peering_token, preset::standard,
          {{"POST", "Generate a peering token", "object", "dc", "object"}}),
    route("/v1/peerings", list_peerings, preset::standard,
          {{"GET", "List peerings", "array", "+read"}}),
});

} // namespace

const route_rows peering_routes = peering_rows;

} // namespace praetor::http::routes

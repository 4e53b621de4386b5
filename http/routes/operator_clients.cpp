// The routes that list the busiest clients and limit their rates.

#include "http/records/operator/client_limits.hpp"
#include "http/records/operator/client_usage.hpp"
#include "http/routes/routes.hpp"

#include <array>

namespace praetor::http::routes {
namespace {

using clients_verb = clients_action::verb_of;

template <clients_verb Verb>
action list_clients(const call& c) {
  if (auto other = other_datacenter(c.from, c.node))
    return *other;
  clients_action query{.verb = Verb, .pretty = pretty(c)};
  if (c.from.has_query("sort"))
    query.sort = c.from.query_value("sort");
  if (auto ok = check_usage_order(query.sort); !ok)
    return bad_request(ok.failure().text);
  if (c.from.has_query("limit")) {
    auto limit = parse_uint(c.from.query_value("limit"));
    if (!limit || *limit == 0 || *limit > listed_clients_max)
      return bad_request("limit must be between 1 and " +
                         std::to_string(listed_clients_max));
    query.rows_max = *limit;
  }
  return query;
}

action node_usage(const call& c) {
  if (c.from.verb != method::put)
    return list_clients<clients_verb::read_node_usage>(c);
  return clients_action{.verb = clients_verb::report_node_usage,
                        .body = c.from.body};
}

template <result<std::string> (*IdOf)(std::string_view)>
action limit_client(const call& c) {
  if (auto other = other_datacenter(c.from, c.node))
    return *other;
  auto id = IdOf(c.rest);
  if (!id)
    return bad_request(id.failure().text);
  auto limit = c.from.verb == method::put ? read_client_limit(c.from.body)
                                          : model::client_limit_set{};
  if (!limit)
    return decode_failed(limit.failure());
  limit->id = *id;
  return clients_action{
      .verb = clients_verb::set_limit, .limit = *limit, .pretty = pretty(c)};
}

constexpr auto clients_rows = std::to_array({
    route("/v1/internal/client-usage", node_usage, preset::agent_api,
          {{"GET", "Read the usage that one server has counted", "array",
            "dc,sort"},
           {"PUT", "Report the usage of a client agent", "nothing", "",
            "array"}}),
    route("/v1/operator/clients", list_clients<clients_verb::list>,
          preset::operator_api,
          {{"GET", "List the busiest clients and the rate limits", "object",
            "dc,limit,sort"}}),
    route("/v1/operator/clients/storage",
          list_clients<clients_verb::list_storage>, preset::operator_api,
          {{"GET", "List the largest key prefixes and services", "object",
            "dc,limit"}}),
    route(
        "/v1/operator/rate-limit/host/{name}", limit_client<host_limit_id>,
        preset::operator_api,
        {{"PUT", "Limit the rate of a host", "boolean", "dc", "object", "404"},
         {"DELETE", "Lift the rate limit of a host", "boolean", "dc"}}),
    route(
        "/v1/operator/rate-limit/token/{id}", limit_client<token_limit_id>,
        preset::operator_api,
        {{"PUT", "Limit the rate of a token", "boolean", "dc", "object", "404"},
         {"DELETE", "Lift the rate limit of a token", "boolean", "dc"}}),
});

} // namespace

const route_rows clients_routes = clients_rows;

} // namespace praetor::http::routes

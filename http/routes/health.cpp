// /v1/health/ and the reads that share its shape

#include "http/routes/reads.hpp"

namespace praetor::http::routes {
namespace {

using model::query_kind;

action health_node(const call& c) {
  return read(c, query_kind::health_node, {.missing = "Missing node name"});
}

action health_checks(const call& c) {
  return read(c, query_kind::health_checks,
              {.missing = "Missing service name"});
}

action health_floor(const call& c) {
  return read(c, query_kind::health_floor, {.missing = "Missing service name"});
}

action health_ingress(const call& c) {
  return read(
      c, query_kind::ingress_service,
      {.missing = "Missing service name", .passing = true, .merges = true});
}

action health_state(const call& c) {
  return read(c, query_kind::health_state, {.missing = "Missing check state"});
}

action health_service(const call& c) {
  auto asked = read(
      c, query_kind::health_service,
      {.missing = "Missing service name", .passing = true, .merges = true});
  if (auto* wanted = std::get_if<read_action>(&asked))
    read_delta(c, *wanted);
  return asked;
}

action health_connect(const call& c) {
  return read(
      c, query_kind::health_connect,
      {.missing = "Missing service name", .passing = true, .merges = true});
}

constexpr auto health_rows = std::to_array({
    route("/v1/health/checks/{service}", health_checks, preset::discovery,
          {{"GET", "List the checks of a service", "array:HealthCheck",
            "+read,+select,peer"}}),
    route("/v1/health/connect/{service}", health_connect,
          preset::cached_discovery,
          {{"GET",
            "List the mesh-capable instances of a service with their checks",
            "array:ServiceEntry",
            "+read,+select,tag,passing,merge-central-config,peer"}}),
    route("/v1/health/floor/{service}", health_floor, preset::catalog,
          {{"GET", "Read the state of a service's MinHealthyPercent", "object",
            "+read"}}),
    route("/v1/health/ingress/{service}", health_ingress,
          preset::cached_discovery,
          {{"GET", "List ingress gateways of a service", "array:ServiceEntry",
            "+read,+select,passing,peer"}}),
    route("/v1/health/node/{node}", health_node, preset::discovery,
          {{"GET", "List the checks of a node", "array:HealthCheck",
            "+read,filter,peer"}}),
    route("/v1/health/service/{service}", health_service,
          preset::cached_discovery,
          {{"GET", "List the instances of a service with their checks",
            "array:ServiceEntry,Delta",
            "+read,+select,tag,passing,merge-central-config,delta,peer"}}),
    route("/v1/health/state/{state}", health_state, preset::discovery,
          {{"GET", "List the checks in a state", "array:HealthCheck",
            "+read,+select,peer"}}),
});

} // namespace

const route_rows health_routes = health_rows;

} // namespace praetor::http::routes

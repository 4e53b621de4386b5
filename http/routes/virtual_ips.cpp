// The routes below /v1/internal/ for transparent proxies.

#include "http/records/mesh/virtual_ips.hpp"
#include "http/routes/default_intention.hpp"
#include "http/routes/mesh_writes.hpp"
#include "http/routes/reads.hpp"

namespace praetor::http::routes {
namespace {

action internal_intention_upstreams(const call& c) {
  return with_default_intention(
      c, read(c, model::query_kind::intention_upstreams,
              {.missing = "Missing service name", .tells_consistency = false}));
}

action internal_service_virtual_ip(const call& c) {
  auto request = read_manual_virtual_ips(c.from.body);
  if (!request)
    return decode_failed(request.failure());
  if (request->datacenter.empty())
    request->datacenter = c.from.query_value("dc");
  if (auto other = other_datacenter(request->datacenter, c.node))
    return *other;
  return mesh_write(c, std::move(request->command), write_reply::virtual_ips);
}

constexpr auto virtual_ips_rows = std::to_array({
    route("/v1/internal/intention-upstreams/{service}",
          internal_intention_upstreams,
          preset::standard.with(path_name::record, trait::seen_default),
          {{"GET", "List the upstreams that intentions allow", "array",
            "+read"}}),
    route("/v1/internal/service-virtual-ip", internal_service_virtual_ip,
          preset::standard,
          {{"PUT", "Set a service's manual virtual IPs", "object", "dc",
            "object"}}),
});

} // namespace

const route_rows virtual_ips_routes = virtual_ips_rows;

} // namespace praetor::http::routes

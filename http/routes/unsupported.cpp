#include "http/routes/unsupported.hpp"

#include "http/replies.hpp"

#include <array>

namespace praetor::http {
namespace {

struct unsupported_route {
  std::string_view pattern; // a prefix if it ends with a slash
  std::string_view reason;
};

constexpr auto unsupported_routes = std::to_array<unsupported_route>({
    {"/api/", "the v2 resource API is not implemented; use /v1/config"},
    {"/v1/internal/ui/exported-services",
     "it serves Consul's web UI; use /v1/exported-services"},
    {"/v1/internal/ui/gateway-intentions/",
     "it serves Consul's web UI; use /v1/connect/intentions/match"},
    {"/v1/internal/ui/metrics-proxy/",
     "it serves Consul's web UI; query the metrics provider directly"},
    {"/v1/internal/ui/service-topology/",
     "it serves Consul's web UI; use /v1/connect/topology"},
    {"/v1/operator/utilization",
     "license reporting is a Consul Enterprise feature"},
});

} // namespace

rendered_ptr reject_unsupported_route(std::string_view path) {
  for (const auto& [pattern, reason] : unsupported_routes)
    if (pattern.ends_with('/') ? path.starts_with(pattern) : path == pattern)
      return error_reply(501, "praetor does not support " +
                                  std::string(pattern) + ": " +
                                  std::string(reason));
  // Clients recognize the community edition by this response.
  if (path.starts_with("/v1/partition"))
    return error_reply(
        404, "Invalid URL path: not a recognized HTTP API endpoint\n");
  return nullptr;
}

} // namespace praetor::http

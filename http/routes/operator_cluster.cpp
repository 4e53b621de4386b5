// The routes of `praetor cluster`.

#include "http/routes/routes.hpp"

#include <array>

namespace praetor::http::routes {
namespace {

using cluster_verb = cluster_action::verb_of;

template <cluster_verb Write, cluster_verb Read = Write>
action cluster_handler(const call& c) {
  if (auto other = other_datacenter(c.from, c.node))
    return *other;
  const bool reads = c.from.verb == method::get || c.from.head_only;
  return cluster_action{.verb = reads ? Read : Write,
                        .name = std::string(c.rest),
                        .body = c.from.body,
                        .pretty = pretty(c)};
}

constexpr auto cluster_rows = std::to_array({
    route("/v1/operator/cluster",
          cluster_handler<cluster_verb::configure, cluster_verb::status>,
          preset::operator_api,
          {{"GET", "List the agent CAs and the enrolled hosts", "object", "dc"},
           {"PUT", "Set the lifetime of agent certificates", "nothing", "dc",
            "object", "409"}}),
    route("/v1/operator/cluster/adopt", cluster_handler<cluster_verb::adopt>,
          preset::operator_api,
          {{"POST", "Enable enrollment with the cluster's existing CA",
            "nothing", "dc", "object", "409"}}),
    route("/v1/operator/cluster/host/{name}",
          cluster_handler<cluster_verb::revoke_host>, preset::operator_api,
          {{"DELETE", "Revoke a host", "object", "dc", "", "404,409"}}),
    route("/v1/operator/cluster/rotation",
          cluster_handler<cluster_verb::rotate, cluster_verb::read_rotation>,
          preset::operator_api,
          {{"GET", "Read the progress of rotations", "object", "dc", "", "409"},
           {"POST", "Rotate the agent CA or the gossip key", "object", "dc",
            "object", "409"}}),
    route("/v1/operator/cluster/token/{id}",
          cluster_handler<cluster_verb::revoke_token>, preset::operator_api,
          {{"DELETE", "Revoke a join token", "nothing", "dc", "", "404,409"}}),
    route(
        "/v1/operator/cluster/tokens",
        cluster_handler<cluster_verb::create_token, cluster_verb::list_tokens>,
        preset::operator_api,
        {{"GET", "List join tokens", "array", "dc", "", "409"},
         {"POST", "Create a join token", "object", "dc", "object", "409"}}),
});

} // namespace

const route_rows cluster_routes = cluster_rows;

} // namespace praetor::http::routes

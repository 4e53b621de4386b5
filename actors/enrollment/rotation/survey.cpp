#include "actors/enrollment/rotation/survey.hpp"

#include "actors/base/wall_clock.hpp"
#include "actors/enrollment/record_times.hpp"
#include "storage/state/catalog/member_catalog.hpp"
#include "storage/state/enrollment/table.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

// A leader does not know the name of a server that was down when it started.
std::string host_id_of_server(const storage::state& state,
                              const server_view& server,
                              const std::vector<model::host_record>& revoking) {
  if (auto host = storage::find_host_by_name(state, server.name))
    return host->id;
  for (const auto& host : revoking)
    if (auto node = state.catalog.node(host.node);
        server.name.empty() && node && node->id == server.id)
      return host.id;
  return {};
}

// It is not in the catalog yet, but would be locked out if it were skipped.
bool is_host_starting(const model::host_record& host) {
  constexpr span startup_time = std::chrono::seconds(10);
  auto age = span{wall_now() - host.enrolled_at};
  return age > -startup_time && age < startup_time;
}

bool is_host_alive(const storage::state& state, const model::host_record& host,
                   const std::vector<model::surveyed_server>& servers) {
  auto check = storage::member_check(state.catalog, host.node);
  return (check ? check->status == model::check_status::passing
                : is_host_starting(host)) ||
         std::ranges::any_of(servers, [&](const auto& server) {
           return server.is_healthy && server.host_id == host.id;
         });
}

std::string rotation_obstacle(const storage::state& state,
                              const gossip_status& gossip) {
  if (gossip.datacenters()->size() > 1)
    return "new keys would disconnect the federated datacenters, which do not "
           "receive them";
  auto agents = storage::unlisted_nodes(state.catalog, {});
  std::erase_if(agents, [&](const auto& name) {
    return storage::find_host_by_name(state, name) != nullptr;
  });
  if (agents.empty())
    return {};
  return "new keys would lock out the members that are not enrolled (" +
         model::abbreviate_hosts(std::move(agents)) +
         "); run 'praetor cluster join' on them, or remove them";
}

} // namespace

model::rotation_survey survey_rotation(const storage::state& state,
                                       const cluster_view& raft,
                                       const shared_state& node) {
  model::rotation_survey survey;
  survey.now = revocation_time(*state.enrollment, wall_now(),
                               node.enrollment.witnessed_time);
  survey.obstacle = rotation_obstacle(state, node.gossip);
  auto progress = model::rotation_of(*state.enrollment->trust);
  for (const auto& id : progress.revoking)
    if (auto host = storage::find_host(state, id))
      survey.revoking.push_back(*host);
  for (const auto& server : raft.servers)
    survey.servers.push_back(
        {server.id, host_id_of_server(state, server, survey.revoking),
         server.votes, server.healthy || server.leads, server.leads});
  state.enrollment->names.each("", [&](const auto&, const auto& host) {
    if (host->revoked_at != 0)
      return true;
    const bool is_alive = is_host_alive(state, *host, survey.servers);
    survey.hosts.push_back(
        {host->node, host->role, host->generation, is_alive});
    if (!is_alive && host->role == model::host_role::client &&
        !state.catalog.node(host->node))
      survey.absent.push_back(host->node);
    return true;
  });
  return survey;
}

void survey_triggers(const storage::enrollment_table& table, wall_ns witnessed,
                     model::rotation_triggers& triggers) {
  auto hosts = table.hosts.values("");
  triggers.have_all_confirmed =
      std::ranges::all_of(hosts, [&](const auto& host) {
        return host->generation >= table.trust->generation;
      });
  // A single server has no witness, but may have adopted a CA that was old.
  if (witnessed == 0 && !hosts.empty())
    witnessed = std::ranges::min(hosts, {}, &model::host_record::enrolled_at)
                    ->enrolled_at;
  triggers.witnessed = witnessed / std::nano::den;
}

} // namespace praetor::actors

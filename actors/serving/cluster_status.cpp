#include "actors/serving/cluster_status.hpp"

#include "actors/base/version.hpp"
#include "actors/config/node_settings.hpp"
#include "storage/state/catalog/member_catalog.hpp"

namespace praetor::actors {
namespace {

// The metadata of a server's `consul` service in the catalog.
model::string_map server_meta(const storage::state& state, const node_id& id) {
  auto node = state.catalog.node_by_id(id);
  auto service =
      node ? storage::server_instance(state.catalog, node->name) : nullptr;
  return service ? service->meta.value_or(model::string_map{})
                 : model::string_map{};
}

std::string meta_value(const model::string_map& meta, const char* key) {
  auto found = meta.find(key);
  return found == meta.end() ? std::string() : found->second;
}

http::server_status describe_server(const server_view& server,
                                    const storage::state& state) {
  http::server_status status;
  status.id = server.id;
  status.name = server.name;
  if (status.name.empty()) {
    auto node = state.catalog.node_by_id(server.id);
    status.name = node ? node->name : "(unknown)";
  }
  status.address = server.address;
  status.meta = server_meta(state, server.id);
  status.version = meta_value(status.meta, "version");
  if (status.version.empty())
    status.version = api_version;
  status.is_leader = server.leads;
  status.is_voter = server.votes;
  status.is_healthy = server.healthy;
  if (server.silent_for != span::max())
    status.since_last_contact = server.silent_for;
  status.stable_for = server.stable_for;
  status.last_term = server.last_term.value;
  status.last_index = server.last_index.value;
  return status;
}

} // namespace

std::vector<http::server_status> describe_servers(const cluster_view& view,
                                                  const storage::state& state) {
  std::vector<http::server_status> servers;
  servers.reserve(view.servers.size());
  for (auto& server : view.servers)
    servers.push_back(describe_server(server, state));
  return servers;
}

http::cluster_health assess_cluster(const cluster_view& view,
                                    const storage::state& state,
                                    const server_list& foreign) {
  const auto quorum = tolerance_of(view);
  auto servers = describe_servers(view, state);
  for (const auto& server : foreign.servers) {
    if (std::ranges::count(view.servers, server.id, &server_view::id) > 0)
      continue;
    auto status = describe_server({.id = server.id,
                                   .name = server.name,
                                   .address = server.address,
                                   .silent_for = span::max()},
                                  state);
    status.is_foreign = true;
    status.meta["other_cluster"] = "true";
    servers.push_back(std::move(status));
  }
  return {std::move(servers), quorum.all_healthy && foreign.servers.empty(),
          quorum.failures()};
}

http::backup_status describe_backups(const backup_report& report, wall_ns now) {
  http::backup_status status;
  status.is_enabled = report.makes_backups;
  if (report.last)
    status.last = http::backup_status::backup_file{
        report.last_file, report.last->created_at,
        age_in_seconds(*report.last, now), report.last->bytes};
  status.failure = report.failure;
  status.failed_at = report.failed_at;
  status.warning = report.warning;
  if (const auto& target = report.target; target && status.is_enabled) {
    status.location = target->path;
    status.interval_seconds =
        static_cast<std::uint64_t>(target->interval / std::chrono::seconds(1));
    status.retain = target->retention.newest;
    status.is_thinned = target->retention.thins;
    status.key = target->key;
  }
  return status;
}

} // namespace praetor::actors

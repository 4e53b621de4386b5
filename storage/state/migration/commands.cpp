#include "storage/state/migration/commands.hpp"

#include "storage/state/mesh/mesh_table.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

using model::migration_phase;

// The first kind of data that Consul's state would replace, or null.
const char* data_at_risk(const state& current) {
  auto has_keys = [](const kv_table& shard) { return shard.size() > 0; };
  if (std::ranges::any_of(current.shards, has_keys))
    return "keys";
  if (!current.catalog.sessions().empty())
    return "sessions";
  if (!current.queries.records().empty())
    return "prepared queries";
  if (!current.acl.auth_methods().empty())
    return "auth methods";
  if (!mesh_of(current).entry_records().empty())
    return "config entries";
  return mesh_of(current).intention_records().empty() ? nullptr : "intentions";
}

error hosts_remain(
    const std::string& side, const std::vector<std::string>& hosts,
    const char* advice = "run 'praetor migrate host' on each, or 'consul "
                         "force-leave NODE' if it is gone") {
  PRAETOR_ASSERT(!hosts.empty());
  auto text = "these hosts still run " + side + ":";
  for (const auto& host : hosts)
    text += (&host == hosts.data() ? " " : ", ") + host;
  return fail(errc::conflict, text + "; " + advice);
}

error step_in_progress(const model::migration& record) {
  return fail(
      errc::conflict,
      std::string(record.is_consul_home() ? "a cut-over" : "a rollback") +
          " is in progress; see 'praetor migrate status'");
}

error records_remain(const std::vector<std::string>& skipped) {
  constexpr std::size_t shown_max = 10;
  std::string text = "praetor cannot store ";
  for (std::size_t i = 0; i < std::min(skipped.size(), shown_max); ++i)
    text += skipped[i] + "; ";
  return fail(
      errc::conflict,
      text + "change the records that 'praetor migrate status' lists, or use "
             "-force to save them to a file and continue without them");
}

status check_abandonment(const model::migration_progress& progress) {
  auto hosts = progress.praetor_hosts;
  std::ranges::copy(progress.failed_praetor_hosts, std::back_inserter(hosts));
  if (hosts.empty())
    return {};
  return hosts_remain("praetor, and Consul has their keys and sessions", hosts,
                      "run 'praetor migrate cutover' first, or 'praetor "
                      "migrate host -back' on each to abandon the migration");
}

// A server cannot move, and its services may not use Consul at all.
std::vector<std::string>
consul_client_hosts(const model::migration_progress& progress) {
  auto hosts = progress.consul_hosts;
  for (const auto& server : progress.consul_servers)
    std::erase(hosts, server);
  return hosts;
}

status check_completion(const model::migration_progress& progress) {
  if (auto clients = consul_client_hosts(progress); !clients.empty())
    return hosts_remain("Consul", clients,
                        "run 'praetor migrate host' on each, or use -force to "
                        "finish without their services");
  if (!progress.consul_hosts.empty())
    return hosts_remain("Consul", progress.consul_hosts,
                        "move the services and sessions of these servers to "
                        "other hosts, or use -force to finish without them");
  if (!progress.from_consul.skipped.empty())
    return records_remain(progress.from_consul.skipped);
  // After a cut-over, every warning names data that only Consul has.
  if (!progress.warnings.empty())
    return fail(
        errc::conflict,
        progress.warnings.front() +
            "; use -force to save them to a file and finish without them");
  if (!progress.fence.error.empty())
    return fail(errc::conflict,
                "failed to fence Consul: " + progress.fence.error +
                    "; try again, or use -force and stop Consul's servers");
  if (progress.fence.delayed_locks > 0)
    return fail(errc::conflict, "the fence is waiting for a lock delay in "
                                "Consul; try again in a minute");
  return {};
}

void begin_phase(model::migration& record, migration_phase phase, bool force) {
  PRAETOR_ASSERT(!record.pauses_writes());
  record.phase = phase;
  record.force = force;
  record.failure.clear();
}

} // namespace

result<model::migration_command>
plan_start(const state& current, const model::consul_connection& consul,
           bool force) {
  if (!current.migration && !force)
    if (const auto* kind = data_at_risk(current))
      return fail(
          errc::conflict,
          std::string("this cluster has ") + kind +
              ", which Consul's would replace; start with empty "
              "servers, or use -force to save this data to a file and "
              "replace it. If a migration to this cluster has finished, do not "
              "use -force: Consul is fenced, and its data is outdated");
  auto record = current.migration ? *current.migration : model::migration();
  record.consul = consul;
  return put_migration(record);
}

result<model::migration_command>
plan_cutover(model::migration record, const model::migration_progress& progress,
             bool force) {
  if (record.phase == migration_phase::rolling_back)
    return step_in_progress(record);
  if (record.phase == migration_phase::coexisting) {
    if (auto hosts = consul_client_hosts(progress); !hosts.empty())
      return hosts_remain("Consul", hosts);
    if (!force && !progress.consul_hosts.empty())
      return hosts_remain("Consul", progress.consul_hosts,
                          "move the services and sessions of these servers to "
                          "other hosts, or use -force");
    if (!force && !progress.from_consul.skipped.empty())
      return records_remain(progress.from_consul.skipped);
    begin_phase(record, migration_phase::copying, force);
    record.warnings.clear();
  }
  return put_migration(record);
}

result<model::migration_command> plan_rollback(model::migration record,
                                               bool force) {
  if (record.is_consul_home() && record.phase != migration_phase::coexisting)
    return step_in_progress(record);
  if (record.phase == migration_phase::cut_over)
    begin_phase(record, migration_phase::rolling_back, force);
  return put_migration(record);
}

result<model::migration_command>
plan_finish(const model::migration& record,
            const model::migration_progress& progress, bool force) {
  PRAETOR_ASSERT(record.modified > 0);
  bool abandons = record.phase == migration_phase::coexisting;
  if (!abandons && record.phase != migration_phase::cut_over)
    return step_in_progress(record);
  if (auto ready =
          abandons ? check_abandonment(progress) : check_completion(progress);
      !ready && !force)
    return ready.failure();
  return model::migration_command{model::migration_command::verb_of::remove,
                                  record.modified, ""};
}

error no_migration() {
  return fail(errc::conflict, "no migration is in progress; it has either "
                              "finished, or needs 'praetor migrate start'");
}

std::string unreachable_consul_advice(const model::migration& record) {
  return std::string(". Check Consul's servers, or give new addresses or a new "
                     "token to 'praetor migrate start'. If Consul is lost, ") +
         (record.is_consul_home()
              ? "restore it from a backup: there was no cut-over, so 'praetor "
                "migrate finish -force' leaves praetor without its keys"
              : "run 'praetor migrate finish -force': praetor has the data");
}

} // namespace praetor::storage

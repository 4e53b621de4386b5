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
  if (!mesh_of(current).entry_records().empty())
    return "config entries";
  return mesh_of(current).intention_records().empty() ? nullptr : "intentions";
}

error hosts_remain(const std::string& side,
                   const std::vector<std::string>& hosts) {
  PRAETOR_ASSERT(!hosts.empty());
  auto text = "these hosts still run " + side + ":";
  for (const auto& host : hosts)
    text += (&host == hosts.data() ? " " : ", ") + host;
  return fail(errc::conflict, text + "; move or stop them first");
}

error step_in_progress(const model::migration& record) {
  return fail(
      errc::conflict,
      std::string(record.is_consul_home() ? "a cut-over" : "a rollback") +
          " is in progress; see 'praetor migrate status'");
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
      return fail(errc::conflict,
                  std::string("this cluster has ") + kind +
                      ", which Consul's would replace; start with empty "
                      "servers, or use -force");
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
    auto hosts = progress.consul_hosts;
    // A server cannot move, and its services may not use Consul at all.
    if (force)
      for (const auto& server : progress.consul_servers)
        std::erase(hosts, server);
    if (!hosts.empty())
      return hosts_remain("Consul", hosts);
    begin_phase(record, migration_phase::copying, force);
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
  if (!force && abandons && !progress.praetor_hosts.empty())
    return hosts_remain("praetor, and Consul has their keys and sessions",
                        progress.praetor_hosts);
  if (!force && !abandons && !progress.consul_hosts.empty())
    return hosts_remain("Consul", progress.consul_hosts);
  // After a cut-over, every warning names data that only Consul has.
  if (!force && !abandons && !progress.warnings.empty())
    return fail(errc::conflict, progress.warnings.front() +
                                    "; use -force to finish without them");
  return model::migration_command{model::migration_command::verb_of::remove,
                                  record.modified, ""};
}

error no_migration() {
  return fail(errc::conflict,
              "no migration is in progress; see 'praetor migrate start'");
}

} // namespace praetor::storage

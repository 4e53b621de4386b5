#include "actors/agent/mesh/replication_plan.hpp"

#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/records/mesh/decode_mesh_lists.hpp"

#include <algorithm>
#include <set>

namespace praetor::actors {
namespace {

using mesh_changes = std::vector<model::mesh_change>;

status first_decode_error(const std::map<std::string, error>& undecoded) {
  if (undecoded.empty())
    return {};
  const auto& [key, cause] = *undecoded.begin();
  return named("failed to decode " + key, cause);
}

// An entry is valid only if the entries of lower rank that it relies on exist.
// So entries are written in ascending and deleted in descending order of rank.
int dependency_rank(const model::config_entry& entry) {
  switch (kind_of(entry)) {
  case model::entry_kind::proxy_defaults:
  case model::entry_kind::service_defaults:
    return 0;
  case model::entry_kind::service_resolver:
    return 1;
  case model::entry_kind::service_splitter:
    return 2;
  default:
    return 3;
  }
}

replication_plan
diff_with_primary(const storage::mesh_table& local,
                  http::decoded_list<model::config_entry> primary) {
  auto& primary_entries = primary.records;
  std::ranges::stable_sort(primary_entries, {}, dependency_rank);
  auto exists_in_primary = [&](const model::config_entry& entry) {
    auto key = std::string(name_of(kind_of(entry))) + "/" + entry.name;
    return primary.undecoded.contains(key) ||
           std::ranges::any_of(primary_entries, [&](auto& other) {
             return kind_of(other) == kind_of(entry) &&
                    other.name == entry.name;
           });
  };
  auto local_entries = local.entries();
  std::stable_sort(local_entries.begin(), local_entries.end(),
                   [](auto& a, auto& b) {
                     return dependency_rank(*a) > dependency_rank(*b);
                   });
  mesh_changes changes;
  for (auto& entry : local_entries)
    if (!exists_in_primary(*entry))
      changes.push_back(model::config_remove{kind_of(*entry), entry->name});
  for (auto& entry : primary_entries) {
    auto replica = local.find(kind_of(entry), entry.name);
    if (!replica || replica->body != entry.body || replica->meta != entry.meta)
      changes.push_back(model::config_put{std::move(entry), false, 0});
  }
  return {std::move(changes), first_decode_error(primary.undecoded)};
}

replication_plan
diff_with_primary(const storage::mesh_table& local,
                  http::decoded_list<model::intention> primary) {
  mesh_changes updates;
  std::set<std::string> primary_ids;
  for (auto& intention : primary.records) {
    primary_ids.insert(intention.id);
    auto replica = local.intention(intention.id);
    if (!replica || replica->updated_at != intention.updated_at)
      updates.push_back(model::intention_put{std::move(intention), false});
  }
  // Deletions go first: a new intention may reuse a source and destination.
  mesh_changes changes;
  for (auto& intention : local.intentions())
    if (!primary_ids.contains(intention->id) &&
        !primary.undecoded.contains(intention->id))
      changes.push_back(model::intention_remove{intention->id});
  changes.insert(changes.end(), updates.begin(), updates.end());
  return {std::move(changes), first_decode_error(primary.undecoded)};
}

// Replicates the active root certificate. Its private key stays in the primary.
replication_plan diff_with_primary(const storage::mesh_table& local,
                                   http::active_ca_root primary) {
  auto& ca = local.authority();
  bool is_current = ca && ca->active() && ca->active()->id == primary.root.id;
  if (primary.root.certificate.empty() || is_current)
    return {};
  model::authority_set command;
  command.root.push_back(std::move(primary.root));
  command.cluster_id = std::move(primary.cluster_id);
  command.provider = ca ? ca->provider : "consul";
  command.config_json = ca ? ca->config_json : std::string();
  command.index = ca ? ca->modified : 0;
  return {mesh_changes{std::move(command)}};
}

} // namespace

replication_plan plan_replication(replicated_data data,
                                  const storage::mesh_table& local,
                                  const http::api_response& primary) {
  auto plan_with = [&](auto decoder) -> replication_plan {
    auto decoded = primary.decode(decoder);
    if (!decoded)
      return {{}, decoded.failure()};
    return diff_with_primary(local, *std::move(decoded));
  };
  if (data == replicated_data::roots)
    return plan_with(http::read_active_ca_root);
  return data == replicated_data::config_entries
             ? plan_with(http::read_config_entry_list)
             : plan_with(http::read_intention_list);
}

std::string replication_permissions(replicated_data data) {
  return data == replicated_data::intentions
             ? R"([{"Resource":"intention","Access":"read"}])"
             : R"([{"Resource":"service","Access":"read"}])";
}

status check_replication_permissions(const http::api_response& response) {
  if (response.status == 401) // the primary has no ACLs
    return {};
  auto verdicts = response.decode(http::parse_json);
  if (!verdicts)
    return verdicts.failure();
  for (const auto& verdict : http::items_of(*verdicts))
    if (!http::truth_of(verdict, "Allow"))
      return fail(errc::denied, "the replication token lacks " +
                                    http::text_of(verdict, "Resource") +
                                    ":read on all services");
  return {};
}

bool drop_deletions(replication_plan& plan) {
  return std::erase_if(plan.changes, [](const auto& change) {
           return std::holds_alternative<model::config_remove>(change) ||
                  std::holds_alternative<model::intention_remove>(change);
         }) > 0;
}

std::string replicated_record_name(const model::mesh_change& change) {
  if (const auto* put = std::get_if<model::config_put>(&change))
    return std::string(name_of(kind_of(put->entry))) + "/" + put->entry.name;
  if (const auto* removal = std::get_if<model::config_remove>(&change))
    return std::string(name_of(removal->kind)) + "/" + removal->name;
  return std::holds_alternative<model::authority_set>(change)
             ? "the root certificate"
             : "an intention";
}

} // namespace praetor::actors

#include "actors/agent/mesh/replication_plan.hpp"

#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/records/decode_mesh.hpp"

#include <algorithm>
#include <set>

namespace praetor::actors {
namespace {

using mesh_changes = std::vector<model::mesh_change>;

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

mesh_changes diff_config_entries(const storage::mesh_table& local,
                                 const boost::json::array& primary) {
  std::vector<model::config_entry> primary_entries;
  for (auto& json : primary)
    if (auto entry = http::read_config_entry(http::canonical_json(json)))
      primary_entries.push_back(*std::move(entry));
  std::stable_sort(
      primary_entries.begin(), primary_entries.end(),
      [](auto& a, auto& b) { return dependency_rank(a) < dependency_rank(b); });
  auto exists_in_primary = [&](const model::config_entry& entry) {
    return std::ranges::any_of(primary_entries, [&](auto& other) {
      return kind_of(other) == kind_of(entry) && other.name == entry.name;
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
  return changes;
}

mesh_changes diff_intentions(const storage::mesh_table& local,
                             const boost::json::array& primary) {
  mesh_changes updates;
  std::set<std::string> primary_ids;
  for (auto& json : primary) {
    auto intention = http::read_stored_intention(http::canonical_json(json));
    if (!intention)
      continue;
    primary_ids.insert(intention->id);
    auto replica = local.intention(intention->id);
    if (!replica || replica->updated_at != intention->updated_at)
      updates.push_back(model::intention_put{*std::move(intention), false});
  }
  // Deletions go first: a new intention may reuse a source and destination.
  mesh_changes changes;
  for (auto& intention : local.intentions())
    if (!primary_ids.contains(intention->id))
      changes.push_back(model::intention_remove{intention->id});
  changes.insert(changes.end(), updates.begin(), updates.end());
  return changes;
}

// Replicates the active root certificate. Its private key stays in the primary.
mesh_changes diff_roots(const storage::mesh_table& local,
                        const boost::json::object& primary) {
  auto* roots = primary.if_contains("Roots");
  auto active_id = http::text_at(primary, "ActiveRootID");
  auto& ca = local.authority();
  bool is_current = ca && ca->active() && ca->active()->id == active_id;
  if (!roots || !roots->is_array() || active_id.empty() || is_current)
    return {};
  model::authority_set command;
  for (auto& element : roots->get_array()) {
    auto* json = element.if_object();
    if (!json || http::text_at(*json, "ID") != active_id)
      continue;
    auto& root = command.root.emplace_back();
    root.id = active_id;
    root.name = http::text_at(*json, "Name");
    root.signing_key_id = http::text_at(*json, "SigningKeyID");
    root.not_before = http::text_at(*json, "NotBefore");
    root.not_after = http::text_at(*json, "NotAfter");
    root.certificate = http::text_at(*json, "RootCert");
    root.key_type = http::text_at(*json, "PrivateKeyType");
    if (auto* bits = json->if_contains("PrivateKeyBits"))
      root.key_bits = static_cast<int>(http::whole_number(*bits));
    if (auto* serial = json->if_contains("SerialNumber"))
      root.serial = static_cast<std::uint64_t>(http::whole_number(*serial));
    command.cluster_id = http::text_at(*json, "ExternalTrustDomain");
  }
  command.provider = ca ? ca->provider : "consul";
  command.config_json = ca ? ca->config_json : std::string();
  command.index = ca ? ca->modified : 0;
  return {std::move(command)};
}

} // namespace

mesh_changes plan_replication(replicated_data data,
                              const storage::mesh_table& local,
                              const std::string& primary_json) {
  auto primary = http::parse_json(primary_json);
  if (!primary)
    return {};
  if (data == replicated_data::roots)
    return primary->is_object() ? diff_roots(local, primary->get_object())
                                : mesh_changes{};
  if (!primary->is_array())
    return {};
  return data == replicated_data::config_entries
             ? diff_config_entries(local, primary->get_array())
             : diff_intentions(local, primary->get_array());
}

} // namespace praetor::actors

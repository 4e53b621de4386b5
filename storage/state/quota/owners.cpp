#include "storage/state/quota/owners.hpp"

#include "protocol/model/acl/permitted.hpp"
#include "storage/state/mesh/mesh_table.hpp"

#include <array>
#include <map>

namespace praetor::storage {
namespace {

struct record_kind_row {
  const char* name;
  const char* phrase; // precedes the name of an owner
  const char* removal;
  model::resource guard;
};

// In the order of `record_kind`.
constexpr std::array<record_kind_row, record_kinds> record_kind_rows{{
    {"key", "keys under", "praetor kv delete -recurse PREFIX",
     model::resource::key},
    {"service", "instances and checks of service",
     "praetor services deregister -id=ID, or PUT /v1/catalog/deregister",
     model::resource::service},
    {"node", "nodes and node checks of", "PUT /v1/catalog/deregister",
     model::resource::node},
    {"session", "sessions named", "PUT /v1/session/destroy/ID",
     model::resource::session},
    {"query", "prepared queries for service", "DELETE /v1/query/ID",
     model::resource::query},
    {"token", "tokens of auth method",
     "praetor acl token delete -accessor-id=ID", model::resource::acl},
    {"policy", "policies named", "praetor acl policy delete -name=NAME",
     model::resource::acl},
    {"role", "roles named", "praetor acl role delete -name=NAME",
     model::resource::acl},
    {"auth-method", "auth methods and binding rules of",
     "praetor acl binding-rule delete, or acl auth-method delete",
     model::resource::acl},
    {"config-entry", "config entries named",
     "praetor config delete -kind=KIND -name=NAME", model::resource::service},
    {"intention", "intentions for service",
     "praetor intention delete SOURCE DESTINATION", model::resource::intention},
}};

const record_kind_row& row_of_kind(record_kind kind) {
  return record_kind_rows.at(static_cast<std::size_t>(kind));
}

bool reads_whole_kind(const model::authorizer* reader,
                      const record_kind_row& kind) {
  using model::resource;
  if (reader == nullptr)
    return true;
  if (kind.guard == resource::acl)
    return reader->allows(resource::acl, model::access::read);
  // Only management tokens can list queries without a name.
  if (kind.guard == resource::query)
    return reader->allows(resource::acl, model::access::write);
  return reader->allows_reading_all(kind.guard) &&
         (kind.guard != resource::key || reader->allows_listing_of(""));
}

using owner_tables = std::vector<const owner_table*>;

owner_tables owner_tables_of(const state& current) {
  const auto& catalog = current.catalog;
  const auto& mesh = mesh_of(current);
  owner_tables tables{&catalog.node_records().owners(),
                      &catalog.service_records().owners(),
                      &catalog.check_records().owners(),
                      &catalog.session_records().owners(),
                      &catalog.coordinate_records().owners(),
                      &current.queries.owners(),
                      &mesh.entry_records().owners(),
                      &mesh.intention_records().owners()};
  std::ranges::copy(current.acl.owners(), std::back_inserter(tables));
  for (const auto& shard : current.shards)
    tables.push_back(&shard.owners());
  return tables;
}

// A member that has records in several tables counts once for each.
owned_bytes total_at(const owner_tables& tables, std::string_view key) {
  owned_bytes sum;
  for (const auto* table : tables) {
    const auto part = table->totals().get(key);
    sum.bytes += part.bytes;
    sum.members += part.members;
  }
  return sum;
}

// Clients choose the names, which appear in logs and terminals.
std::string quoted_owner_name(std::string name) {
  std::ranges::replace_if(
      name, [](unsigned char c) { return c < ' '; }, '?');
  return " \"" + name + '"';
}

std::string describe_owner_group(const record_owner& owner) {
  if (owner.kind == record_kind::token && owner.group.empty())
    return "tokens without an auth method";
  return row_of_kind(owner.kind).phrase + quoted_owner_name(owner.group);
}

// Lists the owners that hold over a quarter of the group, and then the rest.
void list_owner_group(const owner_tables& tables, const record_owner& group,
                      std::vector<model::stored_owner>& list) {
  const owner_path path(group);
  const auto total = total_at(tables, path.group()).bytes;
  std::map<std::string, std::uint64_t> large;
  for (const auto* table : tables)
    table->totals().each(path.owner(), [&](const auto& key, const auto&) {
      if (auto bytes = total_at(tables, key).bytes; bytes > total / 4)
        large[key.substr(path.owner().size())] = bytes;
      return true;
    });
  const auto& kind = row_of_kind(group.kind);
  auto rest = total;
  for (const auto& [name, bytes] : large) {
    list.push_back({kind.name, describe_owner({group.kind, group.group, name}),
                    bytes, kind.removal});
    rest -= bytes;
  }
  if (rest > 0)
    list.push_back(
        {kind.name,
         (large.empty() ? "" : "other ") + describe_owner_group(group), rest,
         kind.removal});
}

} // namespace

std::uint64_t attributed_bytes(const state& current, const record_owner& owner,
                               std::uint64_t added) {
  const auto tables = owner_tables_of(current);
  const owner_path path(owner);
  auto peers = total_at(tables, path.group());
  if (peers.bytes == 0)
    peers = total_at(tables, path.kind());
  const auto own = total_at(tables, path.owner()).bytes + added;
  return std::min(peers.bytes + added,
                  own * std::max<std::uint64_t>(peers.members, 1));
}

std::string describe_owner(const record_owner& owner) {
  const auto name = quoted_owner_name(owner.name);
  if (owner.kind == record_kind::session)
    return describe_owner_group(owner) + " on node" + name;
  if (owner.kind != record_kind::token)
    return row_of_kind(owner.kind).phrase + name;
  return owner.group.empty() ? "tokens with the description" + name
                             : describe_owner_group(owner) + " for" + name;
}

std::vector<model::stored_owner>
largest_owners(const state& current, std::size_t limit,
               const model::authorizer* reader) {
  const auto tables = owner_tables_of(current);
  std::map<std::pair<std::uint64_t, std::string>, record_owner> groups;
  for (const auto* table : tables)
    table->totals().each("", [&](const std::string& key, const auto&) {
      const auto kind = static_cast<record_kind>(key.front());
      const auto group = owner_path::group_at(key);
      if (group && reads_whole_kind(reader, row_of_kind(kind)))
        groups[{total_at(tables, key).bytes, key}] = {
            kind, std::string(*group), {}};
      if (groups.size() > limit)
        groups.erase(groups.begin());
      return true;
    });
  std::vector<model::stored_owner> list;
  for (const auto& [rank, group] : groups)
    list_owner_group(tables, group, list);
  std::ranges::stable_sort(list, std::greater(), &model::stored_owner::bytes);
  list.resize(std::min(limit, list.size()));
  return list;
}

} // namespace praetor::storage

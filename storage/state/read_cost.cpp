#include "storage/state/read_cost.hpp"

#include "storage/state/changes.hpp"
#include "storage/state/deltas.hpp"
#include "storage/state/mesh_table.hpp"
#include "storage/state/peering/table.hpp"

namespace praetor::storage {
namespace {

// `each` visits records until the visitor returns false.
template <class Each>
bool has_many(Each&& each) {
  std::size_t count = 0;
  each([&](const auto&, const auto&) { return ++count <= quick_records_max; });
  return count > quick_records_max;
}

bool has_many_keys(const state& from, std::string_view prefix) {
  std::size_t records = 0;
  std::size_t bytes = 0;
  auto is_quick = [&] {
    return records <= quick_records_max && bytes <= quick_bytes_max;
  };
  for (auto& shard : from.shards) {
    shard.each(prefix, [&](const kv_table::entry_ptr& one) {
      ++records;
      bytes += one->value.size();
      return is_quick();
    });
    if (!is_quick())
      return true;
  }
  return false;
}

bool has_many_names(const state& from, const model::read_query& query) {
  std::size_t count = 0;
  for (auto& shard : from.shards)
    shard.each_key(query.name, query.separator, [&](std::string_view) {
      return ++count <= quick_records_max;
    });
  return count > quick_records_max;
}

bool has_many_changes(const journal& in, modify_index after) {
  if (in.recent().is_far_behind(after))
    return true;
  std::size_t count = 0;
  std::size_t bytes = 0;
  bool is_quick = true;
  in.each_newest_first(after, {}, [&](const model::change& change) {
    bytes += bytes_of(change);
    is_quick = ++count <= quick_records_max && bytes <= quick_bytes_max;
    return is_quick;
  });
  return !is_quick;
}

} // namespace

bool takes_long(const state& from, const model::read_query& query) {
  using model::query_kind;
  auto& catalog = catalog_of(from, query.option(model::peer_option));
  if (has_delta(from, query)) {
    bool is_far = has_many_changes(from.journal, *query.delta_after);
    if (is_far || query.kind == query_kind::kv_list)
      return is_far;
  }
  switch (query.kind) {
  case query_kind::kv_list:
    return has_many_keys(from, query.name);
  case query_kind::kv_keys:
    return has_many_names(from, query);
  case query_kind::catalog_service:
  case query_kind::catalog_connect:
  case query_kind::health_checks:
  case query_kind::health_service:
  case query_kind::health_connect:
    return catalog.has_more_instances(query.name, quick_records_max);
  case query_kind::catalog_node:
  case query_kind::health_node:
  case query_kind::node_info:
    return catalog.has_more_on_node(query.name, quick_records_max);
  case query_kind::session_node:
    return catalog.sessions_of_node(query.name).size() > quick_records_max;
  case query_kind::catalog_nodes:
  case query_kind::catalog_services:
  case query_kind::health_state:
  case query_kind::session_list:
  case query_kind::node_dump:
  case query_kind::service_dump:
  case query_kind::usage:
  case query_kind::coordinate_list:
  case query_kind::gateway_dump:
    return catalog.size() > quick_records_max;
  case query_kind::changes: {
    auto by = filter_of(query);
    return by.snapshot || has_many_changes(from.journal, start_of(from, by));
  }
  case query_kind::key_history:
  case query_kind::keys_at:
    return has_many_changes(from.journal, 0) || has_many_keys(from, query.name);
  case query_kind::prepared_list:
    return has_many([&](auto visit) { from.queries.each_from("", visit); });
  case query_kind::config_entries:
  case query_kind::exported_services:
    return has_many(
        [&](auto visit) { mesh_of(from).each_entry_from("", visit); });
  case query_kind::intentions:
  case query_kind::intention_match:
    return has_many(
        [&](auto visit) { mesh_of(from).each_intention_from("", visit); });
  case query_kind::intention_upstreams:
  case query_kind::imported_upstreams:
    return mesh_of(from).virtual_ips.records().size() +
               mesh_of(from).intention_records().size() >
           quick_records_max;
  case query_kind::mesh_peers:
    return from.peerings != nullptr; // it compiles the exported chains
  case query_kind::acl_list:
    return from.acl.size() > quick_records_max;
  default:
    return false; // of one record, or of the few that belong to one
  }
}

} // namespace praetor::storage

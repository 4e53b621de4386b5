#include "storage/state/read_cost.hpp"

#include "protocol/model/list_page.hpp"
#include "storage/state/changes.hpp"
#include "storage/state/deltas.hpp"
#include "storage/state/mesh_reads.hpp"
#include "storage/state/mesh_table.hpp"
#include "storage/state/peering/table.hpp"

namespace praetor::storage {
namespace {

struct read_size {
  std::size_t records;
  std::size_t bytes;
};

// `each` visits records until the visitor returns false.
template <class Each>
bool has_many(read_size limit, Each&& each) {
  std::size_t count = 0;
  each([&](const auto&, const auto&) { return ++count <= limit.records; });
  return count > limit.records;
}

bool has_many_keys(read_size limit, const state& from,
                   std::string_view prefix) {
  std::size_t records = 0;
  std::size_t bytes = 0;
  auto is_quick = [&] {
    return records <= limit.records && bytes <= limit.bytes;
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

bool has_many_names(read_size limit, const state& from,
                    const model::read_query& query) {
  std::size_t count = 0;
  for (auto& shard : from.shards)
    shard.each_key(query.name, query.separator,
                   [&](std::string_view) { return ++count <= limit.records; });
  return count > limit.records;
}

bool has_many_changes(read_size limit, const journal& in, modify_index after) {
  if (in.recent().is_far_behind(after))
    return true;
  std::size_t count = 0;
  std::size_t bytes = 0;
  bool is_quick = true;
  in.each_newest_first(after, {}, [&](const model::change& change) {
    bytes += bytes_of(change);
    is_quick = ++count <= limit.records && bytes <= limit.bytes;
    return is_quick;
  });
  return !is_quick;
}

constexpr std::size_t visits_per_encoding = 16;

bool summarizes_catalog(const model::read_query& query) {
  return query.filter.empty() &&
         (query.kind == model::query_kind::catalog_services ||
          query.page.is_set());
}

bool has_many_gateways(read_size limit, const state& from,
                       model::entry_kind kind, const std::string& service) {
  return gateway_instances(from, kind, service).size() > limit.records;
}

bool mesh_read_takes_long(read_size limit, const state& from,
                          const model::read_query& query) {
  using model::query_kind;
  switch (query.kind) {
  case query_kind::ingress_service:
    return has_many_gateways(limit, from, model::entry_kind::ingress_gateway,
                             query.name);
  case query_kind::gateway_services:
  case query_kind::exported_services: // a wildcard stands for all services
    return from.catalog.service_name_count() +
               mesh_of(from).entry_records().size() >
           limit.records;
  case query_kind::config_entries:
    return has_many(
        limit, [&](auto visit) { mesh_of(from).each_entry_from("", visit); });
  case query_kind::intentions:
  case query_kind::intention_match:
    return has_many(limit, [&](auto visit) {
      mesh_of(from).each_intention_from("", visit);
    });
  case query_kind::intention_upstreams:
  case query_kind::imported_upstreams:
    return mesh_of(from).virtual_ips.records().size() +
               mesh_of(from).intention_records().size() >
           limit.records;
  case query_kind::mesh_peers:
    return from.peerings != nullptr; // it compiles the exported chains
  default:
    return false; // of one record, or of the few that belong to one
  }
}

} // namespace

bool takes_long(const state& from, const model::read_query& query,
                std::size_t factor) {
  const read_size limit{quick_records_max * factor, quick_bytes_max * factor};
  using model::query_kind;
  auto& catalog = catalog_of(from, query.peer);
  if (has_delta(from, query)) {
    bool is_far = has_many_changes(limit, from.journal, *query.delta_after);
    if (is_far || query.kind == query_kind::kv_list)
      return is_far;
  }
  switch (query.kind) {
  case query_kind::kv_list:
    return has_many_keys(limit, from, query.name);
  case query_kind::kv_keys:
    return query.page->search.empty() ? has_many_names(limit, from, query)
                                      : has_many_keys(limit, from, query.name);
  case query_kind::catalog_service:
  case query_kind::health_checks:
  case query_kind::health_service:
    return catalog.has_more_instances(query.name, limit.records);
  case query_kind::catalog_connect:
  case query_kind::health_connect:
    return catalog.has_more_instances(query.name, limit.records) ||
           has_many_gateways(
               limit, from, model::entry_kind::terminating_gateway, query.name);
  case query_kind::catalog_node:
  case query_kind::health_node:
  case query_kind::node_info:
    return catalog.has_more_on_node(query.name, limit.records);
  case query_kind::session_node:
    return catalog.has_more_sessions(query.name, limit.records);
  case query_kind::health_state:
    return catalog.has_more_in_state(query.name == "any" ? "" : query.name,
                                     limit.records);
  case query_kind::catalog_nodes:
    return catalog.records().nodes.size() > limit.records;
  case query_kind::coordinate_list:
    return has_many(
        limit, [&](auto visit) { catalog.each_coordinate_from("", visit); });
  case query_kind::session_list:
    return catalog.records().sessions.size() > limit.records;
  case query_kind::catalog_services:
  case query_kind::node_dump:
  case query_kind::service_dump:
  case query_kind::gateway_dump:
    // Summaries may have to visit every record, which no loop should do. But
    // they encode few, so they need not queue with the dumps of the catalog.
    if (factor > 1 && summarizes_catalog(query))
      return catalog.size() / visits_per_encoding > limit.records;
    return catalog.size() > limit.records;
  case query_kind::changes: {
    auto by = filter_of(query);
    return by.snapshot ||
           has_many_changes(limit, from.journal, start_of(from, by));
  }
  case query_kind::key_history:
  case query_kind::keys_at:
    return has_many_changes(limit, from.journal, 0) ||
           has_many_keys(limit, from, query.name);
  case query_kind::prepared_list:
    return has_many(limit,
                    [&](auto visit) { from.queries.each_from("", visit); });
  case query_kind::acl_list:
    return from.acl.size() > limit.records;
  default:
    return mesh_read_takes_long(limit, from, query);
  }
}

} // namespace praetor::storage

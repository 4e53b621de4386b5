#include "storage/state/read_cost.hpp"

#include "protocol/model/list_page.hpp"
#include "storage/state/history/changes.hpp"
#include "storage/state/mesh/mesh_reads.hpp"

namespace praetor::storage::many {
namespace {

constexpr std::size_t visits_per_encoding = 16;

bool summarizes_catalog(const model::read_query& query) {
  return query.filter.empty() &&
         (query.kind == model::query_kind::catalog_services ||
          query.page.is_set());
}

bool gateways(const read_budget& read, model::entry_kind kind) {
  return gateway_instances(read.from, kind, read.query.name).size() >
         read.records;
}

} // namespace

bool changes_after(const read_budget& read, modify_index after) {
  const auto& in = read.from.journal;
  if (in.recent().is_far_behind(after))
    return true;
  std::size_t count = 0;
  std::size_t bytes = 0;
  bool is_quick = true;
  in.each_newest_first(after, {}, [&](const model::change& change) {
    bytes += bytes_of(change);
    is_quick = ++count <= read.records && bytes <= read.bytes;
    return is_quick;
  });
  return !is_quick;
}

bool always(const read_budget&) {
  return true;
}

bool never(const read_budget&) {
  return false; // one record, or the few that belong to one
}

bool keys(const read_budget& read) {
  std::size_t records = 0;
  std::size_t bytes = 0;
  auto is_quick = [&] {
    return records <= read.records && bytes <= read.bytes;
  };
  for (const auto& shard : read.from.shards) {
    shard.each(read.query.name, [&](const kv_table::entry_ptr& entry) {
      ++records;
      bytes += entry->value.size();
      return is_quick();
    });
    if (!is_quick())
      return true;
  }
  return false;
}

bool key_names(const read_budget& read) {
  if (!read.query.page->search.empty())
    return keys(read);
  std::size_t count = 0;
  for (const auto& shard : read.from.shards)
    shard.each_key(read.query.name, read.query.separator,
                   [&](std::string_view) { return ++count <= read.records; });
  return count > read.records;
}

bool key_versions(const read_budget& read) {
  return changes_after(read, 0) || keys(read);
}

bool changes(const read_budget& read) {
  const auto& filter = *read.query.changes;
  return filter.snapshot || changes_after(read, start_of(read.from, filter));
}

bool instances(const read_budget& read) {
  return read.catalog.has_more_instances(read.query.name, read.records);
}

bool proxies(const read_budget& read) {
  return instances(read) ||
         gateways(read, model::entry_kind::terminating_gateway);
}

bool ingress_gateways(const read_budget& read) {
  return gateways(read, model::entry_kind::ingress_gateway);
}

bool nodes(const read_budget& read) {
  return read.catalog.records().nodes.size() > read.records;
}

bool on_node(const read_budget& read) {
  return read.catalog.has_more_on_node(read.query.name, read.records);
}

bool checks(const read_budget& read) {
  const auto& name = read.query.name;
  return read.catalog.has_more_in_state(name == "any" ? "" : name,
                                        read.records);
}

bool sessions(const read_budget& read) {
  return read.catalog.records().sessions.size() > read.records;
}

bool node_sessions(const read_budget& read) {
  return read.catalog.has_more_sessions(read.query.name, read.records);
}

bool coordinates(const read_budget& read) {
  return read.catalog.coordinate_records().size() > read.records;
}

bool in_catalog(const read_budget& read) {
  // Summaries may have to visit every record, which no loop should do. But
  // they encode few, so they need not queue with the dumps of the catalog.
  if (read.records > quick_records_max && summarizes_catalog(read.query))
    return read.catalog.size() / visits_per_encoding > read.records;
  return read.catalog.size() > read.records;
}

bool prepared_queries(const read_budget& read) {
  return read.from.queries.records().size() > read.records;
}

bool acl_records(const read_budget& read) {
  return read.from.acl.size() > read.records;
}

bool entries(const read_budget& read) {
  return mesh_of(read.from).entry_records().size() > read.records;
}

bool wildcard_matches(const read_budget& read) {
  return read.from.catalog.service_name_count() +
             mesh_of(read.from).entry_records().size() >
         read.records;
}

bool intentions(const read_budget& read) {
  return mesh_of(read.from).intention_records().size() > read.records;
}

bool upstreams(const read_budget& read) {
  const auto& mesh = mesh_of(read.from);
  return mesh.virtual_ips.records().size() + mesh.intention_records().size() >
         read.records;
}

bool exported_chains(const read_budget& read) {
  return read.from.peerings != nullptr;
}

} // namespace praetor::storage::many

#include "storage/state/reads.hpp"

#include "protocol/model/discovery/floor.hpp"
#include "storage/state/discovery/entries.hpp"
#include "storage/state/mesh/mesh_reads.hpp"

#include <algorithm>

namespace praetor::storage {

using model::answer_records;
using model::query_kind;
using model::read_query;

namespace {

constexpr auto ingress = model::entry_kind::ingress_gateway;
constexpr auto terminating = model::entry_kind::terminating_gateway;

bool has_tags(const model::service& service,
              const std::vector<std::string>& wanted) {
  return std::all_of(wanted.begin(), wanted.end(), [&](auto& tag) {
    return std::any_of(
        service.tags.begin(), service.tags.end(),
        [&](auto& own) { return model::equal_folded(own, tag); });
  });
}

bool all_pass(const model::service_entry& entry) {
  return std::all_of(entry.checks.begin(), entry.checks.end(), [](auto& one) {
    return one->status == model::check_status::passing;
  });
}

// Queries for the mesh also find the terminating gateways of a service, through
// which proxies reach it.
std::vector<catalog_table::service_ptr>
find_instances(const state& from, const read_query& query) {
  switch (query.kind) {
  case query_kind::catalog_connect:
  case query_kind::health_connect: {
    auto found = from.catalog.connect_instances(query.name);
    auto gateways = gateway_instances(from, terminating, query.name);
    found.insert(found.end(), gateways.begin(), gateways.end());
    return found;
  }
  case query_kind::ingress_service:
    return gateway_instances(from, ingress, query.name);
  default:
    return from.catalog.instances(query.name);
  }
}

model::check_list with_node_meta(const state& from, const read_query& query,
                                 model::check_list checks) {
  if (query.node_meta.empty())
    return checks;
  std::erase_if(checks, [&](auto& one) {
    auto node = from.catalog.node(one->node);
    PRAETOR_ASSERT(node);
    return !has_meta(*node, query.node_meta);
  });
  return checks;
}

model::node_info info_of(const state& from, const catalog_table::node_ptr& of) {
  return {of, from.catalog.services_of_node(of->name),
          from.catalog.checks_of_node(of->name)};
}

model::entry_list
all_entries(const state& from,
            const decltype(read_query::node_meta)& node_meta = {}) {
  model::entry_list found;
  for (auto& node : from.catalog.nodes())
    if (has_meta(*node, node_meta))
      for (auto& instance : from.catalog.services_of_node(node->name))
        found.push_back(from.catalog.entry_of(instance));
  return found;
}

template <class List, class Record>
List at_most_one(Record one) {
  List found;
  if (one)
    found.push_back(std::move(one));
  return found;
}

} // namespace

bool has_meta(const model::node& node,
              const std::vector<std::pair<std::string, std::string>>& wanted) {
  return std::all_of(wanted.begin(), wanted.end(), [&](auto& pair) {
    if (!node.meta)
      return false;
    auto found = node.meta->find(pair.first);
    return found != node.meta->end() && found->second == pair.second;
  });
}

// A proxy stands for its service, whatever tags either has.
bool has_requested_tags(const model::service& instance,
                        const read_query& query) {
  return !query.tag_filter || query.kind == query_kind::catalog_connect ||
         query.kind == query_kind::health_connect ||
         has_tags(instance, query.tags);
}

bool has_requested_state(const model::service_entry& entry,
                         const read_query& query) {
  return has_meta(*entry.node, query.node_meta) &&
         (!query.passing_only || entry.is_held || all_pass(entry));
}

answer_records find_entries(const state& from, const read_query& query) {
  model::entry_list found;
  auto instances = find_instances(from, query);
  found.reserve(instances.size());
  entry_reader reader(from, {}); // `from` has the catalog of the query's peer
  for (auto& instance : instances) {
    if (!has_requested_tags(*instance, query))
      continue;
    auto entry = reader.read(instance);
    if (has_meta(*entry.node, query.node_meta))
      found.push_back(std::move(entry));
  }
  if (query.by_locality)
    sort_by_locality(from, query, found);
  if (!query.passing_only)
    return found;
  std::erase_if(
      found, [&](auto& entry) { return !has_requested_state(entry, query); });
  for (auto& entry : found)
    if (entry.is_held)
      entry = with_effective_checks(entry);
  return found;
}

answer_records find_node(const state& from, const read_query& query) {
  model::node_services found;
  found.node = from.catalog.node(query.name);
  if (!found.node)
    found.node = from.catalog.node_by_id_prefix(query.name);
  if (found.node)
    found.services = from.catalog.services_of_node(found.node->name);
  return found;
}

answer_records find_nodes(const state& from, const read_query& query) {
  model::node_info_list found;
  if (query.kind == query_kind::node_dump) {
    for (auto& one : from.catalog.nodes())
      found.push_back(info_of(from, one));
  } else if (auto one = from.catalog.node(query.name)) {
    found.push_back(info_of(from, one));
  }
  return found;
}

answer_records dump_entries(const state& from, const read_query& query) {
  bool is_topology = query.is_topology();
  if (!is_topology && query.name.empty())
    return all_entries(from);
  model::entry_list found;
  for (auto& instance : is_topology
                            ? from.catalog.proxies()
                            : from.catalog.instances_of_kind(query.name))
    found.push_back(from.catalog.entry_of(instance));
  return found;
}

answer_records find_coordinates(const state& from, const read_query& query) {
  bool of_all = query.kind == query_kind::coordinate_list;
  model::coordinate_list found;
  for (auto& one : of_all ? from.catalog.coordinates()
                          : from.catalog.coordinates_of_node(query.name)) {
    if (query.segment && one->segment != *query.segment)
      continue;
    found.push_back(*one);
    if (!of_all)
      found.back().node = query.name; // spelled as in the query
  }
  return found;
}

answer_records list_nodes(const state& from, const read_query& query) {
  auto nodes = from.catalog.nodes();
  std::erase_if(nodes, [&](auto& node) {
    return !query.node_meta.empty() && !has_meta(*node, query.node_meta);
  });
  return nodes;
}

answer_records list_services(const state& from, const read_query& query) {
  if (!query.filter.empty())
    return all_entries(from, query.node_meta); // `filtered` groups them
  return from.catalog.service_tags(query.node_meta);
}

answer_records find_service_checks(const state& from, const read_query& query) {
  return with_node_meta(from, query,
                        from.catalog.checks_of_service(query.name));
}

answer_records find_state_checks(const state& from, const read_query& query) {
  return with_node_meta(
      from, query,
      from.catalog.checks_in_state(query.name == "any" ? "" : query.name));
}

answer_records find_session(const state& from, const read_query& query) {
  return at_most_one<model::session_list>(from.catalog.session(query.name));
}

answer_records find_prepared(const state& from, const read_query& query) {
  if (query.kind == query_kind::prepared_list)
    return from.queries.all();
  return at_most_one<model::prepared_list>(from.queries.get(query.name));
}

} // namespace praetor::storage

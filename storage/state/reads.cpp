#include "storage/state/reads.hpp"

#include "storage/state/changes.hpp"
#include "storage/state/deltas.hpp"
#include "storage/state/distance_sort.hpp"
#include "storage/state/key_reads.hpp"
#include "storage/state/mesh_reads.hpp"

#include <algorithm>

namespace praetor::storage {

using model::query_kind;
using model::read_answer;
using model::read_query;

namespace {

constexpr auto ingress = model::entry_kind::ingress_gateway;
constexpr auto terminating = model::entry_kind::terminating_gateway;

// An index for clients: never 0, and never one from before a restore.
modify_index at_least(const state& from, modify_index index) {
  return std::max({index, from.restored, modify_index{1}});
}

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

model::entry_list find_entries(const state& from, const read_query& query) {
  model::entry_list found;
  // A proxy stands for its service, whatever tags either has.
  bool of_mesh = query.kind == query_kind::catalog_connect ||
                 query.kind == query_kind::health_connect;
  auto instances = find_instances(from, query);
  found.reserve(instances.size());
  for (auto& instance : instances) {
    if (query.tag_filter && !of_mesh && !has_tags(*instance, query.tags))
      continue;
    auto entry = from.catalog.entry_of(instance);
    if (!query.node_meta.empty() && !has_meta(*entry.node, query.node_meta))
      continue;
    if (query.passing_only && !all_pass(entry))
      continue;
    found.push_back(std::move(entry));
  }
  return found;
}

model::node_services find_node(const state& from, const read_query& query) {
  model::node_services found;
  found.node = from.catalog.node(query.name);
  if (!found.node)
    found.node = from.catalog.node_by_id_prefix(query.name);
  if (found.node)
    found.services = from.catalog.services_of_node(found.node->name);
  return found;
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

model::node_info_list find_nodes(const state& from, const read_query& query) {
  model::node_info_list found;
  if (query.kind == query_kind::node_dump) {
    for (auto& one : from.catalog.nodes())
      found.push_back(info_of(from, one));
  } else if (auto one = from.catalog.node(query.name)) {
    found.push_back(info_of(from, one));
  }
  return found;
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

model::entry_list dump_entries(const state& from, const read_query& query) {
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

model::coordinate_list find_coordinates(const state& from,
                                        const read_query& query) {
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

// Sorts items that have a node by its distance.
struct by_distance {
  const catalog_table& in;
  const std::string& from;

  void operator()(model::node_list& list) const {
    sort_by_distance(in, from, list, [](auto& one) { return one->name; });
  }
  void operator()(model::entry_list& list) const {
    sort_by_distance(in, from, list, [](auto& one) { return one.node->name; });
  }
  void operator()(model::check_list& list) const {
    sort_by_distance(in, from, list, [](auto& one) { return one->node; });
  }
  template <class Other>
  void operator()(Other&) const {}
};

template <class List, class Record>
List at_most_one(Record one) {
  List found;
  if (one)
    found.push_back(std::move(one));
  return found;
}

modify_index key_changed(const state& from, const std::string& key) {
  auto entry = from.shards[shard_of(key, from.shards.size())].get(key);
  PRAETOR_ASSERT(!entry || entry->modified <= newest_index(from));
  return entry ? entry->modified : kv_changed(from);
}

modify_index connect_changed(const state& from, const std::string& service) {
  return std::max(from.catalog.connect_changed(service),
                  gateways_changed(from, terminating, service));
}

decltype(read_answer::records) records_of(const state& from,
                                          const read_query& query) {
  auto& catalog = from.catalog;
  switch (query.kind) {
  case query_kind::kv_get:
  case query_kind::kv_list:
  case query_kind::kv_keys:
    break;
  case query_kind::catalog_nodes: {
    auto nodes = catalog.nodes();
    std::erase_if(nodes, [&](auto& one) {
      return !query.node_meta.empty() && !has_meta(*one, query.node_meta);
    });
    return nodes;
  }
  case query_kind::catalog_services:
    if (!query.filter.empty())
      return all_entries(from, query.node_meta); // `filtered` groups them
    return catalog.service_tags(query.node_meta);
  case query_kind::catalog_service:
  case query_kind::health_service:
  case query_kind::catalog_connect:
  case query_kind::health_connect:
  case query_kind::ingress_service:
    return find_entries(from, query);
  case query_kind::catalog_node:
    return find_node(from, query);
  case query_kind::health_node:
    return catalog.checks_of_node(query.name);
  case query_kind::health_checks:
    return with_node_meta(from, query, catalog.checks_of_service(query.name));
  case query_kind::health_state:
    return with_node_meta(
        from, query,
        catalog.checks_in_state(query.name == "any" ? "" : query.name));
  case query_kind::session_info:
    return at_most_one<model::session_list>(catalog.session(query.name));
  case query_kind::session_list:
    return catalog.sessions();
  case query_kind::session_node:
    return catalog.sessions_of_node(query.name);
  case query_kind::prepared_get:
    return at_most_one<model::prepared_list>(from.queries.get(query.name));
  case query_kind::prepared_list:
    return from.queries.all();
  case query_kind::node_dump:
  case query_kind::node_info:
    return find_nodes(from, query);
  case query_kind::service_dump:
    return dump_entries(from, query);
  case query_kind::usage:
    return catalog.usage();
  case query_kind::autopilot:
    return from.autopilot;
  case query_kind::coordinate_list:
  case query_kind::coordinate_node:
    return find_coordinates(from, query);
  case query_kind::acl_record:
  case query_kind::acl_list:
    return from.acl.find(query);
  default:
    PRAETOR_ASSERT(is_of_mesh(query.kind));
    return mesh_records(from, query);
  }
  PRAETOR_ASSERT(!"keys are read elsewhere");
  return {};
}

std::shared_ptr<const model::time_limits>
limits_of(const state& from, const model::session_list& sessions) {
  model::time_limits found;
  if (!from.session_limits.empty())
    for (auto& one : sessions)
      if (auto* limit = from.session_limits.find(one->id))
        found.emplace(one->id, *limit);
  if (found.empty())
    return nullptr;
  return std::make_shared<const model::time_limits>(std::move(found));
}

read_answer read_key(const state& from, const std::string& key) {
  auto& shard = from.shards[shard_of(key, from.shards.size())];
  read_answer answer;
  auto entry = shard.get(key);
  answer.index = at_least(from, entry ? entry->modified : kv_changed(from));
  if (auto* limit = shard.limits().find(key))
    answer.limits = std::make_shared<const model::time_limits>(
        model::time_limits{{key, *limit}});
  answer.records = at_most_one<model::kv_list>(std::move(entry));
  return answer;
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

namespace {

modify_index kv_index_of(const state& from, const read_query& query) {
  if (has_delta(from, query))
    return changed_keys_index(from, query);
  auto& name = query.name;
  return query.kind == query_kind::kv_get ? key_changed(from, name)
                                          : prefix_changed(from, name);
}

modify_index defaults_changed(const state& from, const read_query& query) {
  return merges_central_config(query) ? mesh_of(from).entries_changed() : 0;
}

modify_index dump_changed(const state& from, const read_query& query) {
  auto& catalog = from.catalog;
  if (query.is_topology())
    return std::max({catalog.services_changed(),
                     mesh_of(from).intentions_changed(),
                     mesh_of(from).entries_changed()});
  return std::max({catalog.nodes_changed(), catalog.services_changed(),
                   catalog.checks_changed()});
}

// For queries that are neither about keys nor about the catalogue.
modify_index other_index(const state& from, const read_query& query) {
  if (is_of_journal(query))
    return journal_index(from, query);
  bool is_access = query.kind == query_kind::acl_record ||
                   query.kind == query_kind::acl_list;
  PRAETOR_ASSERT(is_access || is_of_mesh(query.kind));
  return is_access ? from.acl.index_of(query) : mesh_index(from, query);
}

} // namespace

modify_index local_index(const state& from, const read_query& query) {
  auto& catalog = from.catalog;
  modify_index index = 0;
  switch (query.kind) {
  case query_kind::kv_get:
  case query_kind::kv_list:
  case query_kind::kv_keys:
    index = kv_index_of(from, query);
    break;
  case query_kind::catalog_nodes:
    index = catalog.nodes_changed();
    break;
  case query_kind::catalog_services:
    index = catalog.services_changed();
    if (!query.node_meta.empty() || !query.filter.empty())
      index = std::max(index, catalog.nodes_changed());
    break;
  case query_kind::catalog_node:
    index = std::max(catalog.nodes_changed(), catalog.services_changed());
    break;
  case query_kind::catalog_service:
    index = catalog.service_changed(query.name, false);
    break;
  case query_kind::health_service:
    index = catalog.service_changed(query.name, true);
    break;
  case query_kind::catalog_connect:
  case query_kind::health_connect:
    index = connect_changed(from, query.name);
    break;
  case query_kind::ingress_service:
    index = gateways_changed(from, ingress, query.name);
    break;
  case query_kind::health_node:
  case query_kind::health_checks:
  case query_kind::health_state:
    index = catalog.checks_changed();
    if (!query.node_meta.empty() && query.kind != query_kind::health_node)
      index = std::max(index, catalog.nodes_changed());
    break;
  case query_kind::session_info:
  case query_kind::session_list:
  case query_kind::session_node:
    index = catalog.sessions_changed();
    break;
  case query_kind::prepared_get:
  case query_kind::prepared_list:
    index = from.queries.changed();
    break;
  case query_kind::node_dump:
  case query_kind::node_info:
  case query_kind::service_dump:
  case query_kind::usage:
    index = dump_changed(from, query);
    break;
  case query_kind::autopilot:
    index = from.autopilot ? from.autopilot->modified : 0;
    break;
  case query_kind::coordinate_list:
  case query_kind::coordinate_node:
    index = catalog.coordinates_changed();
    break;
  default:
    index = other_index(from, query);
  }
  return at_least(from, std::max(index, defaults_changed(from, query)));
}

modify_index local_version(const state& of, const read_query& query) {
  if (query.delta_after)
    return newest_index(of);
  auto& catalog = of.catalog;
  auto nearest = query.near.empty() ? 0 : catalog.coordinates_changed();
  switch (query.kind) {
  case query_kind::kv_get: {
    // A renewal moves the end that the answer shows, and no index.
    auto& shard = of.shards[shard_of(query.name, of.shards.size())];
    auto* limit = shard.limits().find(query.name);
    return at_least(
        of, std::max(key_changed(of, query.name), limit ? limit->renewed : 0));
  }
  case query_kind::kv_list:
    return at_least(of, kv_or_limit_changed(of));
  case query_kind::kv_keys:
    return at_least(of, kv_changed(of));
  case query_kind::catalog_connect:
  case query_kind::health_connect:
  case query_kind::health_node:
  case query_kind::health_checks:
  case query_kind::health_state:
    return at_least(
        of, std::max({catalog.nodes_changed(), catalog.services_changed(),
                      catalog.checks_changed(), nearest,
                      mesh_of(of).entries_changed()}));
  case query_kind::mesh_authority: {
    auto& authority = mesh_of(of).authority();
    return at_least(of, authority ? authority->modified : 0);
  }
  case query_kind::changes:
  case query_kind::keys_at:
    return newest_index(of); // the answer tells how far it reaches
  default:
    return std::max(local_index(of, query), nearest);
  }
}

namespace {

read_answer whole_answer(const state& from, const read_query& query) {
  if (query.kind == query_kind::kv_get)
    return read_key(from, query.name);
  read_answer answer;
  if (query.kind == query_kind::kv_keys) {
    answer.index = at_least(from, prefix_changed(from, query.name));
    answer.records = fold_keys(from, query.name, query.separator);
    return answer;
  }
  if (query.kind == query_kind::kv_list) {
    auto all = merge(from, query.name);
    answer.index = at_least(from, all.changed);
    answer.records = std::move(all.entries);
    answer.limits = limits_below(from, query.name);
    return answer;
  }
  if (is_of_journal(query))
    return evaluate_journal(from, query);
  answer.records = records_of(from, query);
  if (auto* sessions = std::get_if<model::session_list>(&answer.records))
    answer.limits = limits_of(from, *sessions);
  if (!query.near.empty())
    std::visit(by_distance{from.catalog, query.near}, answer.records);
  answer.index = local_index(from, query);
  return answer;
}

} // namespace

read_answer evaluate_local(const state& from, const read_query& query) {
  if (!query.delta_after)
    return whole_answer(from, query);
  auto answer = delta_or_whole(from, query, whole_answer);
  // The newest index keeps a quiet client within reach of the journal.
  answer.index = at_least(from, newest_index(from));
  return answer;
}

} // namespace praetor::storage

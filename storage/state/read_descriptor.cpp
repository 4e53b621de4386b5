// How each kind of query is read from the state. Its counterpart is
// protocol/model/query_descriptor.cpp.

#include "storage/state/catalog/distance_sort.hpp"
#include "storage/state/discovery/floors.hpp"
#include "storage/state/history/changes.hpp"
#include "storage/state/history/deltas.hpp"
#include "storage/state/kv/key_reads.hpp"
#include "storage/state/mesh/mesh_reads.hpp"
#include "storage/state/peering/mesh_exports.hpp"
#include "storage/state/peering/table.hpp"
#include "storage/state/read_cost.hpp"
#include "storage/state/reads.hpp"
#include "storage/state/virtual_ips/reads.hpp"

#include <algorithm>
#include <cstdlib>
#include <functional>
#include <tuple>

namespace praetor::storage {
namespace read_rows {
namespace {

using model::query_kind;
using model::read_answer;
using model::read_query;

enum class read_source : std::uint8_t {
  local,
  any_catalog, // the local one, or that of the query's peer
  history,     // the journal, which has the changes of all catalogs
};

/// The members are references, so that an incomplete row does not compile.
struct read_descriptor {
  read_source source;
  read_answer (&read)(const state&, const read_query&);
  modify_index (&index)(const state&, const read_query&);   // see `index_of`
  modify_index (&version)(const state&, const read_query&); // see `version_of`
  many::estimate& takes_long;
};

read_descriptor row_of(query_kind kind);

// A row can name a function of the state or a member of one of its tables.
// Either takes the query, its name or nothing.
template <class Function, class Table>
auto call_on(Function function, const Table& table, const read_query& query) {
  if constexpr (std::is_invocable_v<Function, Table, read_query>)
    return std::invoke(function, table, query);
  else if constexpr (std::is_invocable_v<Function, Table, std::string>)
    return std::invoke(function, table, query.name);
  else
    return std::invoke(function, table);
}

template <class Function>
auto call(Function* function, const state& from, const read_query& query) {
  return call_on(function, from, query);
}

template <class Member, class Table>
auto call(Member Table::*member, const state& from, const read_query& query) {
  const auto& mesh = mesh_of(from);
  auto tables = std::tie(from, from.catalog, from.queries, from.acl, mesh,
                         mesh.federation, mesh.virtual_ips);
  return call_on(member, std::get<const Table&>(tables), query);
}

// -- indexes ------------------------------------------------------------------

constexpr auto nodes = &catalog_table::nodes_changed;
constexpr auto services = &catalog_table::services_changed;
constexpr auto checks = &catalog_table::checks_changed;
constexpr auto sessions = &catalog_table::sessions_changed;
constexpr auto coordinates = &catalog_table::coordinates_changed;
constexpr auto entries = &mesh_table::entries_changed;
constexpr auto intentions = &mesh_table::intentions_changed;
constexpr auto virtual_ips = &virtual_ip_table::changed;

template <auto... Indexes>
modify_index newest(const state& from, const read_query& query) {
  return std::max({call(Indexes, from, query)...});
}

// An index for clients: never 0, and never one from before a restore.
modify_index at_least(const state& from, modify_index index) {
  return std::max({index, from.restored, modify_index{1}});
}

modify_index local_index(const state& from, const read_query& query) {
  auto defaults =
      merges_central_config(query) ? mesh_of(from).entries_changed() : 0;
  return at_least(from,
                  std::max(row_of(query.kind).index(from, query), defaults));
}

modify_index key_index(const state& from, const read_query& query) {
  auto entry = from.shard_for(query.name).get(query.name);
  PRAETOR_ASSERT(!entry || entry->modified <= newest_index(from));
  return entry ? entry->modified : kv_changed(from);
}

modify_index prefix_index(const state& from, const read_query& query) {
  return has_delta(from, query) ? changed_keys_index(from, query)
                                : prefix_changed(from, query.name);
}

modify_index changes_index(const state& from, const read_query& query) {
  return journal_index(from, query);
}

modify_index service_list_index(const state& from, const read_query& query) {
  return query.node_meta.empty() && query.filter.empty()
             ? newest<services>(from, query)
             : newest<services, nodes>(from, query);
}

modify_index service_index(const state& from, const read_query& query) {
  return from.catalog.service_changed(query.name,
                                      query.kind == query_kind::health_service);
}

modify_index connect_index(const state& from, const read_query& query) {
  constexpr auto gateway = model::entry_kind::terminating_gateway;
  return std::max(from.catalog.connect_changed(query.name),
                  gateways_changed(from, gateway, query.name));
}

modify_index ingress_index(const state& from, const read_query& query) {
  return gateways_changed(from, model::entry_kind::ingress_gateway, query.name);
}

modify_index checks_index(const state& from, const read_query& query) {
  return query.node_meta.empty() ? newest<checks>(from, query)
                                 : newest<checks, nodes>(from, query);
}

modify_index dump_index(const state& from, const read_query& query) {
  return query.is_topology()
             ? newest<services, intentions, entries, &query_table::changed>(
                   from, query)
             : newest<nodes, services, checks>(from, query);
}

modify_index autopilot_index(const state& from, const read_query&) {
  return from.autopilot ? from.autopilot->modified : 0;
}

modify_index peerings_index(const state& from, const read_query&) {
  return peerings_of(from).changed;
}

// -- versions -----------------------------------------------------------------

modify_index distances(const state& from, const read_query& query) {
  if (query.by_locality)
    return from.catalog.nodes_changed();
  return query.near.empty() ? 0 : from.catalog.coordinates_changed();
}

modify_index by_index(const state& from, const read_query& query) {
  return newest<local_index, distances>(from, query);
}

// A renewal changes the expiry time in the response, but no index.
modify_index key_version(const state& from, const read_query& query) {
  const auto* limit = from.shard_for(query.name).limits().find(query.name);
  return at_least(from,
                  std::max(key_index(from, query), limit ? limit->renewed : 0));
}

modify_index tree_version(const state& from, const read_query&) {
  return at_least(from, kv_or_limit_changed(from));
}

modify_index key_names_version(const state& from, const read_query&) {
  return at_least(from, kv_changed(from));
}

modify_index catalog_version(const state& from, const read_query& query) {
  return at_least(
      from, newest<nodes, services, checks, distances, entries>(from, query));
}

modify_index ca_version(const state& from, const read_query&) {
  const auto& authority = mesh_of(from).authority();
  return at_least(from, authority ? authority->modified : 0);
}

// -- reads --------------------------------------------------------------------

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

read_answer complete(const state& from, const read_query& query,
                     model::answer_records found) {
  read_answer answer{local_index(from, query), std::move(found)};
  if (auto* list = std::get_if<model::session_list>(&answer.records))
    answer.limits = limits_of(from, *list);
  if (!query.near.empty() && !query.by_locality)
    std::visit(by_distance{from.catalog, query.near}, answer.records);
  return answer;
}

template <auto Find>
read_answer records(const state& from, const read_query& query) {
  return complete(from, query, call(Find, from, query));
}

template <class Records>
model::mesh_answer_ptr as_mesh_answer(Records found) {
  return std::make_shared<const model::mesh_answer>(
      model::mesh_answer{std::move(found)});
}

// Of the alternatives of an answer, only the chain can hold an error.
template <class Records>
model::mesh_answer_ptr as_mesh_answer(result<Records> found) {
  if (found)
    return as_mesh_answer(*std::move(found));
  return as_mesh_answer(
      model::mesh_answer{result<model::compiled_chain>(found.failure())});
}

template <auto Find>
read_answer mesh(const state& from, const read_query& query) {
  return complete(from, query, as_mesh_answer(call(Find, from, query)));
}

read_answer read_index_only(const state& from, const read_query& query) {
  return complete(from, query, as_mesh_answer(model::mesh_answer()));
}

model::intention_upstream_list find_upstreams(const state& from,
                                              const read_query& query) {
  const bool allows =
      query.default_intention == model::intention_default::allow;
  return intention_upstreams(mesh_of(from), query.name, allows);
}

read_answer read_key(const state& from, const read_query& query) {
  const auto& shard = from.shard_for(query.name);
  auto entry = shard.get(query.name);
  read_answer answer;
  answer.index = at_least(from, entry ? entry->modified : kv_changed(from));
  if (const auto* limit = shard.limits().find(query.name))
    answer.limits = std::make_shared<const model::time_limits>(
        model::time_limits{{query.name, *limit}});
  if (entry)
    std::get<model::kv_list>(answer.records).push_back(std::move(entry));
  return answer;
}

read_answer read_tree(const state& from, const read_query& query) {
  auto all = merge(from, query.name);
  return {at_least(from, all.changed), std::move(all.entries),
          limits_below(from, query.name)};
}

read_answer read_key_names(const state& from, const read_query& query) {
  return complete(from, query, fold_keys(from, query.name, query.separator));
}

read_answer read_history(const state& from, const read_query& query) {
  return evaluate_journal(from, query);
}

read_descriptor row_of(query_kind kind) {
  using enum read_source;
  switch (kind) {
  case query_kind::kv_get:
    return {local, read_key, key_index, key_version, many::never};
  case query_kind::kv_list:
    return {local, read_tree, prefix_index, tree_version, many::keys};
  case query_kind::kv_keys:
    return {local, read_key_names, prefix_index, key_names_version,
            many::key_names};
  case query_kind::key_history:
  case query_kind::keys_at:
    return {history, read_history, key_index, newest<newest_index>,
            many::key_versions};
  case query_kind::changes:
    return {history, read_history, changes_index, newest<newest_index>,
            many::changes};
  case query_kind::catalog_nodes:
    return {any_catalog, records<list_nodes>, newest<nodes>, by_index,
            many::nodes};
  case query_kind::catalog_services:
    return {any_catalog, records<list_services>, service_list_index, by_index,
            many::in_catalog};
  case query_kind::catalog_service:
  case query_kind::health_service:
    return {any_catalog, records<find_entries>, service_index, by_index,
            many::instances};
  case query_kind::catalog_connect:
  case query_kind::health_connect:
    return {any_catalog, records<find_entries>, connect_index, catalog_version,
            many::proxies};
  case query_kind::ingress_service:
    return {any_catalog, records<find_entries>, ingress_index, by_index,
            many::ingress_gateways};
  case query_kind::catalog_node:
    return {any_catalog, records<find_node>, newest<nodes, services>, by_index,
            many::on_node};
  case query_kind::health_node:
    return {any_catalog, records<&catalog_table::checks_of_node>,
            newest<checks>, catalog_version, many::on_node};
  case query_kind::health_checks:
    return {any_catalog, records<find_service_checks>, checks_index,
            catalog_version, many::instances};
  case query_kind::health_state:
    return {any_catalog, records<find_state_checks>, checks_index,
            catalog_version, many::checks};
  case query_kind::node_dump:
    return {any_catalog, records<find_nodes>, dump_index, by_index,
            many::in_catalog};
  case query_kind::node_info:
    return {any_catalog, records<find_nodes>, dump_index, by_index,
            many::on_node};
  case query_kind::service_dump:
    return {any_catalog, records<dump_entries>, dump_index, by_index,
            many::in_catalog};
  case query_kind::failures:
    return {local, read_index_only, dump_index, by_index, many::always};
  case query_kind::usage:
    return {any_catalog, records<&catalog_table::usage>, dump_index, by_index,
            many::never};
  case query_kind::session_info:
    return {local, records<find_session>, newest<sessions>, by_index,
            many::never};
  case query_kind::session_list:
    return {local, records<&catalog_table::sessions>, newest<sessions>,
            by_index, many::sessions};
  case query_kind::session_node:
    return {local, records<&catalog_table::sessions_of_node>, newest<sessions>,
            by_index, many::node_sessions};
  case query_kind::coordinate_list:
    return {local, records<find_coordinates>, newest<coordinates>, by_index,
            many::coordinates};
  case query_kind::coordinate_node:
    return {local, records<find_coordinates>, newest<coordinates>, by_index,
            many::never};
  case query_kind::prepared_get:
    return {local, records<find_prepared>, newest<&query_table::changed>,
            by_index, many::never};
  case query_kind::prepared_list:
    return {local, records<find_prepared>, newest<&query_table::changed>,
            by_index, many::prepared_queries};
  case query_kind::autopilot:
    return {local, records<&state::autopilot>, autopilot_index, by_index,
            many::never};
  case query_kind::acl_record:
    return {local, records<&acl_table::find>, newest<&acl_table::index_of>,
            by_index, many::never};
  case query_kind::acl_list:
    return {local, records<&acl_table::find>, newest<&acl_table::index_of>,
            by_index, many::acl_records};
  case query_kind::config_entry:
    return {local, mesh<find_config>, newest<entries>, by_index, many::never};
  case query_kind::config_entries:
    return {local, mesh<find_config>, newest<entries>, by_index, many::entries};
  case query_kind::gateway_services:
    return {local, mesh<find_links>, gateway_index, by_index,
            many::wildcard_matches};
  case query_kind::gateway_dump:
    return {local, mesh<find_links>, gateway_index, by_index, many::in_catalog};
  case query_kind::intention:
    return {local, mesh<find_intentions>, newest<intentions>, by_index,
            many::never};
  case query_kind::intentions:
    return {local, mesh<find_intentions>, newest<intentions>, by_index,
            many::intentions};
  case query_kind::intention_match:
    return {local, mesh<find_matches>, newest<intentions>, by_index,
            many::intentions};
  case query_kind::health_floor:
    return {local, mesh<floor_of>, newest<services, checks, entries>, by_index,
            many::never};
  case query_kind::intention_upstreams:
    return {local, mesh<find_upstreams>,
            newest<entries, intentions, virtual_ips>, by_index,
            many::upstreams};
  case query_kind::discovery_chain:
    return {local, mesh<find_chain>, chain_index, by_index, many::never};
  case query_kind::mesh_authority:
    return {local, mesh<&mesh_table::authority>,
            newest<&mesh_table::roots_changed>, ca_version, many::never};
  case query_kind::exported_services:
    return {local, mesh<find_exports>, exports_index, by_index,
            many::wildcard_matches};
  case query_kind::federation_states:
    return {local, mesh<&federation_table::states>,
            newest<&federation_table::changed>, by_index, many::never};
  case query_kind::peerings:
    return {local, read_index_only, peerings_index, by_index, many::never};
  case query_kind::mesh_peers:
    return {local, mesh<find_mesh_peers>, mesh_peers_index, by_index,
            many::exported_chains};
  case query_kind::imported_upstreams:
    return {local, mesh<imported_upstreams>, newest<virtual_ips>, by_index,
            many::upstreams};
  }
  std::abort();
}

read_answer local_answer(const state& from, const read_query& query) {
  auto& read = row_of(query.kind).read;
  if (!query.delta_after)
    return read(from, query);
  auto answer = delta_or_whole(from, query, read);
  // The newest index keeps a quiet client within reach of the journal.
  answer.index = at_least(from, newest_index(from));
  return answer;
}

modify_index local_version(const state& from, const read_query& query) {
  return query.delta_after ? newest_index(from)
                           : row_of(query.kind).version(from, query);
}

// A state with nothing but the peer's catalog, so that local gateways and
// coordinates cannot affect the result.
state peer_view(const state& from, const read_query& query) {
  auto peer = find_peer(from, query.peer);
  state view(1);
  view.applied = from.applied;
  view.ahead = from.ahead;
  // This is the lowest index of any result. It rises when the catalog is
  // discarded, and when the state that responses report changes.
  view.restored = std::max(from.restored, peer ? peer->state_changed
                                               : peerings_of(from).changed);
  if (peer)
    view.catalog = peer->catalog;
  if (query.delta_after)
    view.journal = from.journal;
  return view;
}

template <auto Read>
auto in_selected_catalog(const state& from, const read_query& query) {
  if (query.peer.empty() ||
      row_of(query.kind).source != read_source::any_catalog)
    return Read(from, query);
  return Read(peer_view(from, query), query);
}

} // namespace
} // namespace read_rows

model::read_answer evaluate(const state& from, const model::read_query& query) {
  return read_rows::in_selected_catalog<read_rows::local_answer>(from, query);
}

modify_index index_of(const state& from, const model::read_query& query) {
  return read_rows::in_selected_catalog<read_rows::local_index>(from, query);
}

modify_index version_of(const state& of, const model::read_query& query) {
  return read_rows::in_selected_catalog<read_rows::local_version>(of, query);
}

bool is_of_journal(const model::read_query& query) {
  return read_rows::row_of(query.kind).source ==
         read_rows::read_source::history;
}

bool takes_long(const state& from, const model::read_query& query,
                std::size_t factor) {
  const read_budget budget{from, catalog_of(from, query.peer), query,
                           quick_records_max * factor,
                           quick_bytes_max * factor};
  if (query.delta_after && has_delta(from, query)) {
    const bool is_far = many::changes_after(budget, *query.delta_after);
    if (is_far || query.kind == model::query_kind::kv_list)
      return is_far;
  }
  return read_rows::row_of(query.kind).takes_long(budget);
}

} // namespace praetor::storage

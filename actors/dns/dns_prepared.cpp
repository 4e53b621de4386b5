#include "actors/dns/dns_prepared.hpp"

#include "protocol/base/bytes.hpp"
#include "storage/state/catalog/distance_sort.hpp"
#include "storage/state/prepared/query_run.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace praetor::actors {
namespace {

// The node itself comes first, also if it has no coordinate.
auto rank_by_distance(const storage::catalog_table& catalog,
                      const std::string& node) {
  return [node, origin = storage::nearness(catalog, node)](
             const model::service_entry& entry) {
    constexpr double unknown = std::numeric_limits<float>::max();
    if (model::equal_folded(entry.node->name, node))
      return -1.0f;
    auto seconds =
        origin.is_known() ? origin.seconds_to(entry.node->name) : unknown;
    return static_cast<float>(std::fmin(seconds, unknown));
  };
}

} // namespace

std::optional<dns::prepared_result>
prepare_instances(dns_memory& memory, const storage::state& state,
                  const model::prepared_query& query,
                  const model::query_run& run, const model::rights& who) {
  const auto& wanted = query.wanted;
  auto entries = memory.instances(
      state, model::fold(wanted.service), wanted.peer,
      wanted.connect ? dns_list::proxies : dns_list::instances);
  auto filter = std::make_shared<dns::instance_filter>();
  filter->admits = [wanted, who](const model::service_entry& entry) {
    return storage::is_match(wanted, entry) && (!who || may_see(*who, entry));
  };
  bool can_fail_over = wanted.failover != model::query_failover();
  if (can_fail_over &&
      (!entries || std::ranges::none_of(*entries, std::cref(filter->admits))))
    return std::nullopt;
  byte_writer key(filter->key);
  key.bytes(query.id);
  key.varint(query.modified);
  key.bytes(run.name); // a template is rendered for it
  key.varint(who ? who->id() : 0);
  // Imported nodes have no coordinates, and may have the names of local nodes.
  if (auto node = storage::near_node(state, run, wanted);
      !node.empty() && wanted.peer.empty()) {
    filter->rank = rank_by_distance(state.catalog, node);
    key.bytes(node);
    key.varint(state.catalog.coordinates_changed());
  }
  return dns::prepared_result{.entries = std::move(entries),
                              .filter = std::move(filter)};
}

} // namespace praetor::actors

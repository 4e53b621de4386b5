#pragma once

// Reads instances as DNS, health queries and proxies get them: with their node,
// their checks, and the effects of MinHealthyPercent and PrioritizeByLocality.

#include "protocol/model/discovery/zones.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

class entry_reader {
public:
  /// Neither rule applies to the catalog of a peer.
  entry_reader(const state& from, const std::string& peer);

  model::service_entry read(const catalog_table::service_ptr& instance);

private:
  bool prefers_zone(const std::string& service);

  const state& from_;
  const catalog_table& catalog_;
  bool has_rules_;
  /// The last result of `prefers_zone`.
  std::optional<std::pair<std::string, bool>> preference_;
};

/// The locality of the agent that has received a query with `?near=_zone`.
model::locality caller_of(const state& from, const model::read_query& query);

/// Whether or not the service has PrioritizeByLocality.
inline model::locality zone_of(const model::service_entry& entry) {
  return locality_of(*entry.service, locality_of(*entry.node));
}

/// Sorts for `?near=_zone`. `entries` must still include the failing instances.
void sort_by_locality(const state& from, const model::read_query& query,
                      model::entry_list& entries);

} // namespace praetor::storage

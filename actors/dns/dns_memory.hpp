#pragma once

// Caches the instances of each service, joined with their nodes and checks,
// between DNS queries. The output of the checks may be outdated.

#include "actors/messages/shared_state.hpp"
#include "dns/selection.hpp"
#include "storage/state/catalog/instance_lists.hpp"

#include <functional>
#include <unordered_map>

namespace praetor::actors {

/// Beyond this number of services, each new one evicts another.
inline constexpr std::size_t dns_services_kept_max = 4096;

enum class dns_list : std::uint8_t {
  instances,
  proxies, // and Connect-native instances
  proxies_and_gateways,
  ingress_gateways,
};

class dns_memory {
public:
  dns_memory(const std::shared_ptr<shared_state>& shared,
             std::function<std::uint32_t()> now)
      : shared_(shared), reader_(published_state_of(shared)),
        now_(std::move(now)) {}

  held_state newest() { return reader_.newest(); }
  const shared_state& source() const { return *shared_; }
  std::uint32_t now() const { return now_(); }
  /// All instances that the state has of the service; null when none.
  std::shared_ptr<const dns::service_entries>
  instances(const storage::state& state, std::string_view service,
            std::string_view peer = {}, dns_list kind = dns_list::instances);
  /// See `dns::catalogue_view::reach`.
  std::optional<model::proximity> reach(const model::instance_subset& subset,
                                        const dns::settings& rules);
  /// The nodes whose names end with a dot and `name`.
  model::node_list nodes_below(const storage::state& state,
                               std::string_view peer, std::string_view name);
  bool has_query_below(const storage::state& state, std::string_view name);
  dns::selection_cache& selections() { return selections_; }

private:
  struct cached_service {
    storage::instance_source source;
    dns_list kind = dns_list::instances;
    modify_index changed = 0;
    modify_index checked = 0; // the newest state that `entries` matched
    std::shared_ptr<dns::service_entries> entries = {};
    model::subset_censuses zones = {};
  };

  /// The records with a dot in their name, so that a lookup of an unknown name
  /// does not walk the whole table.
  template <class List>
  struct dotted_records {
    modify_index changed = 0;
    List records;
  };

  static modify_index version_in(const storage::state& state,
                                 const cached_service& list);
  /// Returns false if the list must be built again.
  static bool refresh(const storage::state& state, cached_service& list);
  void drop_outdated(const storage::state& state);

  std::shared_ptr<const shared_state> shared_;
  state_reader reader_;
  std::unordered_map<std::string, cached_service> services_;
  cached_service* last_read_ = nullptr; // by `instances`
  dotted_records<model::node_list> dotted_nodes_;
  dotted_records<model::prepared_list> dotted_queries_;
  dns::selection_cache selections_;
  std::size_t next_sweep_size_ = 0;
  std::function<std::uint32_t()> now_;
};

} // namespace praetor::actors

#pragma once

// The sending half of a stream: decides which changes the peer still needs.
// While the peer is slow, a change replaces earlier ones of the same instance.

#include "protocol/peering/frames.hpp"

#include <set>

namespace praetor::peering {

/// Updates that may be unacknowledged.
inline constexpr std::size_t updates_in_flight_max = 4;

/// The folded node name and the service ID.
using instance_key = std::pair<std::string, std::string>;

inventory_item inventory_item_of(const model::imported_instance& instance);

/// What a peer learns besides instances.
struct export_summary {
  std::optional<model::trust_bundle> bundle;
  std::vector<std::string> service_names;
  std::vector<std::string> addresses;
  bool operator==(const export_summary&) const = default;
};

class exporter {
public:
  /// Withdraws the instance instead if the peer would reject it.
  status put(model::imported_instance instance);
  void erase(const instance_key& key);
  export_summary summary;

  status on_inventory(const inventory& part);
  status on_acknowledgement();
  /// Returns nothing if the peer is up to date or has to acknowledge first.
  std::optional<update> next_update();
  /// True once the peer has stored a complete set of exports.
  bool is_synced() const { return was_ever_complete_ && until_synced_ == 0; }

private:
  struct unsent_instance {
    model::imported_instance instance;
    std::size_t bytes = 0;
  };

  void take_summary(update& next);
  void take_instances(update& next);

  std::map<instance_key, std::string> digests_; // of all exported instances
  std::map<instance_key, unsent_instance> upserts_;
  std::set<instance_key> removals_;
  instance_key last_sent_; // upserts take turns, so that none starves
  std::optional<export_summary> sent_summary_;
  std::size_t inventory_bytes_ = 0;
  std::size_t inventory_items_ = 0;
  bool has_inventory_ = false;
  bool was_ever_complete_ = false;
  std::size_t in_flight_ = 0;
  std::size_t until_synced_ = 0; // acknowledgements
};

} // namespace praetor::peering

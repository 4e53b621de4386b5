#pragma once

// The rule of PrioritizeByLocality, for DNS, HTTP and xDS: how far from its own
// zone a caller is sent.

#include "protocol/model/records.hpp"

#include <functional>

namespace praetor::model {

enum class proximity : std::uint8_t { zone, region, anywhere };
inline constexpr std::size_t proximity_count = 3;

proximity proximity_of(const locality& target, const locality& caller);

/// Empty if the record has none.
locality locality_of(const node& host);
/// The instance's own locality, or else that of its host.
locality locality_of(const service& instance, const locality& host);
/// Empty unless the service has PrioritizeByLocality.
const locality& locality_of(const service_entry& entry);

/// 0 within `reach`, where instances share the traffic; higher for fallbacks.
std::uint8_t priority_of(proximity distance, proximity reach);

struct zone_counts {
  std::int64_t registered = 0;
  std::int64_t passing = 0;
  std::int64_t warning = 0;
};

/// The counts of one instance by its true state, whatever the floor holds.
zone_counts counts_of(const service_entry& entry);

/// Counts instances by locality. No operation depends on their number.
class zone_census {
public:
  void add(const locality& zone, const zone_counts& counts);
  void remove(const locality& zone, const zone_counts& counts);
  void add(const service_entry& entry) {
    add(locality_of(entry), counts_of(entry));
  }
  void remove(const service_entry& entry) {
    remove(locality_of(entry), counts_of(entry));
  }

  /// The nearest scope that has enough healthy instances for this caller.
  proximity reach(const locality& caller, bool only_passing = false) const;

private:
  std::map<locality, zone_counts> zones_;
};

/// Some instances of a service, such as those with a tag.
struct instance_subset {
  std::string key; // identifies `contains`; empty: all instances
  std::function<bool(const service_entry&)> contains;
};

/// The census of a list, and those of its recently used subsets.
class subset_censuses {
public:
  static constexpr std::size_t subsets_max = 32;
  /// A subset is dropped after so many changes without a lookup.
  static constexpr std::size_t unused_changes_max = 512;

  void add(const service_entry& entry) { update(entry, true); }
  void remove(const service_entry& entry) { update(entry, false); }

  /// `entries` is the list. Returns nothing if the caller must count the
  /// subset, because the list is short or has too many others.
  std::optional<proximity> reach(const std::vector<service_entry>& entries,
                                 const instance_subset& subset,
                                 const locality& caller, bool only_passing);

private:
  struct counted_subset {
    std::function<bool(const service_entry&)> contains;
    zone_census census;
    std::size_t unused_changes = 0;
  };

  void update(const service_entry& entry, bool is_added);

  zone_census all_;
  std::map<std::string, counted_subset> subsets_;
};

} // namespace praetor::model

#pragma once

// Decides which failing instances MinHealthyPercent keeps in answers. The table
// changes with the command that changes a check, so no reader ever sees a
// service below its floor. Snapshots store only `failing_since`; the rest
// follows from it, the catalog and the config entries.
//
// Which failures stop counting is the leader's decision, which it puts into the
// log. Servers of all releases therefore apply the same rules to other
// commands.

#include "protocol/model/discovery/floor.hpp"
#include "storage/state/store.hpp"

#include <functional>
#include <set>

namespace praetor::storage {

class floor_table {
public:
  using service_ptr = catalog_table::service_ptr;

  bool empty() const { return percents_.empty(); }
  /// Whether the instance's service, or a sidecar's destination, has a floor.
  bool covers(const model::service& instance) const;
  bool holds(const model::service& instance) const;
  model::floor_status status_of(std::string_view service) const;
  /// The folded names of the services whose floor holds instances.
  std::set<std::string> holding_services() const;
  /// The keys of the failures that `model::floor_expire` would forget.
  std::vector<std::string> overdue(modify_index upto) const;
  /// False if `replacements` and `decay` have no commands.
  bool may_shrink() const { return !shrinkable_.empty(); }
  /// Forgets the failures whose place other instances have taken. `earlier` is
  /// the table of `model::floor_decay_delay` ago.
  std::vector<model::floor_shrink> replacements(const floor_table& earlier,
                                                modify_index upto) const;
  /// Forgets half of the failures of each floor that holds while some pass.
  std::vector<model::floor_shrink> decay(modify_index upto) const;
  bool has_passing(const std::string& pool_key) const {
    return pools_.get(pool_key).passing > 0;
  }

  /// Visits the instances that were held or released after `since`, until the
  /// visitor returns false. Changes up to `loaded_at` are unknown.
  void
  each_change_after(modify_index since,
                    const std::function<bool(const service_ptr&)>& visit) const;
  modify_index loaded_at() const { return loaded_at_; }

  // -- changes, which `settle` must follow ------------------------------------
  void set_percent(const catalog_table& catalog, const std::string& service,
                   int percent, modify_index at);
  /// For a new floor: if no instance is healthy, counts those that may have
  /// been.
  void adopt_failures(const catalog_table& catalog, const std::string& service);
  /// Reads an instance from the catalog again. It need not exist any more.
  void review(const catalog_table& catalog, const model::service& instance,
              modify_index at);
  void expire(const model::floor_expire& command, modify_index at);
  void shrink(const model::floor_shrink& command, modify_index at);
  void settle(modify_index at);

  // -- for snapshots ----------------------------------------------------------
  const radix_tree<modify_index>& failing_since() const {
    return failing_since_;
  }
  /// Builds the table of a decoded state; null if no service has a floor.
  static std::shared_ptr<const floor_table>
  load(const state& from, const radix_tree<modify_index>& failing_since);

private:
  /// Of the failing instances, the earlier standings are held first.
  enum class standing : std::uint8_t {
    passing,
    warning,
    critical,
    host_down,
    uncounted,
  };
  struct member {
    service_ptr instance;
    standing health = standing::uncounted;
    bool is_held = false;
    modify_index changed = 0; // its place in `changes_`
  };
  /// The instances of a service, or its sidecars. Values are keys of members.
  struct pool {
    std::uint64_t passing = 0;
    radix_tree<std::string> held;     // the first to be released comes first
    radix_tree<std::string> waiting;  // the first to be held comes first
    radix_tree<std::string> critical; // the last to be held comes first
    /// The most members that were healthy at the same time; at most the counted
    /// ones. Snapshots lack it, so it must not affect how a command is applied.
    std::uint64_t peak = 0;

    model::floor_counts counts() const {
      return {passing + held.size() + waiting.size(), passing, held.size()};
    }
  };

  static standing standing_of(const catalog_table& catalog,
                              const service_ptr& instance);
  std::string rank_of(const std::string& key) const;
  void count(const std::string& key, standing health, modify_index since);
  void uncount(const std::string& key, modify_index at);
  void assume_peak(const std::string& name);
  void withdraw(const std::string& key, modify_index at);
  void set_held(pool& group, const std::string& key, bool is_held,
                modify_index at);
  void note_change(const std::string& key, modify_index at);

  radix_tree<int> percents_;        // by folded service name
  radix_tree<member> members_;      // by folded node and ID
  radix_tree<pool> pools_;          // by kind and folded service name
  radix_tree<std::string> changes_; // by index, and key of the member
  std::set<std::string> unsettled_; // keys of pools
  radix_tree<bool> shrinkable_;     // pools that hold, or exceed their peak
  /// Of the counted members that fail, and of those that failed when they were
  /// deregistered or put into maintenance. These count again if they return.
  radix_tree<modify_index> failing_since_;
  modify_index loaded_at_ = 0;
};

/// An empty table instead of null.
const floor_table& floors_of(const state& from);
model::floor_status floor_of(const state& from, const std::string& service);

} // namespace praetor::storage

#pragma once

// Counts what the instances of each service have in common. A sidecar counts as
// part of the instance that it belongs to. Check statuses are left out, so that
// the most frequent catalog write does not update the census.

#include "protocol/model/query.hpp"
#include "storage/state/catalog/name_counts.hpp"

#include <mutex>

namespace praetor::storage {

class instance_census {
public:
  /// The tags of a service in the order of their first occurrence, which takes
  /// a walk through its instances. The first reader does that for all versions
  /// of the census in which the service is unchanged.
  struct ordered_tags {
    std::once_flag filled;
    std::vector<std::string> tags;
  };

  struct service_counts {
    name_counts kinds; // one for each instance
    name_counts tags;
    name_counts check_types;
    name_counts sidecars;
    name_counts create_indexes; // of instances without a kind
    std::shared_ptr<ordered_tags> tag_order;

    /// The create index of the oldest instance without a kind.
    std::optional<modify_index> first_created() const;
  };

  /// `owner` is set if the instance is its sidecar. A removal must have the
  /// same arguments as the addition, apart from checks updated since.
  void update(const model::service& instance, const model::service* owner,
              const model::check_list& checks, count_change change);
  /// For a check of an instance that is not a sidecar.
  void update(const model::service& instance, const model::check& check,
              count_change change);
  /// For an instance that retains its name, kind and owner.
  void retag(const model::service& old, const model::service& next,
             const model::service* owner);

  struct name_totals {
    std::size_t instances = 0;
    std::size_t tags = 0; // different ones
    /// Null if there are no tags, or if only some instances are sidecars.
    ordered_tags* tag_order = nullptr;
  };
  /// Of all names as they are written. Sidecars count under their own names.
  std::map<std::string, name_totals> totals() const;

  /// By name, as it is written.
  const radix_tree<service_counts>& services() const { return services_; }
  std::size_t instances_on(std::string_view folded_node) const {
    return nodes_.count(folded_node);
  }

private:
  struct sidecar_counts {
    std::size_t instances = 0;
    name_counts tags;
    std::shared_ptr<ordered_tags> tag_order;
  };

  void update_sidecar(const model::service& sidecar, count_change change);

  radix_tree<service_counts> services_;
  radix_tree<sidecar_counts> sidecars_; // by their own names
  name_counts nodes_;
};

} // namespace praetor::storage

#pragma once

// Counts the instances of each service and the uses of each of its tags, so
// that a list of services need not look at all instances.

#include "protocol/model/command.hpp"
#include "storage/state/catalog/name_counts.hpp"

namespace praetor::storage {

class tag_census {
public:
  void add(const model::service& instance) {
    auto& counts = services_.edit(instance.name);
    ++counts.instances;
    counts.tags.replace({}, instance.tags);
  }

  void remove(const model::service& instance) {
    auto& counts = services_.edit(instance.name);
    PRAETOR_ASSERT(counts.instances > 0);
    counts.tags.replace(instance.tags, {});
    if (--counts.instances == 0)
      services_.erase(instance.name);
  }

  /// Both versions must have the same name.
  void retag(const model::service& old, const model::service& next) {
    services_.edit(old.name).tags.replace(old.tags, next.tags);
  }

  /// Visits (name, number of its different tags) in byte order.
  template <class Visitor>
  void each(Visitor&& visit) const {
    services_.each("", [&](const std::string& name, auto& counts) {
      visit(name, counts.tags.size());
      return true;
    });
  }

  std::size_t instances(std::string_view name) const {
    auto* counts = services_.find(name);
    return counts ? counts->instances : 0;
  }

private:
  struct service_counts {
    std::size_t instances = 0;
    name_counts tags;
  };
  radix_tree<service_counts> services_; // by name, as it is written
};

} // namespace praetor::storage

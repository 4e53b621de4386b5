#pragma once

// Counts the instances of each service and the uses of each of its tags, so
// that a list of services need not look at all instances.

#include "protocol/model/command.hpp"
#include "storage/state/radix_tree.hpp"

namespace praetor::storage {

class tag_census {
public:
  void add(const model::service& instance) {
    auto* old = services_.find(instance.name);
    auto counts = old ? *old : service_counts();
    ++counts.instances;
    for (auto& tag : instance.tags) {
      auto* uses = counts.tags.find(tag);
      counts.tags.put(tag, uses ? *uses + 1 : 1);
    }
    services_.put(instance.name, std::move(counts));
  }

  void remove(const model::service& instance) {
    auto* old = services_.find(instance.name);
    PRAETOR_ASSERT(old && old->instances > 0);
    auto counts = *old;
    for (auto& tag : instance.tags) {
      auto* uses = counts.tags.find(tag);
      PRAETOR_ASSERT(uses);
      if (*uses > 1)
        counts.tags.put(tag, *uses - 1);
      else
        counts.tags.erase(tag);
    }
    if (--counts.instances > 0)
      services_.put(instance.name, std::move(counts));
    else
      services_.erase(instance.name);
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
    radix_tree<std::size_t> tags;
  };
  radix_tree<service_counts> services_; // by name, as it is written
};

} // namespace praetor::storage

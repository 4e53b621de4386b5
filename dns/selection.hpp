#pragma once

// Random draws are slow if few instances of a large service suit a query, such
// as those with a rare tag or an IPv6 address. The suitable ones are then
// listed once, and cached until the service changes.

#include "dns/answer.hpp"
#include "dns/weighted_draws.hpp"
#include "protocol/base/fair/fair_cache.hpp"

namespace praetor::dns {

/// Holds 200 selections of 5,000 instances each.
inline constexpr std::size_t selection_cache_bytes_max = std::size_t{8} << 20;

struct selection {
  struct candidate {
    std::uint32_t position = 0; // in `source`
    float rank = 0;
  };
  std::weak_ptr<const service_entries> source;
  std::vector<candidate> candidates; // sorted by rank
  /// Drawing more than one candidate adds nothing to the response.
  bool needs_one = false;
  /// For `settings::weighted_order`: the instances of the best rank.
  weight_table weights;
};
using selection_ptr = std::shared_ptr<const selection>;

class selection_cache {
public:
  /// Null unless the selection was made from exactly this list.
  selection_ptr find(const std::string& key, const service_entries& source) {
    const auto* cached = selections_.find(key);
    return cached && (*cached)->source.lock().get() == &source ? *cached
                                                               : nullptr;
  }

  void put(const std::string& key, selection_ptr selected) {
    constexpr std::size_t entry_overhead = 512;
    auto bytes =
        entry_overhead + key.size() +
        selected->candidates.capacity() * sizeof(selection::candidate) +
        selected->weights.capacity() * sizeof(weight_range);
    selections_.put(key, {}, bytes, std::move(selected));
    selections_.trim(selection_cache_bytes_max);
  }

private:
  fair_cache<std::string, selection_ptr> selections_;
};

} // namespace praetor::dns

#pragma once

// A Bloom filter of the names in a block of changes. A query for one key,
// prefix, service or node uses it to skip blocks without decompressing them.

#include "protocol/model/change.hpp"

#include <bitset>

namespace praetor::storage {

class change_summary {
public:
  void add(const model::change& change);
  /// False only if `model::matches` is false for every added change.
  bool may_match(const model::change_filter& filter) const;

private:
  // About 6% false positives for a block in which all names differ.
  static constexpr std::size_t name_bits = 4096;

  static std::size_t bit_of(std::string_view name);
  void add_key(std::string_view key);

  std::bitset<static_cast<std::size_t>(model::change_kind_last) + 1> kinds_;
  std::bitset<name_bits> names_;
};

} // namespace praetor::storage

#pragma once

#include "storage/state/quota/owner_table.hpp"
#include "storage/state/quota/record_bytes.hpp"
#include "storage/state/radix_tree.hpp"

namespace praetor::storage {

/// A tree of records or numbers that tracks their memory for the storage quota.
/// It must not be changed through a reference to its base.
template <class Value>
class sized_tree : public radix_tree<Value> {
public:
  std::uint64_t bytes() const { return bytes_; }
  /// Numbers have no owners.
  const owner_table& owners() const { return owners_; }

  bool put(std::string_view key, Value value) {
    count(key, this->find(key), &value);
    return radix_tree<Value>::put(key, std::move(value));
  }
  bool erase(std::string_view key) {
    count(key, this->find(key), nullptr);
    return radix_tree<Value>::erase(key);
  }
  void erase_prefix(std::string_view prefix) = delete;

private:
  static std::uint64_t entry_bytes(std::string_view key, const Value* value) {
    if (value == nullptr)
      return 0;
    if constexpr (std::is_integral_v<Value>)
      return index_bytes(key.size());
    else
      return record_bytes(**value);
  }

  void count(std::string_view key, const Value* old, const Value* next) {
    auto before = entry_bytes(key, old);
    const auto after = entry_bytes(key, next);
    bytes_ = bytes_ - before + after;
    if constexpr (!std::is_integral_v<Value>) {
      const auto former = old ? owner_of_record(**old) : record_owner();
      const auto owner = next ? owner_of_record(**next) : former;
      if (owner != former)
        owners_.resize(former, std::exchange(before, 0), 0);
      owners_.resize(owner, before, after);
    }
  }

  owner_table owners_;
  std::uint64_t bytes_ = 0;
};

} // namespace praetor::storage

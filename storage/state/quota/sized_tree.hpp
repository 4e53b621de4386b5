#pragma once

#include "storage/state/quota/record_bytes.hpp"
#include "storage/state/radix_tree.hpp"

namespace praetor::storage {

/// A tree of records or numbers that tracks their memory for the storage quota.
/// It must not be changed through a reference to its base.
template <class Value>
class sized_tree : public radix_tree<Value> {
public:
  std::uint64_t bytes() const { return bytes_; }

  bool put(std::string_view key, Value value) {
    bytes_ =
        bytes_ - entry_bytes(key, this->find(key)) + entry_bytes(key, &value);
    return radix_tree<Value>::put(key, std::move(value));
  }
  bool erase(std::string_view key) {
    bytes_ -= entry_bytes(key, this->find(key));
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

  std::uint64_t bytes_ = 0;
};

} // namespace praetor::storage

#pragma once

// Estimates the memory of a stored record, including its heap blocks and its
// entries in the indexes. Equal records have equal sizes on every server.

#include "protocol/model/command.hpp"

namespace praetor::model {
struct config_entry;
struct intention;
} // namespace praetor::model

namespace praetor::storage {

/// A leaf of a radix tree and its share of the inner nodes.
constexpr std::uint64_t index_bytes(std::size_t key_size) {
  return 96 + key_size;
}

constexpr std::uint64_t key_bytes(std::size_t key_size, std::size_t value_size,
                                  bool is_locked) {
  constexpr std::uint64_t entry_bytes = 160;
  return entry_bytes + key_size + value_size + index_bytes(key_size) +
         (is_locked ? entry_bytes + index_bytes(key_size) : 0);
}

/// What a TTL adds to a key.
constexpr std::uint64_t expiry_bytes(std::size_t key_size) {
  return 2 * index_bytes(key_size);
}

inline std::uint64_t record_bytes(const model::kv_entry& entry) {
  return key_bytes(entry.key.size(), entry.value.size(),
                   static_cast<bool>(entry.session));
}

/// Defined for the records of the catalog, queries, ACLs and the mesh.
template <class Record>
std::uint64_t record_bytes(const Record& record);

} // namespace praetor::storage

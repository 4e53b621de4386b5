// The composite keys of the catalog. They exist only in memory.

#include "storage/state/catalog/catalog_table.hpp"

#include <algorithm>

namespace praetor::storage {

// The bytes 0 and 1 of a part become 1 1 and 1 2. No part can then contain the
// separator, and keys still sort by their parts.
std::string record_key(std::initializer_list<std::string_view> parts) {
  auto size = parts.size();
  for (auto part : parts)
    size += part.size();
  std::string key;
  key.reserve(size);
  bool first = true;
  for (auto part : parts) {
    if (!first)
      key += '\0';
    first = false;
    auto is_escaped = [](char byte) { return byte == '\0' || byte == '\1'; };
    if (std::ranges::none_of(part, is_escaped)) {
      key += part;
      continue;
    }
    for (char byte : part)
      if (is_escaped(byte))
        key.append({'\1', static_cast<char>(byte + 1)});
      else
        key += byte;
  }
  return key;
}

std::string joined(std::initializer_list<std::string_view> parts) {
  auto key = record_key(parts);
  key += '\0';
  return key;
}

std::string index_key(modify_index index) {
  std::string bytes(sizeof index, '\0');
  for (auto byte = bytes.rbegin(); index > 0; ++byte, index >>= 8U)
    *byte = static_cast<char>(index);
  return bytes;
}

} // namespace praetor::storage

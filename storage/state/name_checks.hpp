#pragma once

// Rejects names that contain a separator of the stored formats, before a
// command is proposed.

#include "storage/state/catalog/catalog_table.hpp"

#include <algorithm>

namespace praetor::storage {

inline bool has_zero_byte(std::initializer_list<std::string_view> names) {
  return std::ranges::any_of(names, [](std::string_view name) {
    return name.find('\0') != std::string_view::npos;
  });
}

/// Catalog records that already have such a name can be updated and removed.
status check_names(const model::command& command, const catalog_table& catalog);

} // namespace praetor::storage

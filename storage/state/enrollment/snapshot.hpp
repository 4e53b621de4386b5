#pragma once

// The enrollment records in a snapshot. See storage/FORMATS.md.

#include "storage/state/store.hpp"

#include <functional>

namespace praetor::storage {

/// Visits (position, bytes) from that position on, while `visit` returns true.
void each_enrollment_record_from(
    const state& source, std::string_view from,
    const std::function<bool(const std::string&, const std::string&)>& visit);

status restore_enrollment_record(state& into, std::string_view bytes);

} // namespace praetor::storage

#pragma once

// Compresses the patch of a whole list, for copies that are rarely read. It
// then takes about a twentieth of the memory of its decoded records.

#include <optional>
#include <string>

namespace praetor::storage {

/// Empty after a failure.
std::string pack_list(std::string_view patch);
std::optional<std::string> unpack_list(std::string_view packed);

} // namespace praetor::storage

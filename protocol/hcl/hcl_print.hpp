#pragma once

// HCL in the one form that its own formatter gives it: two spaces for each
// level, neighbouring attributes aligned, comments where they were.

#include "protocol/hcl/hcl.hpp"

#include <functional>
#include <optional>

namespace praetor {

/// Another text for the first name of an item, or nothing: as it is written.
using hcl_rename = std::function<std::optional<std::string>(const hcl_token&)>;

/// `text` is what the document was read from. Without a line feed at its end.
std::string print_hcl(const hcl_document& what, std::string_view text,
                      const hcl_rename& rename);

} // namespace praetor

#pragma once

// Filter expressions over config entries.

#include "protocol/model/filter/filter.hpp"

namespace praetor::model {

/// Removes the `service-defaults` entries that do not match the expression.
/// Consul filters no other kind.
status filter_service_defaults(config_entry_list& entries,
                               std::string_view expression,
                               pattern_compiler compile);

} // namespace praetor::model

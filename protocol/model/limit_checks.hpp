#pragma once

// Checks commands and an agent's definitions against request_limits.hpp. Only
// new input is checked: what is stored or restored loads whatever its size.

#include "protocol/model/command.hpp"
#include "protocol/model/definition.hpp"

#include <functional>

namespace praetor::model {

/// Finds an instance in the catalog; null if there is none.
using service_finder = std::function<std::shared_ptr<const service>(
    const std::string& node, const std::string& id)>;

/// The first limit that the command exceeds. Checks copy the tags of their
/// service, which `find_service` provides if the command does not.
status check_limits(const command& proposed,
                    const service_finder& find_service);

status check_limits(const node& host, const service& instance);

/// Does not look into the sidecar, which is a definition of its own.
status check_limits(const service_definition& definition);
status check_limits(const check_definition& definition);

} // namespace praetor::model

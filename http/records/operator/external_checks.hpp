#pragma once

#include "http/rendered.hpp"
#include "protocol/health/external/coordinator.hpp"

namespace praetor::http {

/// Lists the checkers, and the external checks of `node`. Without a node, it
/// lists the checks that have a problem. `reader` is null without ACLs.
rendered_ptr render_external_checks(const health::external::coordinator& source,
                                    const std::string& node,
                                    const model::rights& reader, bool pretty);

} // namespace praetor::http

#pragma once

#include "http/rendered.hpp"
#include "protocol/model/definition.hpp"

namespace praetor::http::routes {

/// The checks of PUT /v1/agent/service/register that need no state. Null if the
/// definition passes.
rendered_ptr refuse_invalid_service(const model::service_definition& wanted);

} // namespace praetor::http::routes

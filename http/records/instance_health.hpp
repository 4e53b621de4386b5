#pragma once

// GET /v1/internal/ui/services?instance-health: counts the instances of each
// service by state, where Consul's summary counts checks.

#include "http/json/write.hpp"
#include "protocol/model/query.hpp"

namespace praetor::http {

/// A sidecar counts as part of its instance, and has no row of its own.
void write_instance_health(json_writer& json, const model::entry_list& entries);

} // namespace praetor::http

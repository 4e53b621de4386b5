#pragma once

// Reads the services and checks of configuration files according to
// http/records/definitions/definition_fields.hpp. Only keys and types are
// checked here. The agent fills in default IDs and validates the rest, as it
// does for the API.

#include "actors/config/reader.hpp"
#include "protocol/base/result.hpp"
#include "protocol/model/definition.hpp"

namespace praetor::actors {

/// Services and checks of all files together. Each costs a task and catalogue
/// entries; the largest agents known have a few thousand.
inline constexpr std::size_t definitions_max = 65536;

void read_check(section_reader& in, model::check_definition& out);

void read_service(section_reader& in, model::service_definition& out);

/// Fails if an agent would reject the keys `service` and `services` of a file.
status check_service_settings(const boost::json::object& settings);

} // namespace praetor::actors

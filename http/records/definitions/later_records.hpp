#pragma once

// Decodes and validates the fields that Consul added to nodes, services and
// checks after 1.8, which records store in `later_json`.

#include "http/json/read.hpp"
#include "protocol/model/command.hpp"
#include "protocol/model/peering/peering_change.hpp"

#include <string>
#include <variant>

namespace praetor::http {

using extras_target = std::variant<model::stored_json<model::node_extras>*,
                                   model::stored_json<model::service_extras>*,
                                   model::stored_json<model::proxy_extras>*,
                                   model::stored_json<model::check_extras>*>;

/// Whether the extras have such a field. If so, adds it to the target, or sets
/// `fault` if its value is invalid.
bool take_later(std::string_view name, const boost::json::value& value,
                extras_target target, std::string& fault);
bool take_later(json_field& f, extras_target target);

/// Checks the names and types in a command that another agent has encoded.
/// Responses repeat these members, so an unknown one could override any field.
status check_later_fields(const model::catalog_register& command);

/// The same for the instances that a peer has sent.
status check_imported_json(const model::peering_import& batch);

/// Of a service with several ports, the default one is what DNS answers.
void settle_port(model::service& service);

} // namespace praetor::http

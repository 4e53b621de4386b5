#pragma once

// Decodes and validates the fields that Consul added to nodes, services and
// checks after 1.8, which records store in `later_json`.

#include "http/json/read.hpp"
#include "protocol/model/command.hpp"
#include "protocol/model/peering/peering_change.hpp"

#include <string>

namespace praetor::http {

enum class later_record : unsigned char { node, service, proxy, check };

/// Whether the record has such a field; then it is added to the object in
/// `kept`, an empty text at first, or `fault` says what is wrong with it.
bool take_later(std::string_view name, const boost::json::value& value,
                later_record of, std::string& kept, std::string& fault);
bool take_later(json_field& f, later_record of, std::string& kept);

/// Checks the names and types in a command that another agent has encoded.
/// Responses repeat these members, so an unknown one could override any field.
status check_later_fields(const model::catalog_register& command);

/// The same for the instances that a peer has sent.
status check_imported_json(const model::peering_import& batch);

/// Of a service with several ports, the default one is what DNS answers.
void settle_port(model::service& service);

} // namespace praetor::http

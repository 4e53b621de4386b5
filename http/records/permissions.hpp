#pragma once

// What intentions of later releases ask of single requests: permissions for
// paths, headers and methods, and claims of tokens. Only proxies act on them;
// here they are validated and kept as JSON.

#include "http/json/read.hpp"
#include "http/records/entries/permission_fields.hpp"
#include "protocol/model/mesh/intention.hpp"

#include <string>

namespace praetor::http {

/// The normalized permissions as an intention stores them. Sets an empty
/// `fault` to the first violated rule, in which `source` is the index of the
/// source.
std::string
stored_permissions(std::vector<entries::intention_permission> permissions,
                   std::size_t source, std::string& fault);
std::string
stored_requirement(const std::optional<model::jwt_requirement>& requirement);

/// Reads the field "Permissions" of an intention into its stored form.
bool take_permissions(json_field& f, std::string& kept, std::string& fault);

/// The same for the field "JWT" of the whole entry, an object.
bool take_requirement(json_field& f, std::string& kept);

/// Whether such an object names a provider. Only single HTTP requests can
/// satisfy it, so the intention allows no connection as a whole.
bool requires_jwt(const std::string& requirement_json);

/// The providers that the intention and its permissions name.
std::vector<std::string> jwt_providers_of(const model::intention& intention);

} // namespace praetor::http

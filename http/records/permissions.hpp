#pragma once

// What intentions of later releases ask of single requests: permissions for
// paths, headers and methods, and claims of tokens. Only proxies act on them;
// here they are validated and kept as JSON.

#include "http/json/read.hpp"
#include "http/records/entries/permission_fields.hpp"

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

/// Whether such an object names a provider. No proxy verifies tokens, so the
/// intention allows nothing.
bool requires_jwt(const std::string& requirement_json);

} // namespace praetor::http

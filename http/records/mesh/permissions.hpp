#pragma once

// What intentions ask of single requests: permissions for
// paths, headers and methods, and claims of tokens. Only proxies act on them;
// here they are validated and kept as JSON.

#include "http/json/read.hpp"
#include "protocol/model/mesh/intention.hpp"
#include "protocol/model/stored_types.hpp"

#include <string>

namespace praetor::http {

/// The normalized permissions as an intention stores them. Sets an empty
/// `fault` to the first violated rule, in which `source` is the index of the
/// source.
model::stored_permissions
stored_permissions(std::vector<model::intention_permission> permissions,
                   std::size_t source, std::string& fault);
model::stored_requirement
stored_requirement(const std::optional<model::jwt_requirement>& requirement);

/// Reads the field "Permissions" of an intention into its stored form.
bool take_permissions(json_field& f, model::stored_permissions& stored,
                      std::string& fault);

/// The same for the field "JWT" of the whole entry, an object.
bool take_requirement(json_field& f, model::stored_requirement& stored);

/// Whether such an object names a provider. Only single HTTP requests can
/// satisfy it, so the intention allows no connection as a whole.
bool requires_jwt(const model::stored_requirement& requirement);

/// The providers that the intention and its permissions name.
std::vector<std::string> jwt_providers_of(const model::intention& intention);

} // namespace praetor::http

#pragma once

// Checks the API writes that concern custom templates before they are proposed.
// Editing or deleting a template while it gets a link can still break that
// link, whose token is then denied everything (token_rules.cpp).

#include "storage/state/acl/acl_table.hpp"

namespace praetor::storage {

/// Replaces the names of templates with their IDs. Rejects invalid templates
/// and links, and an update or deletion that would break a link.
status prepare_template_write(model::acl_change& change,
                              const acl_table& table);

} // namespace praetor::storage

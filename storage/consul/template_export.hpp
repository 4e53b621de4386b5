#pragma once

// Converts custom policy templates for Consul, which has none.

#include "storage/state/acl/acl_table.hpp"

namespace praetor::storage {

/// Replaces each link to a custom template with an ordinary policy, so tokens
/// and roles keep their permissions and denials. Drops the templates and the
/// binding rules that use them.
acl_table without_custom_templates(acl_table table);

/// Names the records that this drops.
std::vector<std::string> custom_template_losses(const acl_table& table);

} // namespace praetor::storage

#pragma once

#include "http/ca/vault_settings.hpp"

namespace praetor::http::ca {

/// Fills in what the CA configuration omits from the environment variables of
/// Vault's client. Returns a warning for each variable that it ignores.
std::vector<std::string>
apply_vault_environment(vault_settings& settings,
                        const client::variable_lookup& variable);

} // namespace praetor::http::ca

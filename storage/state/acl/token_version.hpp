#pragma once

// Detects whether an ACL write has affected a token.

#include "storage/state/acl/acl_table.hpp"

namespace praetor::storage {

/// The versions of the records that determine a token's rules: the token, its
/// roles, policies and templates. It does not keep them alive.
class token_version {
public:
  token_version() = default;
  token_version(const acl_table& table, std::string_view secret);

  /// False if one of the records has changed, or if the token does not exist.
  bool is_current(const acl_table& table, std::string_view secret) const;

private:
  std::vector<std::weak_ptr<const void>> records_;
};

} // namespace praetor::storage

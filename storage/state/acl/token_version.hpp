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
  /// The index of the last change of a record after the token's creation, or 0.
  /// Requires `is_current`.
  modify_index edit_index(const acl_table& table) const;

private:
  std::vector<std::weak_ptr<const void>> records_;
  modify_index created_ = 0;
  modify_index modified_ = 0; // the highest of all records
  bool lacks_policy_ = false;
  bool lacks_role_ = false;
};

/// Whether a token that is in both tables may have other permissions. The cost
/// follows the difference between the tables.
bool has_edited_permissions(const acl_table& before, const acl_table& after);

} // namespace praetor::storage

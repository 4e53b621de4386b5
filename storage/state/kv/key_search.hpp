#pragma once

// Searches the names and values of the keys below a prefix.

#include "protocol/model/acl/authorizer.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

struct key_matches {
  model::key_list keys;
  /// Whether ACLs excluded a key from the search. It never depends on the
  /// value of such a key.
  bool has_hidden = false;
};

/// The first `limit` keys whose name or value contains the text, ignoring the
/// case of ASCII letters. `who` is null if ACLs are disabled.
key_matches search_keys(const state& from, std::string_view prefix,
                        std::string_view text, std::size_t limit,
                        const model::authorizer* who);

} // namespace praetor::storage

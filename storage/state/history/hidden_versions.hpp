#pragma once

// Keeps earlier values of keys from readers. A token that may not write a key
// gets no value that was gone before the token was created.

#include "protocol/model/acl/authorizer.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

/// The index from which `who` may see the values of keys that it cannot write.
modify_index first_visible_index(const state& from,
                                 const model::authorizer& who);

/// Replaces the values that `who` may not see; see `model::without_value`.
/// `changes` is a part of the history without gaps for any key, oldest first.
void hide_earlier_values(const state& from, const model::authorizer& who,
                         std::vector<model::change>& changes);

} // namespace praetor::storage

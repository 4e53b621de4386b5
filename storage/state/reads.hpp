#pragma once

// `evaluate`, `index_of` and `version_of` for the state's own catalog. Others
// call those in store.hpp, which first select the peer that a query names.

#include "storage/state/store.hpp"

namespace praetor::storage {

model::read_answer evaluate_local(const state& from,
                                  const model::read_query& query);
modify_index local_index(const state& from, const model::read_query& query);
modify_index local_version(const state& of, const model::read_query& query);

} // namespace praetor::storage

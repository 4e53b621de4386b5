#pragma once

// Reads whose response counts, searches or pages records. They apply ACLs while
// they read, because their results cannot be filtered afterwards.

#include "http/read_action.hpp"
#include "http/rendered.hpp"
#include "protocol/model/acl/authorizer.hpp"
#include "storage/state/store.hpp"

namespace praetor::actors {

struct summary_response {
  http::rendered_ptr response;
  bool is_filtered = false; // by ACLs
};

/// `who` is null if ACLs are disabled.
bool is_summary(const http::read_action& read, const model::authorizer* who);

summary_response render_summary(const http::read_action& read,
                                const storage::state& state,
                                const model::authorizer* who);

} // namespace praetor::actors

#pragma once

// Decides which of Consul's ACL records the fence changes after a cut-over, and
// tells the fence's changes from those of clients.

#include "protocol/model/change.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

/// Adds the fence's policy to a token or role, or removes it.
struct fence_link {
  std::string kind; // "token" or "role"
  std::string id;
  bool is_wanted = true;
};

struct acl_fence_plan {
  std::string rules;
  std::vector<fence_link> links;
};

acl_fence_plan plan_acl_fence(const acl_table& consul,
                              const std::string& exempt_secret,
                              bool allows_by_default);

/// Whether the fence explains a difference between the local record (`before`)
/// and Consul's (`after`). Both sides were equal at `equal_at`.
bool follows_from_fence(const model::change& record, const state& consul,
                        modify_index equal_at);

} // namespace praetor::storage

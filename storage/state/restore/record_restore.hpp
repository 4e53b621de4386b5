#pragma once

// Returns one policy, role or config entry to its version in the history, with
// a command that a client could send.

#include "protocol/model/acl/authorizer.hpp"
#include "protocol/model/key_restore.hpp"
#include "protocol/model/mesh/mesh_answer.hpp"
#include "storage/state/store.hpp"

#include <variant>

namespace praetor::storage {

/// The first alternative stands for a record that does not exist, and the last
/// for a `service-intentions` entry.
using record_version =
    std::variant<std::monostate, model::acl_policy, model::acl_role,
                 model::config_entry, model::intention_list>;

struct record_restore {
  record_version current;
  record_version earlier;
  std::optional<model::command> command; // none if the two are equal
  modify_index changed = 0; // the record's last change after the request's `at`
  std::vector<std::string> warnings;
};

/// `who` is null without ACLs. `errc::not_found` means that the history does
/// not reach back to the index.
result<record_restore>
plan_record_restore(const state& now, const model::key_restore_request& request,
                    const model::rights& who);

} // namespace praetor::storage

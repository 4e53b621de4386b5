#pragma once

#include "protocol/model/command.hpp"

namespace praetor::model {

/// Keys that are to be what they were after the change with an index.
struct key_restore_request {
  keys_restore what; // which keys; what they were is found later
  modify_index at = 0;
  /// Only if none of them has changed after this index.
  std::optional<modify_index> unchanged_since = {};
  bool is_dry_run = false; // only tells what would change
  /// "policy", "role" or "config" if `what.name` is such a record, not a key.
  std::string record_kind = {};
};

} // namespace praetor::model

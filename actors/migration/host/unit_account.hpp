#pragma once

// Resolves the user and the groups of a unit as systemd does.

#include "actors/migration/host/drop_in.hpp"
#include "protocol/base/result.hpp"

#include <sys/types.h>
#include <vector>

namespace praetor::actors::host_move {

struct unit_account {
  uid_t user = 0;
  gid_t group = 0;
  std::vector<gid_t> groups; // including the supplementary ones
};

/// Accepts names and numbers. A unit without `User=` runs as root.
result<unit_account> resolve_unit_account(const unit_properties& unit);

} // namespace praetor::actors::host_move

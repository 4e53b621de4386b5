#pragma once

// What each owner holds in the whole state.

#include "protocol/model/stored_usage.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

/// The bytes by which the quota judges an owner that adds `added` bytes. A leak
/// may be spread over many owners, so each counts as if all owners of its group
/// were as large, but as no more than the group. A new group is compared with
/// the other groups of its kind in the same way.
std::uint64_t attributed_bytes(const state& current, const record_owner& owner,
                               std::uint64_t added);

/// Such as `sessions named "job" on node "web1"`.
std::string describe_owner(const record_owner& owner);

/// The owners or groups that hold the most, among the kinds that `reader` may
/// read entirely. It visits all owners, so it must not run on a loop.
std::vector<model::stored_owner>
largest_owners(const state& current, std::size_t limit,
               const model::authorizer* reader = nullptr);

} // namespace praetor::storage

#pragma once

// Bounds the memory of the results of a transaction before it runs.

#include "protocol/model/acl/authorizer.hpp"
#include "storage/state/store.hpp"

namespace praetor::storage {

/// What the get-tree operations of one transaction may return together: as much
/// as 64 get operations on values of the default maximum size.
inline constexpr std::size_t tree_read_bytes_max = std::size_t{32} << 20;

/// Rejects a read-only transaction whose trees exceed the limit. Only values
/// that the token may read count. `who` is null without ACLs.
status check_tree_reads(const state& from,
                        const model::transaction& transaction,
                        const model::authorizer* who);

/// Prepares a transaction that writes for the log. Servers apply it without its
/// token and copy each tree whole, so unreadable values count here as well. An
/// operation on a tree without any readable key is changed to find nothing.
status bound_tree_reads(const state& from, model::transaction& transaction,
                        const model::authorizer* who);

} // namespace praetor::storage

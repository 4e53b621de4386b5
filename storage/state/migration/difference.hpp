#pragma once

// Compares the local state with one that was read from Consul.

#include "storage/state/migration/import.hpp"

namespace praetor::storage {

/// The batch that makes the ACLs, prepared queries, config entries, intentions
/// and CA of `local` equal to those of `consul`.
import_batch configuration_difference(const state& local, const state& consul);

/// The batch that makes the keys of `local` equal to those of `consul`.
import_batch key_difference(const state& local, const state& consul);

/// The sessions of `from`, tied to the check that stands for their agent in
/// `to`. Fails if `to` lacks a session's node or check, or the check fails.
result<model::session_list> moved_sessions(const model::session_list& from,
                                           const catalog_table& to);

/// The IDs of all tokens, policies and roles.
std::vector<std::string> acl_ids(const acl_table& table);

/// Adds the records of `local` with these IDs to `consul`, and returns the IDs
/// that it added. Consul's record wins if it has the same ID or secret.
std::vector<std::string> add_own_acls(acl_table& consul, const acl_table& local,
                                      const std::vector<std::string>& ids);

/// The keys, sessions, ACLs and prepared queries that clients changed in
/// `consul` after `equal_at`, an index at which both sides were equal.
std::vector<model::change>
direct_writes(const state& local, const state& consul, modify_index equal_at);

/// Names the records of `local` that `consul` lacks although it has restored
/// them at `restored_at`.
std::vector<std::string> unrestored_records(const state& local,
                                            const state& consul,
                                            modify_index restored_at);

/// For example, `key "a/b"`.
std::string record_label(const model::change& record);

} // namespace praetor::storage

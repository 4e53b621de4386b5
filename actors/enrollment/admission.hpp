#pragma once

// Decides which host may join, and what an enrolled host may know. No I/O.

#include "protocol/model/enrollment/identity.hpp"
#include "storage/state/enrollment/table.hpp"

namespace praetor::actors {

/// What gossip knows of the member that has a node name.
struct name_holder {
  std::string node_id;
  bool is_alive = false;
  bool is_server = false;
  std::string address = {};
};

/// Null unless the whole secret matches. The token may be unusable.
storage::join_token_ptr token_of_join_secret(const storage::state& state,
                                             std::string_view secret);

/// Finds the host of the request's credential. Fails with `errc::not_found`
/// only if the state is current.
result<storage::host_ptr> authenticate_host(const storage::state& current,
                                            const model::host_request& request,
                                            bool may_be_outdated);

/// The join token has expired according to the server's clock, but not the
/// host's. The host then tries the other servers once.
inline constexpr errc disputed_expiry = errc::unsupported;

/// Whether a host gives up after this failure.
bool is_join_rejection(const error& failure);

/// Like `storage::check_enrollment`, but an expiry names both clocks.
status check_join_token(const storage::state& state,
                        const model::host_record& host, wall_ns host_clock);

/// Fails if a live node has the name; with `errc::unavailable` if that may be
/// about to change. `member` is null if gossip does not know the name.
/// `may_write_node` refers to the ACL token in the request.
status check_name_is_free(const storage::state& state,
                          const model::host_request& request,
                          const name_holder* member, bool may_write_node,
                          wall_ns now,
                          const std::vector<std::string>& raft_addresses);

/// The replicated part of the identity. Only servers get the CAs' keys.
model::host_identity identity_for(const storage::enrollment_table& table,
                                  const model::host_record& host);

} // namespace praetor::actors

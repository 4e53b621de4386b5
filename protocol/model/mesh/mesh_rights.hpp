#pragma once

// ACL checks for the service mesh. The configuration entries of a service need
// the right to that service. Those of gateways and of the whole mesh are
// changed with `mesh:write`; see `may_see` for who reads them. An intention may
// be read with the right to either end, and changed with the right to its
// destination.

#include "protocol/model/acl/authorizer.hpp"
#include "protocol/model/mesh/mesh_answer.hpp"
#include "protocol/model/mesh/mesh_change.hpp"

namespace praetor::model {

/// The query name that asks for the CA's configuration, keys included, instead
/// of its certificates.
inline constexpr const char* authority_settings = "configuration";

bool may_see(const authorizer& who, const config_entry& entry);
bool may_see(const authorizer& who, const intention& record);

/// `key` is "kind/name".
status may_read_entry(const authorizer& who, const std::string& key);

/// Removes what the token may not see. Fails if that is the very intention that
/// the query asked for.
result<mesh_answer_ptr> permitted_mesh(const authorizer& who,
                                       const mesh_answer_ptr& answer,
                                       const read_query& query);

status may_change(const authorizer& who, entry_kind kind,
                  const std::string& name);
/// An entry that sends traffic to other services also needs the right to read
/// those. One that makes proxies run code also needs `mesh:write`.
status may_change(const authorizer& who, const config_entry& entry);
status may_change(const authorizer& who, const intention& what);

} // namespace praetor::model

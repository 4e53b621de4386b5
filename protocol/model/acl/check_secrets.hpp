#pragma once

// The definition of an external check can have credentials for its target.
// Only tokens that may write the check get them.

#include "protocol/model/acl/authorizer.hpp"
#include "protocol/model/query.hpp"

namespace praetor::model {

using shared_check = std::shared_ptr<const check>;

/// Hides the user and query of the URL, also in the output, and the headers'
/// values, the body and the script. Returns its argument if that has none.
shared_check without_credentials(const shared_check& stored);

bool may_write_check(const authorizer& who, const check& one);

/// Many tokens share a list of instances, so it has credentials only for those
/// that write the service of the query, all services, or all nodes. Returns
/// whether anything was hidden.
bool hide_credentials(const authorizer& who, const read_query& query,
                      service_entry& entry);

/// Tokens with equal results get the same credentials from the query.
std::string credential_scope(const authorizer& who, const read_query& query);

} // namespace praetor::model

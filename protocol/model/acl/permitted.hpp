#pragma once

// Filters read results by ACL. Lists lose the items that the token may not see.
// A record that was asked for by name is refused instead.

#include "protocol/base/errors.hpp"
#include "protocol/base/result.hpp"
#include "protocol/model/acl/authorizer.hpp"
#include "protocol/model/acl/denial.hpp"
#include "protocol/model/command.hpp"
#include "protocol/model/query.hpp"

namespace praetor::model {

/// Replaces a secret that the token may not see.
inline constexpr const char* hidden_secret = "<hidden>";

struct read_rules {
  /// Listing keys needs the right to `list`, beyond that to `read` each key.
  bool lists_need_rights = false;
};

/// Checks a query before it is evaluated: rejects names that the token may not
/// read.
status may_ask(const authorizer& who, const read_query& query,
               const read_rules& rules);

result<read_answer> permitted(const authorizer& who, read_answer answer,
                              const read_query& query);

void permitted(const authorizer& who, std::vector<service_entry>& entries,
               const read_query& query);
bool may_see(const authorizer& who, const service_entry& entry);
bool may_see(const authorizer& who, const check& one);
/// Rules name only local nodes and services. As in Consul, imported ones need
/// write access to any service, or read access to all local ones.
bool may_read_imports(const authorizer& who, resource what);

struct change;
/// Removes each version of the record that the token could not read from that
/// record's own endpoint. So a record that becomes readable appears as created,
/// and one that becomes unreadable as deleted. False if nothing is left.
bool hide_unreadable(const authorizer& who, change& one,
                     const read_rules& rules = {});

/// Whether a right protects the query. The right goes by the query's name; a
/// query without a name is open to everybody who knows its id.
bool has_guard(const prepared_query& query);
/// Hides the query's token, unless `who` may change ACLs.
prepared_query without_token(const authorizer& who, prepared_query query);
status may_explain(const authorizer& who, const prepared_query& query);

/// Whether the token may see a record among the results of a transaction.
bool may_see_result(const authorizer& who, const kv_entry& entry);
bool may_see_result(const authorizer& who, const node& record);
bool may_see_result(const authorizer& who, const service& record);
bool may_see_result(const authorizer& who, const check& record);

/// Leaves the credentials of a check to tokens that may write it.
void hide_credentials(const authorizer& who, transaction_result& result);

/// Removes the results of a transaction that the token may not see.
void permitted(const authorizer& who, std::vector<transaction_result>& results);

} // namespace praetor::model

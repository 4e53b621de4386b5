#pragma once

// Decides which tokens may share the response to a query.

#include "protocol/model/acl/authorizer.hpp"
#include "protocol/model/query.hpp"

#include <optional>
#include <string>

namespace praetor::model {

/// Describes the records of the query's result that the token may see. Tokens
/// that pass `may_ask` and have equal scopes get the same records in any state.
/// The scope is empty if no record can be hidden. There is none if the result
/// may depend on more than the rules, for example by naming the token.
std::optional<std::string> read_scope(const authorizer& who,
                                      const read_query& query);

/// The same, but equal scopes also mean the same credentials of checks, so that
/// the tokens may share a response.
std::optional<std::string> response_scope(const authorizer& who,
                                          const read_query& query);

} // namespace praetor::model

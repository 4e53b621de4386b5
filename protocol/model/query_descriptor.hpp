#pragma once

// The rules of each kind of query that do not depend on the state. Its
// counterpart is storage/state/read_descriptor.cpp.

#include "protocol/model/query.hpp"

namespace praetor::model {

class authorizer;
struct read_rules;
enum class record_kind : std::uint8_t;

namespace query_trait {
inline constexpr unsigned none = 0;
/// Supports `?cached`, as in Consul.
inline constexpr unsigned cacheable = 1;
/// Reads keys or sessions, which stay in Consul until a migration's cut-over.
inline constexpr unsigned homed = 2;
/// Is listed among the watchers of the named service.
inline constexpr unsigned of_service = 4;
/// Finds the proxies of the named service, which the token must be able to
/// read.
inline constexpr unsigned of_proxies = 8;
/// Its index also rises with changes that it does not watch, and what it
/// watches covers its whole result. See storage/state/topic_indexes.hpp.
inline constexpr unsigned coarse_index = 16;
/// Watches changes that often leave its result as it is, so a wait ends only if
/// the result differs. Not for queries that clients use as triggers.
inline constexpr unsigned compared = 32;
} // namespace query_trait

/// The ACL rules that can hide a part of a result; see `read_scope`.
enum class hidden_by : std::uint8_t {
  nothing,
  key_rules,
  named_service_rules,
  catalog_rules,
  session_rules,
  token, // more than its rules, so tokens never share a response
};

struct query_access {
  const authorizer& who;
  const read_query& query;
  const read_rules& rules;
};

/// The last member is a reference, so that an incomplete row does not compile.
struct query_descriptor {
  unsigned traits;
  interest (&watches)(const read_query&);
  /// The records to which `?filter` applies.
  std::optional<record_kind> filter;
  hidden_by scope;
  /// Runs before the read. `permitted` then filters the result.
  status (&authorize)(const query_access&);
};

query_descriptor descriptor_of(query_kind kind);
bool has_trait(const read_query& query, unsigned trait);

} // namespace praetor::model

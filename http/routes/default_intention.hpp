#pragma once

// The decision about a connection that no intention matches.

#include "http/intention_policy.hpp"
#include "http/routes/routes.hpp"

namespace praetor::http::routes {

/// The header can only make the result stricter, so any caller may send it.
inline bool denies_unmatched(const call& c) {
  auto* forwarded = c.from.find_header(intention_policy_header);
  return c.node.intentions_deny_by_default ||
         (forwarded && *forwarded == "deny");
}

/// Gives a read the default policy, which its response depends on. The policy
/// changes with a server's restart and has no index, so a blocking query may
/// name the one that it has seen, and does not wait under another.
inline action with_default_intention(const call& c, action routed) {
  if (auto* read = std::get_if<read_action>(&routed)) {
    using enum model::intention_default;
    read->query.default_intention = denies_unmatched(c) ? deny : allow;
    std::string policy = name_of(read->query.default_intention);
    if (auto seen = c.from.query_value("seen-default");
        !seen.empty() && seen != policy)
      read->options.index = 0;
    read->cache_key += '\0' + policy;
  }
  return routed;
}

} // namespace praetor::http::routes

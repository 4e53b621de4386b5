#pragma once

// A server's side of `hashed_token` (messages/envelope.hpp).

#include "actors/acl/access.hpp"
#include "actors/messages/envelope.hpp"
#include "protocol/lookups/notices.hpp"

namespace praetor::actors {

class hashed_token_index {
public:
  /// Fails if the table has no such token.
  result<std::string> find_secret(const hashed_token& wanted,
                                  const storage::acl_table& acl);

private:
  void update(const storage::acl_table& acl);

  storage::radix_tree<model::acl_token_ptr> indexed_;
  std::multimap<notices::topic, model::acl_token_ptr> by_topic_;
};

/// Whether a witness may see all that the query returns for the secret.
bool has_witness(const hashed_token& hashed, const std::string& secret,
                 const model::read_query& query, access_control& access,
                 const storage::state& state);

} // namespace praetor::actors

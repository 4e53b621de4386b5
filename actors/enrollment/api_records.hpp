#pragma once

// The JSON bodies below /v1/operator/cluster. Unknown fields are rejected.

#include "http/rendered.hpp"
#include "protocol/model/enrollment/join_token.hpp"
#include "storage/state/enrollment/table.hpp"

namespace praetor::actors {

struct join_token_request {
  model::join_token_record record; // without its ID and hash
  std::vector<std::string> addresses;
};
result<join_token_request> read_join_token_request(std::string_view body,
                                                   wall_ns now);

struct adoption_request {
  model::agent_ca ca;
  span certificate_ttl{};
};
result<adoption_request> read_adoption_request(std::string_view body,
                                               std::int64_t now_seconds);

/// Returns the certificate TTL, which is the only setting.
result<span> read_cluster_settings(std::string_view body);

/// `table` is null if the cluster does not use enrollment.
http::rendered_ptr render_enrollment(const storage::enrollment_table* table,
                                     bool pretty);
http::rendered_ptr render_join_tokens(const storage::enrollment_table& table,
                                      wall_ns now, bool pretty);
http::rendered_ptr render_new_join_token(const model::join_token_record& record,
                                         const model::join_token& token,
                                         bool pretty);

} // namespace praetor::actors

#pragma once

// Translates actions into requests for Consul, while a migration makes Consul
// the home of their data. An error names the feature that Consul lacks.

#include "http/action.hpp"
#include "protocol/base/fair/client_id.hpp"

namespace praetor::http {

struct consul_call {
  enum class kind_of : std::uint8_t {
    read, // or a session renewal, which is also safe to repeat
    write,
    replicated_write, // of data that praetor reads from its own replica
  };
  kind_of kind = kind_of::read;
  std::string method = "GET";
  std::string path; // decoded
  query_pairs query;
  std::string body;
  read_options options;
  bool pretty = false;
  /// The session to create. Its body depends on the side that has its node.
  std::optional<model::session> session;
  client_id client{};
  /// The response may name a session's checks, whose IDs differ in Consul.
  bool is_about_sessions = false;

  /// The encoded path and query. `may_block` adds the index and the wait.
  std::string target(bool may_block) const;
};

/// Whether Consul reads this token unchanged from a header. It trims ASCII and
/// Unicode whitespace, and uses its agent's default token if nothing is left.
bool is_forwardable_token(std::string_view token);

result<consul_call> to_consul(const read_action& read);
result<consul_call> to_consul(const transaction_read& read);
result<consul_call> to_consul(const write_action& write);
/// Passes the client's request on unchanged.
consul_call to_consul(const request& origin, const std::string& token);
consul_call renewal_to_consul(const agent_action& renewal);

/// The body of /v1/session/create.
std::string consul_session_body(const model::session& session,
                                bool is_node_on_praetor);

/// Consul's response as the client should see it.
rendered_ptr from_consul(const consul_call& call, rendered response);

/// The error for a feature that needs praetor to be the home.
error unavailable_before_cutover(std::string_view feature);

} // namespace praetor::http

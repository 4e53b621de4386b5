#pragma once

// Commands as the log takes them: bytes that nobody changes any more.

#include "protocol/base/result.hpp"
#include "protocol/tracing/request_notes.hpp"
#include "storage/state/quota/ledger.hpp"

#include <memory>
#include <string>

namespace praetor::model {
struct command;
}

namespace praetor::actors {

/// The ACL tokens with which a client agent sends a command of its own.
struct agent_credentials {
  std::string token;       // authorizes the command
  std::string agent_token; // entitles the agent to name the command's author
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, agent_credentials& x) {
  auto& [token, agent_token] = x;
  return f(token, agent_token);
}

struct proposal;
struct write_context;

/// The bytes of a command that has passed `admit`, on this node or on the one
/// that sent them. Nothing else can construct them.
class admitted_command {
public:
  const std::string& operator*() const { return *bytes_; }
  const std::shared_ptr<const std::string>& shared() const { return bytes_; }

private:
  friend result<proposal> admit(model::command& command,
                                const write_context& context);
  template <class Inspector>
  friend typename Inspector::result_type inspect(Inspector& f, proposal& x);

  std::shared_ptr<const std::string> bytes_;
};

/// An encoded command on its way into the log. Only `data` leaves the node.
struct proposal {
  admitted_command data;
  /// It must pass the leader's `session_expirer` instead of going to Raft.
  bool needs_leader_check = false;
  /// Set while traces are made. Another node gets a `tracing::write_origin`.
  tracing::followed_write_ptr followed = {};
  /// Set by an agent. The `server_client` sends them beside the proposal.
  std::shared_ptr<const agent_credentials> credentials = {};
  /// Set by the `session_expirer`, so that the Raft thread need not decode a
  /// large command for the storage quota.
  std::optional<storage::growth> growth = {};
  bool has_growing_output = false; // of a check
  bool is_forwarded = false;       // it has arrived from another node
  /// Whether this server can decode the command, once that has been tried.
  std::optional<status> decoding = {};
};

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, proposal& x) {
  auto& [data, needs_leader_check, followed, credentials, growth,
         has_growing_output, is_forwarded, decoding] = x;
  if constexpr (Inspector::writes_state) {
    auto received = std::make_shared<std::string>();
    data.bytes_ = received;
    is_forwarded = true;
    return f(*received);
  } else {
    static const std::string none;
    return f(const_cast<std::string&>(data.bytes_ ? *data : none));
  }
}

} // namespace praetor::actors

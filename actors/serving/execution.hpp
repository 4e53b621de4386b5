#pragma once

// The steps that the sources behind execute.hpp share.

#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/execute.hpp"
#include "actors/serving/request_times.hpp"

namespace praetor::actors {

template <class Reply>
using on_reply = std::function<void(const Reply&)>;

/// Handles the reply to a request that was sent on behalf of `to`, if that is
/// still awaited.
template <class Reply>
on_reply<Reply> if_awaited(const open_request& to, on_reply<Reply> act) {
  return [to, act = std::move(act)](const Reply& given) {
    if (!to.is_awaited())
      return;
    act(given);
    to.go_on();
  };
}

/// Answers a request whose carrying out failed, if it is still awaited.
on_failure answer_failure(const open_request& to);

void refuse(const open_request& to, const error& why);

/// Calls `done` once this server's state has the leader's read index, or with a
/// failure. If the server begins to lag, the request may be redirected instead.
void await_read_index(const open_request& call, const serving_parts& with,
                      read_mode mode, on_reply<read_index_reply> done);

/// Calls `act` when the state that is published here is as new as the options
/// ask for: at once, or after leave of the leader.
void when_fresh(const open_request& to, const serving_parts& with,
                const http::read_options& options, std::function<void()> act);

/// For what must not rest on old rights: calls `act` with those of the token,
/// null where access control is off. Refuses a token that nobody knows.
void with_rights(const open_request& to, const serving_parts& with,
                 const std::string& token,
                 std::function<void(const model::rights&)> act,
                 bool allows_stale = false);

/// In the primary datacenter: executes an ACL request of another one.
void execute_for_secondary(const open_request& call, const serving_parts& with,
                           http::action&& action, const std::string& token);

/// Who sent the request, with a token whose rights are known.
model::author author_of(const open_request& to, const serving_parts& with,
                        const std::string& token);

/// The time and the author of a write; none if the cluster records no history.
model::stamp stamp_of(const open_request& to, const serving_parts& with,
                      const std::string& secret);

/// Hands the request to the agent of this node.
void ask_agent(const open_request& to, const serving_parts& with,
               http::agent_action&& asked);

/// Passes an order on to the agent of its node, or changes the catalogue if the
/// node has none.
void execute_order(const open_request& to, const serving_parts& with,
                   http::agent_action&& asked);

/// Executes an `agent::grpc_read` on a server.
void execute_grpc_read(const open_request& to, const serving_parts& with,
                       const http::agent::grpc_read& query,
                       const std::string& token);

/// Sends the command to the leader and shows `who` the outcome.
void send_write(const open_request& to, const serving_parts& with,
                http::write_action&& asked, const model::rights& who = {});

/// Exchanges credentials for a token, by the auth method that is named.
void log_in(const open_request& to, const serving_parts& with,
            const http::acl::login& asked, bool pretty);
/// Notes in a new auth method's command when the services do not answer that it
/// names, then calls `act`.
void with_sources(const open_request& to, const serving_parts& with,
                  http::write_action&& asked,
                  std::function<void(http::write_action&&)> act);

/// Whether a server executes it without its agent actor.
bool is_for_servers(const http::agent::request& asked);
/// Carries out one of those.
void execute_on_servers(const open_request& to, const serving_parts& with,
                        http::agent_action&& asked);

} // namespace praetor::actors

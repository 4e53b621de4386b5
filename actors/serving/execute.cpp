// Who carries out which action. Whoever got the request takes out first what
// only it can do: an HTTP session streams the log, and forwards.

#include "actors/serving/execute.hpp"

#include "actors/serving/peering/requests.hpp"

namespace praetor::actors {
namespace {

struct executor {
  const open_request& to;
  const serving_parts& with;
  std::string& body;

  void operator()(http::reply_action& x) const { to.answer(x.answer); }
  void operator()(http::forward_action& x) const { to.answer(x.refused); }
  void operator()(http::monitor_action&) const {
    to.answer(http::error_reply(
        400, "logs can only be streamed from the local agent"));
  }
  void operator()(http::snapshot_action& x) const {
    execute(to, with, std::move(x), std::move(body));
  }
  template <class Action>
  void operator()(Action& x) const {
    execute(to, with, std::move(x));
  }
};

} // namespace

void execute(const open_request& to, const serving_parts& with,
             http::action&& what, std::string& body) {
  std::visit(executor{to, with, body}, what);
}

bool reads_state(const http::action& action) {
  if (const auto* local = std::get_if<http::agent_action>(&action))
    return std::holds_alternative<http::agent::authorize>(local->request);
  if (const auto* acl = std::get_if<http::acl_action>(&action))
    return std::holds_alternative<http::acl::own_rules>(acl->request);
  return std::holds_alternative<http::read_action>(action) ||
         std::holds_alternative<http::query_action>(action) ||
         std::holds_alternative<http::transaction_read>(action);
}

bool is_restartable(const http::action& action) {
  const auto* local = std::get_if<http::agent_action>(&action);
  return reads_state(action) ||
         std::holds_alternative<http::write_action>(action) ||
         (local &&
          std::holds_alternative<http::agent::renew_session>(local->request));
}

bool defers_to_leader(http::runs_on node, const shared_state& source) {
  return source.is_lagging_follower() ||
         (node == http::runs_on::leader &&
          source.raft.current_leadership()->has_remote_leader());
}

} // namespace praetor::actors

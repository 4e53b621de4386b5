// Who carries out which action. Whoever got the request takes out first what
// only it can do: an HTTP session streams the log, and forwards.

#include "actors/serving/execute.hpp"

#include "actors/serving/execution.hpp"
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

bool needs_server(const http::action& what) {
  if (auto* asked = std::get_if<http::agent_action>(&what))
    return needs_server(asked->request);
  return !std::holds_alternative<http::reply_action>(what) &&
         !std::holds_alternative<http::monitor_action>(what);
}

bool is_for_others(const http::action& what) {
  if (auto* asked = std::get_if<http::agent_action>(&what))
    return is_for_others(asked->request);
  return !std::holds_alternative<http::monitor_action>(what);
}

bool is_for_leader(const http::action& what) {
  auto is_fresh = [](auto* read) {
    return read && read->options.level != http::consistency::stale;
  };
  return std::holds_alternative<http::write_action>(what) ||
         std::holds_alternative<http::key_restore_action>(what) ||
         is_fresh(std::get_if<http::read_action>(&what)) ||
         is_fresh(std::get_if<http::query_action>(&what)) ||
         is_fresh(std::get_if<http::transaction_read>(&what));
}

bool continues_transfer(const http::action& action) {
  const auto* snapshot = std::get_if<http::snapshot_action>(&action);
  return snapshot != nullptr && !snapshot->step.id.empty();
}

bool is_known_elsewhere(const http::action& what, const shared_state& source) {
  if (needs_peering_streams(what))
    return source.raft.current_leadership()->has_remote_leader();
  if (std::holds_alternative<http::migration_action>(what))
    return source.raft.current_leadership()->has_remote_leader();
  auto* asked = std::get_if<http::snapshot_action>(&what);
  if (asked == nullptr || asked->use != http::snapshot_use::tell_backups)
    return false;
  return source.raft.current_leadership()->has_remote_leader();
}

} // namespace praetor::actors

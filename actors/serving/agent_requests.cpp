// Requests to the agent of this node, and the few under its path that the
// cluster's state or its servers answer.

#include "actors/runtime/caf/ask.hpp"
#include "actors/serving/execution.hpp"
#include "actors/serving/home.hpp"
#include "protocol/model/acl/session_owner.hpp"

namespace praetor::actors {
namespace {

status authorize_renewal(const serving_parts& with, const std::string& token,
                         const session_id& id) {
  auto who = rights_of(with, token);
  if (!who)
    return who.failure();
  auto newest = with.readers->newest();
  auto session = newest->catalog.session(id);
  if (!*who || !session)
    return {};
  auto ok = require_stored(**who, model::resource::session, session->node,
                           model::access::write, "the node of this session");
  return ok ? check_session_owner(**who, session->id) : ok;
}

// The session's own record answers a renewal, as a list of one.
void send_renewal(const open_request& to, const serving_parts& with,
                  const http::agent_action& asked, const session_id& id) {
  bool pretty = asked.pretty;
  auto question = std::make_shared<http::read_action>();
  question->query.kind = model::query_kind::session_info;
  question->query.name = id;
  question->pretty = pretty;
  question->is_allowed = true;
  question->cache_key = "renew:" + id + (pretty ? "?p" : "?c");
  auto done = [=, &with,
               began = with.metrics().now()](const read_index_reply& found) {
    with.metrics().time_since("session.renew", began);
    // This server may have learned only now that Consul has the sessions.
    if (send_renewal_home(to, with, asked))
      return;
    auto code = found.failure.code;
    if (code != errc::ok)
      return to.answer(http::error_reply(code == errc::not_found ? 404 : 500,
                                         found.failure.text));
    if (auto ok = authorize_renewal(with, asked.token, id); !ok)
      return refuse(to, ok.failure());
    auto newest = with.readers->newest();
    to.answer(with.readers->answer(*question, *newest));
  };
  leave(to, with, tracing::part::leader);
  request(to.actor(), with.cluster, at::renew::value, id)
      .then(if_awaited<read_index_reply>(to, done), answer_failure(to));
}

void renew_session(const open_request& to, const serving_parts& with,
                   const http::agent_action& asked, const session_id& id) {
  if (send_renewal_home(to, with, asked))
    return;
  when_known(to, with, asked.token, [=, &with] {
    // Waiting for the applier could let the session expire. The token is
    // checked again after the leader's response, which a follower catches up
    // with.
    auto newest = with.readers->newest();
    if (!with.access || (newest->catalog.session(id) &&
                         authorize_renewal(with, asked.token, id)))
      return send_renewal(to, with, asked, id);
    when_fresh(to, with, {}, [=, &with] {
      if (auto ok = authorize_renewal(with, asked.token, id); !ok)
        return refuse(to, ok.failure());
      send_renewal(to, with, asked, id);
    });
  });
}

// The same request without its wait, or nothing if it does not block.
std::optional<http::agent_action> without_wait(http::agent_action action) {
  auto& request = action.request;
  bool waits = false;
  if (auto* leaf = std::get_if<http::agent::leaf_certificate>(&request))
    waits = std::exchange(leaf->index, 0) > 0;
  else if (auto* events = std::get_if<http::agent::list_events>(&request))
    waits = std::exchange(events->index, 0) > 0;
  else if (auto* service = std::get_if<http::agent::get_service>(&request))
    waits = !std::exchange(service->hash, {}).empty();
  return waits ? std::optional(std::move(action)) : std::nullopt;
}

void call_agent(const open_request& to, const serving_parts& with,
                http::agent_action&& asked, on_reply<http::rendered_ptr> done) {
  if (!with.agent)
    return to.answer(http::error_reply(
        400, "the agent endpoints are not available on this node"));
  if (asked.by.accessor != model::host_owner_accessor)
    asked.by = author_of(to, with, asked.token);
  leave(to, with, tracing::part::agent);
  request(to.actor(), with.agent, at::call::value, std::move(asked))
      .then(if_awaited<http::rendered_ptr>(to, std::move(done)),
            answer_failure(to));
}

// The token may be revoked or narrowed while the request blocks. The response
// is therefore made by a second request, which is authorized when the wait
// ends.
void wait_at_agent(const open_request& to, const serving_parts& with,
                   http::agent_action&& blocking, http::agent_action repeated) {
  call_agent(to, with, std::move(blocking),
             [to, &with, repeated](const http::rendered_ptr& response) {
               if (response->status == 429)
                 return to.answer(response);
               execute(to, with, http::agent_action(repeated));
             });
}

// The servers do not know the owner's token, so maintenance reaches the catalog
// with the token of the node, or with the one that registered the service.
bool admit_owner_maintenance(const open_request& to,
                             const access_control& access,
                             http::agent_action& action) {
  using namespace http::agent;
  const bool is_node = std::holds_alternative<node_maintenance>(action.request);
  if (!access.is_owner(action.token) ||
      (!is_node &&
       !std::holds_alternative<service_maintenance>(action.request)))
    return false;
  action.by = to.requester();
  action.by.accessor = model::host_owner_accessor;
  action.token = is_node ? agent_secret(*access.own()) : "";
  return true;
}

void ask_agent_with_rights(const open_request& to, const serving_parts& with,
                           http::agent_action&& asked) {
  if (!with.access || admit_owner_maintenance(to, *with.access, asked))
    return ask_agent(to, with, std::move(asked));
  auto kept = std::make_shared<http::agent_action>(std::move(asked));
  auto authorize = [=, &with] {
    auto newest = with.readers->newest();
    auto who = with.access->rights_here(kept->token, *newest);
    if (!who)
      return to.answer(refuse_agent(*kept, who.failure()));
    kept->who = *who;
    if (auto repeated = without_wait(*kept))
      return wait_at_agent(to, with, std::move(*kept), *std::move(repeated));
    ask_agent(to, with, std::move(*kept));
  };
  const auto& token = kept->token;
  if ((!token.empty() && token == with.access->own()->agent_master) ||
      (with.access->is_known_here(token) && has_lost_quorum(with)))
    return authorize();
  when_known(to, with, token, authorize);
}

} // namespace

void ask_agent(const open_request& to, const serving_parts& with,
               http::agent_action&& asked) {
  call_agent(to, with, std::move(asked),
             [to](const http::rendered_ptr& what) { to.answer(what); });
}

void execute(const open_request& to, const serving_parts& with,
             http::agent_action&& asked) {
  if (auto* which = std::get_if<http::agent::renew_session>(&asked.request))
    return renew_session(to, with, asked, session_id(which->id));
  if (auto* what = std::get_if<http::agent::status>(&asked.request))
    return to.answer(
        render_status(with.readers->source(), *what, asked.pretty));
  if (auto* read = std::get_if<http::agent::grpc_read>(&asked.request))
    return execute_grpc_read(to, with, *read, asked.token);
  if (std::holds_alternative<http::agent::order>(asked.request))
    return execute_order(to, with, std::move(asked));
  if (std::holds_alternative<http::agent::set_authority>(asked.request) &&
      reject_before_cutover(to, with, "changing the CA configuration"))
    return;
  if (is_for_servers(asked.request))
    return execute_on_servers(to, with, std::move(asked));
  if (!std::holds_alternative<http::agent::authorize>(asked.request) &&
      !std::holds_alternative<http::agent::leaf_certificate>(asked.request))
    return ask_agent_with_rights(to, with, std::move(asked));
  // These two read the intentions or the CA from this server's state.
  auto held = std::make_shared<http::agent_action>(std::move(asked));
  when_fresh(to, with, {.level = http::consistency::stale}, [to, &with, held] {
    ask_agent_with_rights(to, with, std::move(*held));
  });
}

} // namespace praetor::actors

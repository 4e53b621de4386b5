// Requests to the agent of this node, and the few under its path that the
// cluster's state or its servers answer.

#include "actors/messages/ask.hpp"
#include "actors/serving/execution.hpp"

namespace praetor::actors {
namespace {

// The session's own record answers a renewal, as a list of one.
void send_renewal(const open_request& to, const serving_parts& with,
                  const session_id& id, bool pretty) {
  auto question = std::make_shared<http::read_action>();
  question->query.kind = model::query_kind::session_info;
  question->query.name = id;
  question->pretty = pretty;
  question->is_allowed = true;
  question->cache_key = "renew:" + id + (pretty ? "?p" : "?c");
  auto done = [=, &with](const read_index_reply& found) {
    auto code = found.failure.code;
    if (code != errc::ok)
      return to.answer(http::error_reply(code == errc::not_found ? 404 : 500,
                                         found.failure.text));
    auto newest = with.readers->newest();
    to.answer(with.readers->answer(*question, *newest));
  };
  leave(to, with, tracing::part::leader);
  request(to.actor(), with.cluster, at::renew::value, id)
      .then(if_awaited<read_index_reply>(to, done), answer_failure(to));
}

void renew_session(const open_request& to, const serving_parts& with,
                   const http::agent_action& asked, const session_id& id) {
  with_rights(to, with, asked.token,
              [=, &with, pretty = asked.pretty](const model::rights& who) {
                auto newest = with.readers->newest();
                auto old = newest->catalog.session(id);
                if (who && old &&
                    !who->allows(model::resource::session, old->node,
                                 model::access::write))
                  return refuse(to, model::permission_denied());
                send_renewal(to, with, id, pretty);
              });
}

// Whether only the agents of servers know.
bool is_of_servers(const http::agent::request& asked) {
  if (auto* proxies = std::get_if<http::agent::list_proxies>(&asked))
    return proxies->of_all;
  return std::holds_alternative<http::agent::datacenter_coordinates>(asked) ||
         std::holds_alternative<http::agent::order>(asked) ||
         std::holds_alternative<http::agent::list_watchers>(asked) ||
         std::holds_alternative<http::agent::server_health>(asked) ||
         std::holds_alternative<http::agent::leaf_certificate>(asked) ||
         std::holds_alternative<http::agent::authorize>(asked) ||
         std::holds_alternative<http::agent::set_authority>(asked) ||
         std::holds_alternative<http::agent::sign_intermediate>(asked);
}

} // namespace

void ask_agent(const open_request& to, const serving_parts& with,
               http::agent_action&& asked) {
  if (!with.agent)
    return to.answer(http::error_reply(400, "this node has no agent"));
  auto done = [to](const http::rendered_ptr& what) { to.answer(what); };
  asked.by = author_of(to, with, asked.token);
  leave(to, with, tracing::part::agent);
  request(to.actor(), with.agent, at::call::value, std::move(asked))
      .then(if_awaited<http::rendered_ptr>(to, done), answer_failure(to));
}

bool needs_server(const http::agent::request& asked) {
  return std::holds_alternative<http::agent::renew_session>(asked) ||
         std::holds_alternative<http::agent::status>(asked) ||
         is_for_servers(asked) || is_of_servers(asked);
}

bool is_for_others(const http::agent::request& asked) {
  return needs_server(asked) ||
         std::holds_alternative<http::agent::order_step>(asked) ||
         std::holds_alternative<http::agent::fire_event>(asked) ||
         std::holds_alternative<http::agent::keyring>(asked);
}

void execute(const open_request& to, const serving_parts& with,
             http::agent_action&& asked) {
  if (auto* which = std::get_if<http::agent::renew_session>(&asked.request))
    return renew_session(to, with, asked, session_id(which->id));
  if (auto* what = std::get_if<http::agent::status>(&asked.request))
    return to.answer(
        render_status(with.readers->source(), *what, asked.pretty));
  if (std::holds_alternative<http::agent::order>(asked.request))
    return execute_order(to, with, std::move(asked));
  if (is_for_servers(asked.request))
    return execute_on_servers(to, with, std::move(asked));
  if (!with.access)
    return ask_agent(to, with, std::move(asked));
  auto kept = std::make_shared<http::agent_action>(std::move(asked));
  when_known(to, with, kept->token, [=, &with] {
    auto newest = with.readers->newest();
    auto who = with.access->rights_here(kept->token, *newest);
    if (!who)
      return to.answer(refuse_agent(*kept, who.failure()));
    kept->who = *who;
    ask_agent(to, with, std::move(*kept));
  });
}

} // namespace praetor::actors

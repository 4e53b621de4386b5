#include "actors/agent/orders.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/random.hpp"
#include "actors/config/node_settings.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "http/replies.hpp"
#include "http/routes/orders.hpp"
#include "http/routes/router.hpp"
#include "http/uri.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

constexpr const char* order_node_header = "X-Consul-Node";

void close_order(agent_ptr self, std::string id) {
  auto one = std::move(self->state.orders.extract(id).mapped());
  one->promise.deliver(one->render(one->outcomes));
}

// The same request that a client of this agent would send.
result<http::agent_action> own_form(const agent_state& state,
                                    const http::agent::order& what) {
  using verb = http::agent::order::verb_of;
  auto& id = what.service_id;
  http::agent_action out;
  if (id.empty() && what.verb == verb::maintenance) {
    out.request = http::agent::node_maintenance{what.enable, what.reason};
    out.token = own_token(state);
  } else if (id.empty() && state.parts->facts->config.server) {
    return fail(errc::conflict, "A running server cannot be removed remotely; "
                                "run 'praetor leave' on that server");
  } else if (id.empty()) {
    out.request = http::agent::leave{};
  } else if (!state.local.services.contains(id)) {
    return fail(errc::conflict, "The agent on node \"" + state.local.node +
                                    "\" has no service \"" + id + "\"");
  } else if (what.verb == verb::maintenance) {
    out.request =
        http::agent::service_maintenance{id, what.enable, what.reason};
  } else if (what.verb == verb::weights) {
    out.request = http::agent::set_weights{id, what.weights};
  } else {
    out.request = http::agent::deregister_service{id};
  }
  return out;
}

// The routes read the order, so `block_endpoints` holds for it as well.
result<http::agent_action> read_order(const agent_state& state,
                                      const std::string& target) {
  http::request asked;
  asked.method_text = target.starts_with("/v1/agent/") ? "GET" : "PUT";
  asked.verb = http::method_named(asked.method_text);
  asked.target = target;
  http::node_context here;
  here.blocked = state.parts->facts->config.http.block_endpoints;
  auto routed = http::read_target(asked) ? http::dispatch(asked, here, {})
                                         : http::routed();
  if (auto* action = std::get_if<http::agent_action>(&routed.what)) {
    if (auto* what = std::get_if<http::agent::order>(&action->request))
      return own_form(state, *what);
    if (std::holds_alternative<http::agent::list_proxies>(action->request))
      return *action;
  }
  return fail(errc::denied,
              "Endpoint is blocked by the configuration of node \"" +
                  state.local.node + "\"");
}

void call_server(agent_ptr self, const std::string& address, std::string target,
                 std::string body,
                 std::function<void(const remote_reply&)> then) {
  remote_request asked;
  asked.node = self->state.local.node;
  asked.method = "PUT";
  asked.target = std::move(target);
  asked.body = std::move(body);
  asked.headers = {{"X-Consul-Token", own_token(self->state)}};
  auto whom =
      caf::actor_cast<rpc_server_actor>(self->state.parts->carrier->reach(
          address, rpc_server_name, io::priority::bulk));
  request(self, whom, at::call::value, std::move(asked))
      .then(then, [then](caf::error&) { then({}); });
}

void obey(agent_ptr self, const std::string& server, const std::string& path,
          const remote_reply& order) {
  auto tell = [=](int status, std::string body, bool then_leaves = false) {
    call_server(self, server, path + "?status=" + std::to_string(status),
                std::move(body), [=](const remote_reply&) {
                  if (then_leaves)
                    self->state.parts->on_leave();
                });
  };
  auto action = read_order(self->state, order.body);
  if (!action)
    return tell(action.failure().code == errc::denied ? 403 : 409,
                action.failure().text);
  action->by = {header_of(order, accessor_header),
                header_of(order, order_node_header),
                header_of(order, client_header)};
  if (!std::holds_alternative<http::agent::list_proxies>(action->request))
    log::info(
        "agent: executing a remote operator command: request={} from={} at={}",
        order.body, action->by.address, action->by.node);
  if (std::holds_alternative<http::agent::leave>(action->request))
    return tell(200, {}, true);
  request(self, caf::actor_cast<agent_actor>(self), at::call::value,
          *std::move(action))
      .then(
          [=](const http::rendered_ptr& done) {
            tell(done->status, done->body ? *done->body : std::string());
          },
          [=](caf::error&) { tell(503, "the agent is shutting down"); });
}

http::rendered_ptr render_outcome(const order_outcomes& all) {
  auto& [node, one] = *all.begin();
  if (one.status == 200)
    return http::empty_reply(200);
  if (one.status != 0)
    return http::error_reply(one.status, one.body);
  return http::error_reply(
      503,
      "The agent on node \"" + node + "\" " +
          (one.is_fetched ? "received the command, but did not report the "
                            "result within 5 s"
                          : "did not respond within 5 s, so nothing was "
                            "changed. It may be down, run an older release, or "
                            "lack an agent token with node:write"));
}

} // namespace

agent_reply announce_order(agent_ptr self, open_order what) {
  auto& state = self->state;
  if (what.outcomes.empty())
    return answer_now(self, what.render({}));
  if (state.orders.size() >= open_orders_max)
    return answer_now(
        self,
        http::error_reply(429, std::to_string(open_orders_max) +
                                   " operator commands are already pending, "
                                   "which is the limit; retry later"));
  auto& config = state.parts->facts->config;
  model::user_event event;
  event.id = make_uuid();
  event.node_filter = "^$"; // agents of the first release pass it over
  event.payload =
      host_and_port(config.addresses.advertise, config.ports.server) + " " +
      (what.outcomes.size() == 1 ? what.outcomes.begin()->first : "");
  what.by = state.core.client();
  what.pending = what.outcomes.size();
  what.ticket = state.next_ticket++;
  auto promise = what.promise = answer_later(self);
  state.parts->time->remind(self, order_time_max, at::expire::value,
                            what.ticket);
  state.orders[event.id] = std::make_shared<open_order>(std::move(what));
  // If it cannot be announced, its deadline says that nobody has answered.
  request(self, state.parts->lan, at::fire::value,
          gossip_event{order_event, model::encode_content(event)})
      .then([](const error&) {}, [](caf::error&) {});
  return promise;
}

agent_reply give_order(agent_ptr self, const http::agent::order& asked) {
  open_order made;
  made.target = http::routes::target_of(asked);
  made.outcomes[asked.node];
  made.render = render_outcome;
  return announce_order(self, std::move(made));
}

http::rendered_ptr take_step(agent_ptr self,
                             const http::agent::order_step& step) {
  auto found = self->state.orders.find(step.id);
  auto unknown = http::error_reply(
      404, "No such operator command is pending for this node");
  if (found == self->state.orders.end())
    return unknown;
  auto& order = *found->second;
  auto own = order.outcomes.find(step.node);
  // Each node fetches it once, and then answers once.
  if (own == order.outcomes.end() || own->second.status != 0 ||
      own->second.is_fetched != (step.status != 0))
    return unknown;
  own->second = {true, step.status, step.body};
  auto told = std::make_shared<http::rendered>(*http::text_reply(order.target));
  told->headers = {{accessor_header, order.by.accessor},
                   {order_node_header, order.by.node},
                   {client_header, order.by.address}};
  if (step.status != 0 && --order.pending == 0)
    close_order(self, step.id);
  return told;
}

bool end_order_wait(agent_ptr self, std::uint64_t ticket) {
  for (auto& [id, one] : self->state.orders)
    if (one->ticket == ticket) {
      close_order(self, id);
      return true;
    }
  return false;
}

void on_order_event(agent_ptr self, const model::user_event& event) {
  auto& state = self->state;
  auto blank = event.payload.find(' ');
  if (blank == event.payload.npos || !state.parts->carrier)
    return;
  auto server = event.payload.substr(0, blank);
  auto node = event.payload.substr(blank + 1);
  // An order for several nodes is one for those with proxies.
  auto is_proxy = [](auto& one) {
    return !one.second.definition.service.kind.empty();
  };
  bool is_meant = node.empty()
                      ? std::ranges::any_of(state.local.services, is_proxy)
                      : node == state.local.node;
  auto leads = state.parts->readers->who_leads();
  if (!is_meant || std::ranges::count(leads->peer_addresses, server) == 0)
    return;
  auto path = http::routes::order_path + http::encode_query(event.id);
  call_server(self, server, path, {}, [=](const remote_reply& given) {
    if (given.status == 200)
      obey(self, server, path, given);
    else if (given.status == 403)
      log::warn("agent: failed to fetch an operator command, the agent token "
                "needs node:write: {}",
                given.body);
  });
}

} // namespace praetor::actors

#include "actors/agent/operator/execution.hpp"

#include "actors/agent/operator/commands.hpp"
#include "actors/base/log_line.hpp"
#include "actors/runtime/api_client.hpp"
#include "http/routes/orders.hpp"
#include "http/routes/router.hpp"
#include "http/uri.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

// Translates a command into the request that a local client would send.
result<http::agent_action> to_local_action(const agent_context& context,
                                           const local_summary& local,
                                           const http::agent::order& command) {
  using verb = http::agent::order::verb_of;
  auto& id = command.service_id;
  http::agent_action action;
  if (id.empty() && command.verb == verb::maintenance) {
    action.request =
        http::agent::node_maintenance{command.enable, command.reason};
    action.token = context.agent_token();
  } else if (id.empty() && context.config().server) {
    return fail(errc::conflict, "A running server cannot be removed remotely; "
                                "run 'praetor leave' on that server");
  } else if (id.empty()) {
    action.request = http::agent::leave{};
  } else if (!std::ranges::binary_search(local.service_ids, id)) {
    return fail(errc::conflict, "The agent on node \"" + context.node_name() +
                                    "\" has no service \"" + id + "\"");
  } else if (command.verb == verb::maintenance) {
    action.request =
        http::agent::service_maintenance{id, command.enable, command.reason};
  } else if (command.verb == verb::weights) {
    action.request = http::agent::set_weights{id, command.weights};
  } else {
    action.request = http::agent::deregister_service{id};
  }
  return action;
}

// Parses with the HTTP router, so that `block_endpoints` applies to commands.
result<http::agent_action> parse_command(const agent_context& context,
                                         const local_summary& local,
                                         const std::string& target) {
  http::request http_request;
  http_request.target = target;
  http::node_context node;
  node.blocked = context.config().http.block_endpoints;
  http::routed routed;
  if (http::read_target(http_request) &&
      http_request.policy().has(http::trait::node_command)) {
    http_request.method_text = http_request.match.row->operations[0].method;
    http_request.verb = http::method_named(http_request.method_text);
    routed = http::dispatch(http_request, node, {});
  }
  if (auto* action = std::get_if<http::agent_action>(&routed.what)) {
    if (auto* command = std::get_if<http::agent::order>(&action->request))
      return to_local_action(context, local, *command);
    if (std::holds_alternative<http::agent::list_proxies>(action->request))
      return *action;
  }
  return fail(errc::denied,
              "Endpoint is blocked by the configuration of node \"" +
                  context.node_name() + "\"");
}

// One announced command. Each asynchronous step captures a copy of this struct.
struct command_execution {
  caf::scheduled_actor* self;
  agent_context_ptr context;
  agent_actor agent;
  std::string server_address;
  std::string path; // of the command at the server

  void call_server(const std::string& query, std::string body,
                   const api_callback& done) const {
    auto server = caf::actor_cast<rpc_server_actor>(context->carrier->reach(
        server_address, rpc_server_name, io::priority::bulk));
    call_api(self, {server},
             {.method = "PUT",
              .target = path + query,
              .token = context->agent_token(),
              .node = context->node_name(),
              .body = std::move(body)},
             done);
  }

  void report(
      int status, std::string body,
      const std::function<void()>& done = [] {}) const {
    call_server("?status=" + std::to_string(status), std::move(body),
                [done](const http::api_response&) { done(); });
  }

  void execute(const http::api_response& command,
               const local_summary& local) const {
    auto action = parse_command(*context, local, command.body);
    if (!action)
      return report(action.failure().code == errc::denied ? 403 : 409,
                    action.failure().text);
    action->by = {command.header_value(accessor_header),
                  command.header_value(command_origin_header),
                  command.header_value(client_header)};
    if (!std::holds_alternative<http::agent::list_proxies>(action->request))
      log::info("agent: executing a remote operator command: request={} "
                "from={} at={}",
                command.body, action->by.address, action->by.node);
    // The node could not report after it has left, so it reports first.
    if (std::holds_alternative<http::agent::leave>(action->request))
      return report(200, {}, context->on_leave);
    request(self, agent, at::call::value, *std::move(action))
        .then(
            [*this](const http::rendered_ptr& response) {
              report(response->status,
                     response->body ? *response->body : std::string());
            },
            [*this](caf::error&) {
              report(503, "the agent is shutting down");
            });
  }

  void with_summary(std::function<void(const local_summary&)> done) const {
    request(self, agent, at::summary::value)
        .then(std::move(done), [](caf::error&) {}); // the agent has exited
  }

  // A request may fail while the connection to a distant server is opened.
  void fetch(int retries = 2) const {
    call_server({}, {}, [*this, retries](const http::api_response& command) {
      if (command.status == 200)
        with_summary([*this, command](const local_summary& local) {
          execute(command, local);
        });
      else if (command.status == 0 && retries > 0)
        fetch(retries - 1);
      else if (command.status == 403)
        log::warn("agent: failed to fetch an operator command, the agent token "
                  "needs node:write: {}",
                  command.body);
    });
  }
};

} // namespace

void execute_announced_command(caf::scheduled_actor* self,
                               const agent_context_ptr& context,
                               const agent_actor& agent,
                               const model::user_event& announcement) {
  auto separator = announcement.payload.find(' ');
  if (separator == std::string::npos || !context->carrier)
    return;
  auto server_address = announcement.payload.substr(0, separator);
  auto target_node = announcement.payload.substr(separator + 1);
  // Any member can gossip an event, so only known servers are contacted.
  auto leadership = context->published->raft.current_leadership();
  if (std::ranges::count(leadership->peer_addresses, server_address) == 0)
    return;
  command_execution execution{self, context, agent, server_address,
                              http::routes::order_path +
                                  http::encode_query(announcement.id)};
  if (target_node.empty()) // the command is for all nodes with proxies
    execution.with_summary([execution](const local_summary& local) {
      if (local.has_proxies)
        execution.fetch();
    });
  else if (target_node == context->node_name())
    execution.fetch();
}

} // namespace praetor::actors

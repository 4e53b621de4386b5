#include "actors/agent/operator/commands.hpp"

#include "actors/agent/operator/execution.hpp"
#include "actors/base/random.hpp"
#include "actors/config/advertised_ports.hpp"
#include "actors/config/node_settings.hpp"
#include "http/records/agent/connect.hpp"
#include "http/routes/orders.hpp"

namespace praetor::actors {
namespace {

// Does nothing if the command has completed already.
void complete_command(operator_commands_state& state, const std::string& id) {
  if (auto command = state.pending.extract(id))
    command.mapped().on_complete(command.mapped().results);
}

// Stores the command and announces it to the nodes in `command.results`.
// `respond` is used only to reject it.
void announce_command(operator_commands_ptr self, pending_command command,
                      const reply_callback& respond) {
  auto& state = self->state;
  if (command.results.empty())
    return command.on_complete({});
  command.lease = state.quota.acquire(command.client);
  if (!command.lease)
    return respond(
        http::error_reply(429, std::to_string(pending_commands_max) +
                                   " operator commands are already pending, "
                                   "which is the limit; retry later"));
  auto& config = state.context->config();
  model::user_event event;
  event.id = make_uuid();
  event.node_filter = command_node_filter;
  // The payload is "SERVER_ADDRESS NODE". NODE is empty for several targets.
  event.payload =
      advertised_server_address(config) + " " +
      (command.results.size() == 1 ? command.results.begin()->first : "");
  command.unreported = command.results.size();
  state.pending[event.id] = std::move(command);
  state.context->time->remind(self, command_timeout, at::expire::value,
                              event.id);
  // If the broadcast fails, the timeout reports that no node has responded.
  request(self, state.context->lan, at::fire::value,
          gossip_event{command_event_name, model::encode_content(event)})
      .then([](const error&) {}, [](caf::error&) {});
}

http::rendered_ptr node_command_response(const std::string& node,
                                         const command_result& result) {
  if (result.status == 200)
    return http::empty_reply(200);
  if (result.status != 0)
    return http::error_reply(result.status, result.body);
  return http::error_reply(
      503,
      "The agent on node \"" + node + "\" " +
          (result.is_fetched ? "received the command, but did not report the "
                               "result within 5 s"
                             : "did not respond within 5 s, so nothing was "
                               "changed. It may be down, or "
                               "lack an agent token with node:write"));
}

void issue_node_command(operator_commands_ptr self,
                        const authorized<http::agent::order>& call,
                        const reply_callback& respond) {
  pending_command command;
  command.target = http::routes::target_of(call.request);
  command.author = call.author;
  command.client = call.client();
  command.results.try_emplace(call.request.node);
  command.on_complete = [respond](const command_results& results) {
    auto& [node, result] = *results.begin();
    respond(node_command_response(node, result));
  };
  announce_command(self, std::move(command), respond);
}

// The proxies of a node that sent no list are taken from the catalog.
std::vector<http::agent_proxy_list>
proxy_lists_of(const command_results& results,
               const storage::catalog_table& catalog) {
  std::vector<http::agent_proxy_list> lists;
  for (auto& [node, result] : results) {
    auto& list = lists.emplace_back();
    if (result.status == 200)
      list.response_body = result.body;
    std::string reason =
        result.status == 0 ? "the proxy's agent did not respond" : result.body;
    for (auto& service : catalog.services_of_node(node))
      if (!service->kind.empty())
        list.fallback.push_back({node, &*service, "unknown", "", reason});
  }
  return lists;
}

void collect_proxy_lists(operator_commands_ptr self,
                         const authorized<http::agent::list_proxies>& call,
                         const reply_callback& respond) {
  auto snapshot = self->state.context->published->state.newest().shared();
  pending_command command;
  command.target = "/v1/agent/connect/proxies";
  command.author = call.author;
  command.client = call.client();
  for (auto& service : snapshot->catalog.proxies())
    if (!service->kind.empty())
      command.results.try_emplace(service->node);
  command.on_complete = [snapshot, pretty = call.pretty,
                         respond](const command_results& results) {
    respond(http::render_proxy_lists(proxy_lists_of(results, snapshot->catalog),
                                     pretty));
  };
  announce_command(self, std::move(command), respond);
}

// Each target node first fetches the command once and then reports once.
bool is_expected_step(const pending_command& command,
                      const http::agent::order_step& step) {
  auto result = command.results.find(step.node);
  bool is_report = step.status != 0;
  return result != command.results.end() && result->second.status == 0 &&
         result->second.is_fetched == is_report;
}

void on_command_step(operator_commands_ptr self,
                     const authorized<http::agent::order_step>& call,
                     const reply_callback& respond) {
  auto& step = call.request;
  auto found = self->state.pending.find(step.id);
  if (found == self->state.pending.end() ||
      !is_expected_step(found->second, step))
    return respond(http::error_reply(
        404, "No such operator command is pending for this node"));
  auto& command = found->second;
  command.results[step.node] = {true, step.status, step.body};
  auto response =
      std::make_shared<http::rendered>(*http::text_reply(command.target));
  response->headers = {{accessor_header, command.author.accessor},
                       {command_origin_header, command.author.node},
                       {client_header, command.author.address}};
  if (step.status != 0 && --command.unreported == 0)
    complete_command(self->state, step.id);
  respond(response);
}

} // namespace

operator_commands_actor::behavior_type
operator_commands(operator_commands_ptr self, agent_context_ptr context,
                  agent_actor agent) {
  self->state.context = std::move(context);
  self->state.agent = std::move(agent);
  return {
      api_handler(self, issue_node_command),
      api_handler(self, collect_proxy_lists),
      api_handler(self, on_command_step),
      [=](at::announce, const model::user_event& event) {
        execute_announced_command(self, self->state.context, self->state.agent,
                                  event);
      },
      [=](at::expire, const std::string& id) {
        complete_command(self->state, id);
      },
  };
}

} // namespace praetor::actors

// Looks at other nodes whose checks are repeated here. A server knows all; a
// client asks one, and waits there for a change.

#include "actors/agent/agent.hpp"

#include "actors/runtime/api_client.hpp"
#include "http/json/members.hpp"
#include "http/record_path.hpp"
#include "http/uri.hpp"
#include "protocol/base/errors.hpp"
#include "storage/state/acl/acl_access.hpp"

#include <boost/json.hpp>

namespace praetor::actors {
namespace {

// An alias repeats the output of other checks, so its token must read them.
result<agent::sight> look_here(const agent_state& state,
                               const agent::look& wanted) {
  // After a restart, the state may still lack the node or its recovery.
  const auto& published = *state.context->published;
  if (published.raft.recovered_index() > 0 &&
      !published.can_serve_stale_reads())
    return no_leader();
  auto newest = published.state.newest();
  auto* access = state.context->access;
  auto who =
      access ? access->rights_of(wanted.token, *newest) : model::rights();
  if (!who)
    return who.failure();
  auto visible =
      storage::visible_node(newest->catalog, wanted.node, who->get());
  if (!visible.node)
    return agent::sight();
  agent::seen_node found;
  for (auto& service : visible.services)
    found.services.push_back(service->id);
  for (auto& check : visible.checks)
    found.checks.push_back(*check);
  return agent::sight{std::move(found), 0};
}

result<agent::sight> sight_of(const http::api_response& response) {
  if (response.status == 404)
    return agent::sight{std::nullopt, response.index};
  auto found = response.decode(read_seen_node);
  if (!found)
    return found.failure();
  return agent::sight{*std::move(found), response.index};
}

void ask_server(agent_ptr self, const agent::look& wanted) {
  call_api(self, {self->state.context->cluster},
           {.target = "/v1/internal/ui/node/" + http::encode_name(wanted.node) +
                      "?index=" + std::to_string(wanted.index),
            .token = wanted.token,
            .node = self->state.local.node,
            .ticket = wanted.ticket},
           [self, ticket = wanted.ticket](const http::api_response& response) {
             self->state.core.on_seen(ticket, sight_of(response));
             carry_out(self);
           });
}

} // namespace

void look(agent_ptr self, const agent::look& asked) {
  auto& context = *self->state.context;
  if (!context.config().server)
    return ask_server(self, asked);
  ask_rights(self, {context.access, context.cluster, context.datacenters},
             asked.token, [=] {
               auto& state = self->state;
               state.core.on_seen(asked.ticket, look_here(state, asked));
               carry_out(self);
             });
}

result<std::optional<agent::seen_node>> read_seen_node(std::string_view body) {
  namespace json = boost::json;
  boost::system::error_code failed;
  auto whole = json::parse(json::string_view(body.data(), body.size()), failed);
  if (failed)
    return fail(errc::corrupt, "failed to read the aliased node: the server's "
                               "response is not valid JSON");
  if (whole.is_null())
    return std::optional<agent::seen_node>();
  agent::seen_node found;
  for (auto& one : http::items_of(http::member_of(whole, "Services")))
    found.services.push_back(http::text_of(one, "ID"));
  for (auto& one : http::items_of(http::member_of(whole, "Checks"))) {
    auto& made = found.checks.emplace_back();
    made.name = http::text_of(one, "Name");
    made.status = http::text_of(one, "Status");
    made.output = http::text_of(one, "Output");
    made.service_id = http::text_of(one, "ServiceID");
    made.type = http::text_of(one, "Type");
  }
  return std::optional(std::move(found));
}

} // namespace praetor::actors

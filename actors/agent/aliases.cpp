// Looks at other nodes whose checks are repeated here. A server knows all; a
// client asks one, and waits there for a change.

#include "actors/agent/agent.hpp"

#include "actors/runtime/caf/ask.hpp"
#include "http/record_path.hpp"
#include "http/uri.hpp"
#include "storage/state/acl_access.hpp"

#include <boost/json.hpp>

namespace praetor::actors {
namespace {

// An alias repeats the output of other checks, so its token must read them.
agent::sight look_here(const agent_state& state, const agent::look& wanted) {
  auto newest = state.context->published->state.newest();
  auto* access = state.context->access;
  auto who =
      access ? access->rights_of(wanted.token, *newest) : model::rights();
  if (!who)
    return {};
  auto visible =
      storage::visible_node(newest->catalog, wanted.node, who->get());
  if (!visible.node)
    return {true, std::nullopt, 0};
  agent::seen_node found;
  for (auto& service : visible.services)
    found.services.push_back(service->id);
  for (auto& check : visible.checks)
    found.checks.push_back(*check);
  return {true, std::move(found), 0};
}

agent::sight sight_of(const remote_reply& given) {
  if (given.failure.code != errc::ok)
    return {};
  if (given.status == 404)
    return {true, std::nullopt, given.source.index};
  if (given.status != 200)
    return {};
  auto found = read_seen_node(given.body);
  if (!found)
    return {};
  return {true, *std::move(found), given.source.index};
}

void ask_server(agent_ptr self, const agent::look& wanted) {
  auto& state = self->state;
  remote_request asked;
  asked.ticket = wanted.ticket;
  asked.node = state.local.node;
  asked.method = "GET";
  asked.target = "/v1/internal/ui/node/" + http::encode_name(wanted.node) +
                 "?index=" + std::to_string(wanted.index);
  asked.headers = {{"X-Consul-Token", wanted.token}};
  auto done = [self, ticket = wanted.ticket](agent::sight seen) {
    self->state.core.on_seen(ticket, std::move(seen));
    carry_out(self);
  };
  request(self, state.context->cluster, at::call::value, std::move(asked))
      .then([done](const remote_reply& given) { done(sight_of(given)); },
            [done](caf::error&) { done({}); });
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
  auto text = [](const json::value& of, const char* name) {
    auto* object = of.if_object();
    auto* field = object ? object->if_contains(name) : nullptr;
    auto* found = field ? field->if_string() : nullptr;
    return found ? std::string(*found) : std::string();
  };
  auto each = [&](const char* name, auto&& use) {
    auto* object = whole.if_object();
    auto* list = object ? object->if_contains(name) : nullptr;
    if (auto* all = list ? list->if_array() : nullptr)
      for (auto& one : *all)
        use(one);
  };
  agent::seen_node found;
  each("Services",
       [&](auto& one) { found.services.push_back(text(one, "ID")); });
  each("Checks", [&](auto& one) {
    auto& made = found.checks.emplace_back();
    made.name = text(one, "Name");
    made.status = text(one, "Status");
    made.output = text(one, "Output");
    made.service_id = text(one, "ServiceID");
    made.type = text(one, "Type");
  });
  return std::optional(std::move(found));
}

} // namespace praetor::actors

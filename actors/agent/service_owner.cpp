// Behind a load balancer, a request about a service may reach another agent
// than its registration did. The error then names the node that has the ID.

#include "actors/agent/agent.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/record_path.hpp"
#include "http/replies.hpp"
#include "http/uri.hpp"
#include "protocol/model/filter/filter_text.hpp"

namespace praetor::actors {
namespace {

// The error is certain, so it must not wait long for slow or absent servers.
constexpr span owner_lookup_wait = std::chrono::milliseconds(500);

void end_owner_lookup(agent_state& state, const std::string& node) {
  auto lookup = std::move(state.pending_owner_lookup);
  state.context->time->cancel(lookup->timeout);
  lookup->promise.deliver(
      node.empty()
          ? lookup->fallback
          : http::error_reply(
                404, "Unknown service ID \"" + lookup->id +
                         "\". The catalog has it on node \"" + node +
                         "\": send the request to that node's agent."));
}

// The request has the caller's token, so it reveals nothing that ACLs hide.
void read_instances_with_id(
    agent_ptr self, const std::string& path,
    const std::function<void(const boost::json::value&)>& done) {
  auto& lookup = *self->state.pending_owner_lookup;
  const auto filter = "ServiceID == " + model::quoted(lookup.id) +
                      " and Node != " + model::quoted(self->state.local.node);
  lookup.api.call(self, self->state.context->open_api_session,
                  {.target = path + "?filter=" + http::encode_query(filter),
                   .token = lookup.token},
                  [done](const http::api_response& response) {
                    auto body = http::parse_json(response.body);
                    done(response.is_ok() && body ? *body
                                                  : boost::json::value());
                  });
}

void read_owner_node(agent_ptr self, const boost::json::value& services) {
  const auto& names = http::fields_of(services);
  if (names.empty())
    return end_owner_lookup(self->state, {});
  read_instances_with_id(
      self, "/v1/catalog/service/" + http::encode_name(names.begin()->key()),
      [self](const boost::json::value& instances) {
        const auto found = http::items_of(instances);
        end_owner_lookup(self->state,
                         found.empty() ? "" : http::text_of(found[0], "Node"));
      });
}

} // namespace

agent_reply refuse_unknown_service(agent_ptr self, const std::string& id,
                                   const std::string& token,
                                   http::rendered_ptr fallback) {
  auto& state = self->state;
  // A lookup makes a server read all instances, so only one runs at a time.
  if (state.pending_owner_lookup || !state.context->open_api_session)
    return answer_now(self, std::move(fallback));
  auto promise = answer_later(self);
  const auto ticket = state.next_ticket++;
  state.pending_owner_lookup = std::make_unique<owner_lookup>(
      owner_lookup{.id = id,
                   .token = token,
                   .fallback = std::move(fallback),
                   .promise = promise,
                   .ticket = ticket,
                   .timeout = state.context->time->remind(
                       self, owner_lookup_wait, at::timeout::value, ticket),
                   .api = own_api()});
  read_instances_with_id(self, "/v1/catalog/services",
                         [self](const boost::json::value& services) {
                           read_owner_node(self, services);
                         });
  return promise;
}

void on_owner_lookup_timeout(agent_state& state, std::uint64_t ticket) {
  if (state.pending_owner_lookup &&
      state.pending_owner_lookup->ticket == ticket)
    end_owner_lookup(state, {});
}

} // namespace praetor::actors

#include "actors/acl/ask_rights.hpp"

#include "http/uri.hpp"
#include "protocol/base/duration.hpp"

namespace praetor::actors {

void ask_keeper(caf::scheduled_actor* self, const rights_source& with,
                api_request call, const api_callback& done) {
  PRAETOR_ASSERT(with.access);
  auto& primary = with.access->rules().primary;
  api_endpoint keeper{
      .router = with.datacenters,
      .datacenter = primary,
      .unreachable_text =
          "failed to resolve the ACL token: no server responded"};
  if (primary.empty())
    keeper.receiver = with.cluster;
  else if (!with.datacenters)
    return done({.body = "failed to resolve the ACL token: no path to the "
                         "primary datacenter " +
                         primary});
  call.node = with.access->rules().node;
  call_api(self, keeper, std::move(call), done);
}

void ask_rights(caf::scheduled_actor* self, const rights_source& with,
                const std::string& token, std::function<void()> then) {
  auto* access = with.access;
  if (!access || !access->must_ask(token))
    return then();
  auto target = "/v1/internal/acl/rules?datacenter=" +
                http::encode_query(access->rules().datacenter);
  const bool extends_cache =
      access->rules().while_down == down_policy::extend_cache;
  ask_keeper(
      self, with,
      {.target = target,
       .token = token,
       .copy = extends_cache ? copy_use::accepted : copy_use::kept},
      [access, token,
       then = std::move(then)](const http::api_response& response) {
        auto saved = response.header_value(saved_answer_header);
        auto lifetime = parse_duration(
            saved.empty() ? response.header_value(lifetime_header) : saved);
        access->learn(token,
                      response.is_ok() ? result(response.body)
                                       : response.failure(),
                      response.header_value(accessor_header),
                      lifetime ? std::optional(*lifetime) : std::nullopt,
                      response.header_value(user_header),
                      !response.header_value(local_token_header).empty());
        if (!saved.empty())
          access->doubt(token);
        then();
      });
}

} // namespace praetor::actors

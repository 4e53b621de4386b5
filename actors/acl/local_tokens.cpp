#include "actors/acl/local_tokens.hpp"

#include "actors/base/wall_clock.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/options.hpp"
#include "http/uri.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/base/errors.hpp"
#include "storage/state/acl/acl_access.hpp"

namespace praetor::actors {
namespace {

http::request credentials_of_call(const remote_request& call) {
  http::request parsed;
  parsed.headers = call.headers;
  if (auto mark = call.target.find('?'); mark != std::string::npos)
    http::parse_query(std::string_view(call.target).substr(mark + 1),
                      parsed.query);
  return parsed;
}

remote_request as_anonymous_call(remote_request call) {
  std::erase_if(call.headers, [](const http::header& header) {
    return equals_ignoring_case(header.name, "X-Consul-Token") ||
           equals_ignoring_case(header.name, "Authorization");
  });
  const auto parsed = credentials_of_call(call);
  if (!parsed.has_query("token"))
    return call;
  call.target.resize(call.target.find('?'));
  char separator = '?';
  for (const auto& [name, value] : parsed.query)
    if (name != "token")
      call.target += std::exchange(separator, '&') + http::encode_query(name) +
                     "=" + http::encode_query(value);
  return call;
}

// The token may have been too new for this server's state. Without token
// replication, only the primary knows that it is local.
void look_up_locality(const local_token_filter& filter,
                      const std::string& secret,
                      const std::function<void(bool)>& conclude) {
  if (const bool is_local = filter.is_local(secret);
      is_local || filter.primary.empty())
    return conclude(is_local);
  remote_request lookup;
  lookup.method = "GET";
  lookup.target = "/v1/acl/token/self";
  lookup.headers.push_back({"X-Consul-Token", secret});
  filter.send(filter.primary, lookup, [conclude](const remote_reply& reply) {
    auto token = http::parse_json(reply.body);
    conclude(reply.status == 200 && token && http::truth_of(*token, "Local"));
  });
}

} // namespace

bool local_token_filter::is_local(const std::string& secret) const {
  auto newest = node->state.newest();
  auto token = newest->acl.token_of_secret(secret);
  return token && token->local &&
         storage::is_valid_in(*token, datacenter, datacenter) &&
         (token->expires == 0 || token->expires > wall_now());
}

void local_token_filter::forward(const std::string& destination,
                                 remote_request call,
                                 const reply_handler& done) const {
  const auto secret = http::token_of(credentials_of_call(call));
  auto newest = node->state.newest();
  auto stored = newest->acl.token_of_secret(secret);
  // The primary needs the secret to resolve or log out a token that it stores.
  const bool is_for_issuer = destination == primary &&
                             policy_of(call).has(http::trait::needs_acls) &&
                             (!stored || !is_own_token(*stored));
  if (!is_for_issuer && is_local(secret))
    return send(destination, as_anonymous_call(std::move(call)), done);
  if (is_for_issuer || stored || secret.empty())
    return send(destination, std::move(call), done);
  auto original = std::make_shared<const remote_request>(call);
  send(destination, std::move(call), [=, *this](const remote_reply& reply) {
    if (reply.status != 403 || !is_token_not_found(reply.body))
      return done(reply);
    look_up_locality(*this, secret, [=, *this](bool retries) {
      if (retries)
        send(destination, as_anonymous_call(*original), done);
      else
        done(reply);
    });
  });
}

} // namespace praetor::actors

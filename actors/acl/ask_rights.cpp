#include "actors/acl/ask_rights.hpp"

#include "actors/runtime/caf/ask.hpp"
#include "http/uri.hpp"
#include "protocol/base/duration.hpp"

namespace praetor::actors {
namespace {

// What a server answered: the rules as text, or that there is no such token.
result<std::string> read_rights(const remote_reply& given) {
  if (given.failure.code != errc::ok)
    return given.failure;
  if (given.status == 200)
    return given.body;
  return fail(given.status == 403 ? errc::denied : errc::unavailable,
              given.body);
}

remote_request question(const access_rules& rules, const std::string& token) {
  remote_request asked;
  asked.node = rules.node;
  asked.method = "GET";
  asked.target = "/v1/internal/acl/rules?datacenter=" +
                 http::encode_query(rules.datacenter);
  asked.headers = {{"X-Consul-Token", token}};
  return asked;
}

} // namespace

void ask_keeper(caf::scheduled_actor* self, const rights_source& with,
                remote_request question,
                std::function<void(const remote_reply&)> then) {
  PRAETOR_ASSERT(with.access);
  auto fail_with = [then](std::string why) {
    remote_reply none;
    none.failure = fail(errc::unavailable, std::move(why));
    then(none);
  };
  auto failed = [=](caf::error&) {
    fail_with("failed to resolve the ACL token: no server responded");
  };
  auto& primary = with.access->rules().primary;
  if (primary.empty())
    request(self, with.cluster, at::call::value, std::move(question))
        .then(then, failed);
  else if (with.datacenters)
    request(self, with.datacenters, at::call::value, primary,
            std::move(question))
        .then(then, failed);
  else
    fail_with(
        "failed to resolve the ACL token: no path to the primary datacenter " +
        primary);
}

void ask_rights(caf::scheduled_actor* self, const rights_source& with,
                const std::string& token, std::function<void()> then) {
  auto* access = with.access;
  if (!access || !access->must_ask(token))
    return then();
  ask_keeper(
      self, with, question(access->rules(), token),
      [access, token, then = std::move(then)](const remote_reply& given) {
        auto lifetime = parse_duration(header_of(given, lifetime_header));
        access->learn(token, read_rights(given),
                      header_of(given, accessor_header),
                      lifetime ? std::optional(*lifetime) : std::nullopt);
        then();
      });
}

} // namespace praetor::actors

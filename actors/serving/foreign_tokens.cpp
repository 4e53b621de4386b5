// The primary datacenter handles the ACL requests that a secondary cannot serve
// itself. There, a local token is judged by the datacenter that forwarded it.

#include "actors/serving/execution.hpp"

namespace praetor::actors {
namespace {

// Reading one's own token and logging out need the secret and no permission, so
// these requests can run as anonymous ones.
void drop_token_of_self_service(http::action& action) {
  auto* read = std::get_if<http::read_action>(&action);
  if (read && read->query.kind == model::query_kind::acl_record &&
      read->query.acl == model::acl_kind::token_of_secret)
    read->options.token.clear();
  auto* write = std::get_if<http::write_action>(&action);
  auto* change =
      write ? std::get_if<model::acl_change>(&write->command) : nullptr;
  auto* removal =
      change ? std::get_if<model::acl_remove>(&change->what) : nullptr;
  if (removal && removal->what == model::acl_remove::kind::login_token)
    write->token.clear();
}

} // namespace

void execute_for_secondary(const open_request& call, const serving_parts& with,
                           http::action&& action, const std::string& token) {
  auto pending = std::make_shared<http::action>(std::move(action));
  when_fresh(call, with, {}, [=, &with] {
    auto newest = with.readers->newest();
    auto stored = newest->acl.token_of_secret(token);
    // A login needs no token, and ignores the one that it comes with.
    bool is_login = std::holds_alternative<http::acl_action>(*pending) &&
                    std::holds_alternative<http::acl::login>(
                        std::get<http::acl_action>(*pending).request);
    if (stored && stored->local && !is_login) {
      auto rules = storage::rules_of(newest->acl, token, call.acl_datacenter(),
                                     wall_now(), with.node_context->datacenter);
      if (!rules)
        return refuse(call, rules.failure());
      drop_token_of_self_service(*pending);
    }
    std::string no_body;
    execute(call, with, std::move(*pending), no_body);
  });
}

} // namespace praetor::actors

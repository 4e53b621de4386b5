#include "actors/acl/explain_access.hpp"

#include "http/records/acl/explanation.hpp"
#include "storage/state/acl/token_rules.hpp"

namespace praetor::actors {

http::rendered_ptr explain_access(const http::acl::explain& request,
                                  const http::acl_action& action,
                                  const storage::acl_table& table,
                                  const access_rules& settings,
                                  std::string datacenter) {
  if (datacenter.empty())
    datacenter = settings.datacenter;
  const auto& secret = action.options.token;
  auto token = request.accessor.empty()
                   ? table.token_of_secret(
                         secret.empty() ? model::anonymous_secret : secret)
                   : table.token(request.accessor);
  if (!token)
    return http::error_reply(404, "No token has this accessor ID");
  http::explained_access report{request.question, token->accessor, datacenter,
                                settings.allows_by_default};
  auto rules = storage::rules_of(table, token->secret, datacenter, wall_now(),
                                 settings.datacenter);
  if (rules) {
    auto compiled =
        settings.pool->compile(*std::move(rules), settings.allows_by_default);
    model::access_explainer explainer(compiled->authorizer,
                                      http::question_of(request.question));
    storage::rules_of(table, *token, datacenter, &explainer);
    report.explanation = std::move(explainer).finish();
  } else {
    report.token_error =
        storage::is_valid_in(*token, datacenter, settings.datacenter)
            ? "The token has expired."
            : "The token is local to another datacenter.";
  }
  return http::render_explanation(report, action.pretty);
}

} // namespace praetor::actors

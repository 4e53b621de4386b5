#include "actors/serving/secondary/acl_home.hpp"

#include "actors/serving/execution.hpp"
#include "http/options.hpp"

namespace praetor::actors {
namespace {

// Decides whether a secondary that owns its logins executes an action itself.
struct is_local_acl_action {
  const serving_parts* with;
  const storage::acl_table* table;

  static bool is_own(const model::acl_token_ptr& token) {
    return token && is_own_token(*token);
  }

  // The primary is more current, but does not know this datacenter's tokens.
  bool reads_replica(const http::read_options& options) const {
    auto caller = table->token_of_secret(options.token);
    return caller &&
           (caller->local || options.level == http::consistency::stale);
  }

  bool operator()(const http::read_action& read) const {
    const auto& query = read.query;
    switch (query.acl) {
    case model::acl_kind::auth_method:
    case model::acl_kind::binding_rule:
      return true;
    case model::acl_kind::token_of_secret:
      return table->token_of_secret(query.name) ||
             !rights_of(*with, query.name);
    case model::acl_kind::token:
      return query.kind == model::query_kind::acl_list ||
             is_own(table->token(query.name)) || reads_replica(read.options);
    default:
      return reads_replica(read.options);
    }
  }

  bool operator()(const http::acl_action& action) const {
    if (const auto* login = std::get_if<http::acl::login>(&action.request)) {
      auto method = table->auth_method(login->auth_method);
      return !method || method->token_locality != "global";
    }
    const auto* explain = std::get_if<http::acl::explain>(&action.request);
    return std::holds_alternative<http::acl::oidc_methods>(action.request) ||
           (explain != nullptr && is_own(table->token(explain->accessor))) ||
           reads_replica(action.options);
  }

  bool operator()(const http::write_action& write) const {
    return std::visit(*this, std::get<model::acl_change>(write.command).what);
  }

  bool operator()(const model::acl_token_put& put) const {
    using kind = model::acl_token_put::kind;
    return put.how == kind::create ||
           is_own(table->token(put.how == kind::clone ? put.source
                                                      : put.token.accessor));
  }

  bool operator()(const model::acl_remove& removal) const {
    using kind = model::acl_remove::kind;
    if (removal.what == kind::login_token)
      return is_own(table->token_of_secret(removal.id)) ||
             !rights_of(*with, removal.id);
    return removal.what != kind::token || is_own(table->token(removal.id));
  }

  // The router has forwarded all writes of global records.
  bool operator()(const auto& /*other*/) const { return true; }
};

http::read_options acl_action_options(const http::action& action) {
  http::read_options options;
  if (const auto* read = std::get_if<http::read_action>(&action))
    options = read->options;
  else if (const auto* write = std::get_if<http::write_action>(&action))
    options.token = write->token;
  return options;
}

} // namespace

void execute_at_acl_home(
    const open_request& to, const serving_parts& with, http::action action,
    const std::function<void(const http::forward_action&)>& forward) {
  auto send_to_primary = [forward, &with] {
    const auto& node = *with.node_context;
    if (auto primary = http::other_datacenter(node.primary_datacenter, node))
      forward(*primary);
  };
  auto options = acl_action_options(action);
  auto pending = std::make_shared<http::action>(std::move(action));
  auto decide = [=, &with] {
    auto newest = with.readers->newest().shared();
    const auto& table = newest->acl;
    // The first leader of a new datacenter is about to record its home.
    const bool is_new =
        table.changed() == 0 && !with.readers->source().gossip.is_upgraded();
    if ((!table.owns_logins() && !is_new) ||
        !std::visit(is_local_acl_action{&with, &table}, *pending))
      return send_to_primary();
    std::string no_body;
    execute(to, with, std::move(*pending), no_body);
  };
  when_known(to, with, options.token,
             [=, &with] { when_fresh(to, with, options, decide); });
}

} // namespace praetor::actors

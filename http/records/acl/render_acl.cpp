#include "http/records/acl/render_acl.hpp"

#include "http/auth/jwt.hpp"
#include "http/json/write.hpp"
#include "http/pattern.hpp"
#include "http/records/acl/decode_acl.hpp"
#include "http/records/acl/explanation.hpp"
#include "http/replies.hpp"
#include "protocol/model/acl/acl_rules.hpp"
#include "protocol/model/acl/permitted.hpp"

#include <algorithm>

namespace praetor::http {
namespace {

using model::access;
using model::resource;
using model::resource_named;

} // namespace

std::string authorization_fault(const acl::authorization& one) {
  auto what = resource_named(one.resource);
  if (!what)
    return "Invalid ACL resource requested: \"" + one.resource + "\"";
  auto question = question_of(one);
  bool needs_key = question.is_tree || question.wanted == access::list;
  bool is_known = question.wanted != access::unset &&
                  (!needs_key || *what == resource::key);
  if (is_known)
    return {};
  return "Invalid access level for " + one.resource +
         " resource: " + one.access;
}

rendered_ptr
render_authorizations(const model::authorizer& who,
                      const std::vector<acl::authorization>& wanted,
                      bool pretty) {
  std::string body;
  json_writer json(body, pretty);
  json.begin_array();
  for (auto& one : wanted) {
    json.begin_object();
    json.field("Resource", one.resource);
    if (!one.segment.empty())
      json.field("Segment", one.segment);
    json.field("Access", one.access);
    json.field("Allow", is_allowed(who, question_of(one)));
    json.end_object();
  }
  json.end_array();
  return json_reply(std::move(body), pretty);
}

rendered_ptr render_replication(const acl_replication& what, bool pretty) {
  auto time = [](wall_ns when) {
    return when == 0 ? std::string(no_time) : format_rfc3339(when);
  };
  std::string body;
  json_writer json(body, pretty);
  json.begin_object();
  json.field("Enabled", what.enabled);
  json.field("Running", what.running);
  json.field("SourceDatacenter", what.source);
  json.field("ReplicationType", what.enabled ? "tokens" : "");
  json.field("ReplicatedIndex", what.policies);
  json.field("ReplicatedRoleIndex", what.roles);
  json.field("ReplicatedTokenIndex", what.tokens);
  json.field("LastSuccess", time(what.last_success));
  json.field("LastError", time(what.last_error));
  json.field("LastErrorMessage", what.last_error_message);
  json.end_object();
  return json_reply(std::move(body), pretty);
}

rendered_ptr render_translation(const std::string& rules) {
  auto translated = model::translate_acl_rules(rules);
  if (!translated)
    return error_reply(400, "Bad request: " + translated.failure().text);
  if (translated->empty())
    return empty_reply(200);
  return error_reply(200, *std::move(translated)); // plain text, like errors
}

result<write_action>
accept_login(const acl::login& asked, const model::acl_auth_method& by,
             const std::vector<model::acl_binding_rule_ptr>& rules,
             const model::acl_identity& who, const std::string& datacenter,
             bool pretty) {
  auto bound = model::bind(rules, who, datacenter, compile_pattern);
  if (!bound)
    return bound.failure();
  model::acl_token_put change;
  change.how = model::acl_token_put::kind::login;
  change.ttl = by.max_token_ttl;
  // A token stays valid when the provider disables its user.
  if (change.ttl == span{} && by.type == model::oidc_method_type)
    change.ttl = std::chrono::hours(12);
  change.now = asked.now;
  for (auto& name : bound->roles)
    change.roles.push_back({{}, name});
  for (auto& name : bound->policies)
    change.policies.push_back({{}, name});
  auto& token = change.token;
  token.accessor = asked.accessor;
  token.secret = asked.secret;
  token.description = asked.description;
  token.auth_method = by.name;
  token.local = by.token_locality != "global";
  token.grants.services = std::move(bound->services);
  token.grants.nodes = std::move(bound->nodes);
  token.grants.templates = std::move(bound->templates);
  write_action out;
  out.command = model::acl_change{std::move(change)};
  out.response.pretty = pretty;
  read_action shown;
  shown.query.kind = model::query_kind::acl_record;
  shown.query.acl = model::acl_kind::token_of_secret;
  shown.query.name = asked.secret;
  shown.pretty = pretty;
  shown.is_allowed = true;
  out.response.shows = std::make_shared<const read_action>(std::move(shown));
  return out;
}

} // namespace praetor::http

#include "actors/leader/acl_copies.hpp"

#include "http/json/base64.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/records/acl/decode_acl.hpp"
#include "protocol/base/uuid.hpp"
#include "protocol/model/acl/acl_markers.hpp"
#include "protocol/model/acl/builtin_policies.hpp"
#include "protocol/model/acl/permitted.hpp"

namespace praetor::actors {
namespace {

std::string field_of(const std::string& body, std::string_view name) {
  auto value = http::parse_json(body);
  auto* object = value ? value->if_object() : nullptr;
  return object != nullptr ? http::text_at(*object, name) : "";
}

// No answer shows the type that the old interface has given a token, but the
// hash includes it.
std::string type_of(const http::token_request& given, const std::string& hash) {
  auto token = given.token;
  for (const auto& one : given.policies)
    token.grants.policies.push_back(one.id);
  for (const auto& one : given.roles)
    token.roles.push_back(one.id);
  for (const auto* type : {"", "client", "management"}) {
    token.type = type;
    if (http::encode_base64(storage::hash_of(token)) == hash)
      return type;
  }
  return "";
}

// Creates a token whose secret is no UUID. Only the old interface can, and it
// grants nothing here; an update brings the rights.
model::acl_token_put begin_token(const model::acl_token& wanted, wall_ns now) {
  model::acl_token_put made;
  made.how = model::acl_token_put::kind::legacy;
  made.token.accessor = wanted.accessor;
  made.token.secret = wanted.secret;
  made.token.type = "client";
  made.now = now;
  return made;
}

} // namespace

result<acl_changes> copy_acl_policy(const storage::acl_table& ours,
                                    const std::string& body) {
  auto given = http::read_acl_policy(body);
  if (!given)
    return given.failure();
  const bool exists = ours.policy(given->id) != nullptr;
  return acl_changes{{model::put_policy(*std::move(given), exists)}};
}

result<acl_changes> copy_acl_role(const storage::acl_table& ours,
                                  const std::string& body) {
  auto given = http::read_acl_role(body);
  if (!given)
    return given.failure();
  const bool exists = ours.role(given->role.id) != nullptr;
  return acl_changes{{model::acl_role_put{std::move(given->role),
                                          std::move(given->policies), exists}}};
}

result<acl_changes> copy_acl_token(const storage::acl_table& ours,
                                   const std::string& body,
                                   const std::string& datacenter) {
  using put = model::acl_token_put;
  auto given = http::read_acl_token(body);
  if (!given)
    return given.failure();
  auto& token = given->token;
  if (token.secret == model::hidden_secret)
    return fail(errc::denied, "acl.tokens.replication cannot read token "
                              "secrets: it needs acl = \"write\"");
  if (token.local)
    token.datacenter = datacenter;
  token.type = type_of(*given, field_of(body, "Hash"));
  auto made = parse_rfc3339(field_of(body, "CreateTime"));
  put change;
  change.now = made ? *made : 0;
  change.policies = std::move(given->policies);
  change.roles = std::move(given->roles);
  acl_changes found;
  bool exists = ours.token(token.accessor) != nullptr;
  if (!exists && token.secret == model::anonymous_secret) {
    found.push_back({model::acl_begin{"", "", change.now}});
    exists = true;
  } else if (!exists && !is_uuid(token.secret) && token.rules.empty()) {
    found.push_back({begin_token(token, change.now)});
    exists = true;
  }
  if (!token.rules.empty()) {
    change.how = put::kind::legacy;
    if (token.type.empty())
      token.type = "client";
  } else if (exists) {
    change.how = put::kind::update;
  } else if (!token.auth_method.empty()) {
    // A login whose roles were all deleted cannot be stored again.
    if (change.policies.empty() && change.roles.empty() &&
        token.grants == model::acl_grants())
      return found;
    change.how = put::kind::login;
  }
  change.token = std::move(token);
  found.push_back({std::move(change)});
  return found;
}

} // namespace praetor::actors

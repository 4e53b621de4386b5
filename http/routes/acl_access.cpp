// What /v1/acl/ has beside its records: logins, questions about rights, and
// the interface that came before.

#include "http/json/write.hpp"
#include "http/records/acl/decode_acl.hpp"
#include "http/records/acl/explanation.hpp"
#include "http/records/acl/render_acl.hpp"
#include "http/routes/acl.hpp"
#include "http/routes/acl_row.hpp"
#include "protocol/model/request_limits.hpp"

namespace praetor::http::routes {
namespace {

action acl_login(const call& c) {
  auto given = read_login(c.from.body);
  if (!given)
    return bad_request("Failed to decode request body: " +
                       given.failure().text);
  if (auto ok =
          check_limit(model::limit_on::map_entries, "Meta", given->meta.size());
      !ok)
    return refuse(413, ok.failure().text);
  acl::login out;
  out.auth_method = std::move(given->auth_method);
  out.bearer = std::move(given->bearer);
  out.description = "token created via login";
  if (!given->meta.empty()) {
    out.description += ": ";
    json_writer json(out.description);
    json.begin_object();
    for (auto& [key, value] : given->meta) {
      json.key_text(key);
      json.string(value);
    }
    json.end_object();
  }
  out.accessor = c.node.make_id();
  out.secret = c.node.make_id();
  out.now = c.node.wall_time();
  return acl_action{std::move(out), {}, pretty(c)};
}

action acl_logout(const call& c) {
  if (c.token.empty())
    return refuse(401, "Supplied token does not exist");
  return make_write(c, model::acl_remove{model::acl_remove::kind::login_token,
                                         c.token, c.token, 0});
}

// -- what is no record -------------------------------------------------------

// Other datacenters ask ours each time, unless they are told to keep a copy.
action acl_replication(const call& c) {
  if (auto other = other_datacenter(c.from, c.node))
    return *other;
  if (!c.node.copies_acl)
    return reply(render_replication({}, pretty(c)));
  return acl_action{acl::replication{}, {}, pretty(c)};
}

action acl_translate(const call& c) {
  return acl_action{acl::translate{c.from.body}, {}, pretty(c)};
}

action acl_translate_token(const call& c) {
  auto asked = read_one(c, model::acl_kind::token, c.rest, "Missing token ID");
  if (auto* out = std::get_if<read_action>(&asked))
    out->form = read_form::rules;
  return asked;
}

action acl_authorize(const call& c) {
  // Policies and tokens can be limited to one datacenter.
  if (auto other = other_datacenter(c.from, c.node))
    return *other;
  auto given = read_authorizations(c.from.body);
  if (!given)
    return bad_request("Failed to decode request body: " +
                       given.failure().text);
  if (given->size() > authorizations_max)
    return bad_request("Refusing to process more than " +
                       std::to_string(authorizations_max) +
                       " authorizations at once");
  for (auto& one : *given)
    if (auto fault = authorization_fault(one); !fault.empty())
      return bad_request(fault);
  return acl_action{acl::authorize{*std::move(given)}, {}, pretty(c)};
}

action acl_explain(const call& c) {
  auto value = [&](const char* name) {
    return std::string(c.from.query_value(name));
  };
  acl::explain request{value("accessor"),
                       {value("resource"), value("name"), value("access")}};
  // A script with an unset variable must not get its own token explained.
  if (c.from.has_query("accessor") && request.accessor.empty())
    return bad_request("Missing token ID in ?accessor");
  if (auto fault = authorization_fault(request.question); !fault.empty())
    return bad_request(fault);
  auto question = question_of(request.question);
  if (static_cast<std::size_t>(question.what) >= model::named_resources &&
      !question.name.empty())
    return bad_request("The resource " + value("resource") + " has no names");
  return acl_action{std::move(request), {}, pretty(c)};
}

action acl_own_rules(const call& c) {
  if (!c.node.copies_acl)
    if (auto other = other_datacenter(c.node.primary_datacenter, c.node))
      return *other;
  std::string datacenter(c.from.query_value("datacenter"));
  return acl_action{
      acl::own_rules{datacenter.empty() ? c.node.datacenter : datacenter},
      {},
      pretty(c)};
}

// -- the old interface
// ---------------------------------------------------------

action put_legacy(const call& c, model::acl_token token, std::string source) {
  model::acl_token_put change;
  change.how = model::acl_token_put::kind::legacy;
  change.source = std::move(source);
  change.now = c.node.wall_time();
  token.accessor = c.node.make_id();
  if (token.secret.empty())
    token.secret = c.node.make_id();
  auto secret = token.secret;
  change.token = std::move(token);
  auto out = make_write(c, std::move(change));
  out.response.reply = write_reply::session;
  out.response.session_id = std::move(secret);
  return out;
}

action acl_legacy_put(const call& c) {
  auto given = read_legacy_token(c.from.body);
  if (!given)
    return decode_failed(given.failure());
  if (given->secret.empty() && c.from.path.ends_with("/update"))
    return refuse(400, "ACL ID must be set");
  return put_legacy(c, *std::move(given), {});
}

action acl_legacy_clone(const call& c) {
  if (c.rest.empty())
    return refuse(400, "Missing ACL");
  return put_legacy(c, {}, std::string(c.rest));
}

action acl_legacy_destroy(const call& c) {
  if (c.rest.empty())
    return refuse(400, "Missing ACL");
  return remove(c, model::acl_remove::kind::legacy_token, "");
}

action acl_legacy_info(const call& c) {
  if (c.rest.empty())
    return refuse(400, "Missing ACL");
  return read_one(c, model::acl_kind::legacy_token, c.rest, "");
}

action acl_legacy_list(const call& c) {
  return read_list(c, model::acl_kind::legacy_token);
}

constexpr auto acl_access_rows = std::to_array({
    acl_row("/v1/acl/clone/{name}", acl_legacy_clone, preset::acl_api, "PUT",
            "Clone a legacy token"),
    acl_row("/v1/acl/create", acl_legacy_put, preset::acl_api, "PUT",
            "Create a legacy token"),
    acl_row("/v1/acl/destroy/{name}", acl_legacy_destroy, preset::acl_api,
            "PUT", "Delete a legacy token", "boolean"),
    route("/v1/acl/explain", acl_explain, preset::acl_api,
          {{"GET", "Explain which rule decides an access of a token", "object",
            "accessor,access,resource,name,dc", "", "401,404"}}),
    acl_row("/v1/acl/info/{name}", acl_legacy_info, preset::acl_api, "GET",
            "Read a legacy token", "array"),
    acl_row("/v1/acl/list", acl_legacy_list, preset::acl_api, "GET",
            "List legacy tokens", "array"),
    acl_row("/v1/acl/login", acl_login,
            preset::acl_api.with(body_class::credentials, trait::login), "POST",
            "Log in with an auth method"),
    acl_row("/v1/acl/logout", acl_logout,
            preset::acl_api.with(body_class::credentials), "POST",
            "Log out and revoke the login token", "boolean"),
    acl_row("/v1/acl/replication", acl_replication, preset::local_acl_api,
            "GET", "Read the ACL replication status"),
    acl_row("/v1/acl/rules/translate", acl_translate,
            preset::acl_api.with(body_class::acl_read), "POST",
            "Translate legacy rules to the current syntax", "text"),
    acl_row("/v1/acl/rules/translate/{name}", acl_translate_token,
            preset::acl_api, "GET",
            "Translate a legacy token's rules to the current syntax", "text"),
    acl_row("/v1/acl/update", acl_legacy_put, preset::acl_api, "PUT",
            "Update a legacy token"),
    route("/v1/internal/acl/authorize", acl_authorize,
          preset::standard.with(trait::no_dc_alias, trait::needs_acls),
          {{"POST", "Check whether the token has specific permissions", "array",
            "dc", "object", "401,404"}}),
    acl_row("/v1/internal/acl/rules", acl_own_rules,
            preset::standard.with(trait::unlimited, trait::no_dc_alias,
                                  trait::needs_acls),
            "GET", "Read the merged ACL rules of the token", "text"),
});

} // namespace

const route_rows acl_access_routes = acl_access_rows;

} // namespace praetor::http::routes

// acl token create, read, update, clone, delete and list, and acl bootstrap.

#include "http/cli/acl/acl_grants.hpp"
#include "http/cli/commands.hpp"
#include "http/cli/text.hpp"
#include "protocol/health/wording.hpp"

#include <boost/json.hpp>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

constexpr const char* token_id_help =
    "Accessor ID or unique accessor ID prefix of the token.";

std::string token_path(const std::string& accessor) {
  return acl_tokens.path + "/" + accessor;
}

} // namespace

int acl_bootstrap(call& c) {
  presentation how;
  how.declare(c.flags, false);
  auto api = c.begin();
  if (!api)
    return api.exit_code();
  auto made = fetch(*api, api->write("PUT", "/v1/acl/bootstrap"));
  if (!made)
    return c.refuse("Failed ACL bootstrapping: " + made.failure().text);
  return show_record(c, acl_tokens, how, laid_out(token_layout, *made));
}

int acl_token_create(call& c) {
  presentation how;
  grants given;
  std::string description;
  std::string id;
  std::string secret;
  bool is_local = false;
  span lifetime{0};
  how.declare(c.flags);
  given.declare(c.flags, true);
  c.flags.text("description", description, "Description of the token.");
  c.flags.text("accessor", id,
               "UUID to use as the accessor ID. Defaults to a random UUID.");
  c.flags.text("secret", secret,
               "UUID to use as the secret ID. Defaults to a random UUID.");
  c.flags.boolean("local", is_local,
                  "Create a token that is valid only in this datacenter.");
  c.flags.duration("expires-ttl", lifetime,
                   "Time after which the token expires.");
  auto api = c.begin([&] {
    return given.empty()
               ? "Cannot create a token without specifying -policy-name, "
                 "-policy-id, -role-name, -role-id, -service-identity, or "
                 "-node-identity at least once"
               : "";
  });
  if (!api)
    return api.exit_code();
  json::object token{{"Description", description},
                     {"AccessorID", id},
                     {"SecretID", secret},
                     {"Local", is_local}};
  if (lifetime.count() > 0)
    token["ExpirationTTL"] = lifetime.count();
  if (auto ok = add_grants(*api, given, {}, token); !ok)
    return c.refuse(ok.failure().text);
  auto made = write_record(*api, acl_tokens, acl_tokens.path, token);
  if (!made)
    return c.refuse("Failed to create new token: " + made.failure().text);
  return show_record(c, acl_tokens, how, *made);
}

int acl_token_read(call& c) {
  presentation how;
  std::string id;
  bool is_own = false;
  how.declare(c.flags);
  c.flags.text("id", id, token_id_help);
  c.flags.boolean("self", is_own,
                  "Read the token that authenticates this request.");
  auto api = c.begin([&] {
    return id.empty() && !is_own ? "Must specify the -id parameter" : "";
  });
  if (!api)
    return api.exit_code();
  if (is_own) {
    auto own = require_record(*api, acl_tokens, token_path("self"));
    return own ? show_record(c, acl_tokens, how, *own)
               : c.refuse("Error reading token: " + own.failure().text);
  }
  auto whole = chosen_id(c, *api, acl_tokens, id);
  if (!whole)
    return 1;
  auto token = require_record(*api, acl_tokens, token_path(*whole));
  if (!token)
    return c.refuse("Error reading token " + health::quote(*whole) + ": " +
                    token.failure().text);
  return show_record(c, acl_tokens, how, *token);
}

int acl_token_update(call& c) {
  presentation how;
  grants given;
  kept_grants kept;
  std::string id;
  std::string description;
  bool renews = false;
  how.declare(c.flags);
  given.declare(c.flags, true);
  c.flags.text("id", id, token_id_help);
  c.flags.text("description", description, "Description of the token.");
  c.flags.boolean("merge-policies", kept.policies,
                  "Add to the existing policies instead of replacing them.");
  c.flags.boolean("merge-roles", kept.roles,
                  "Add to the existing roles instead of replacing them.");
  c.flags.boolean(
      "merge-service-identities", kept.services,
      "Add to the existing service identities instead of replacing them.");
  c.flags.boolean(
      "merge-node-identities", kept.nodes,
      "Add to the existing node identities instead of replacing them.");
  c.flags.boolean("upgrade-legacy", renews,
                  "Replace the rules of a legacy token with the specified "
                  "policies. The secret ID does not change.");
  auto api = c.begin([&] {
    return id.empty() ? "Cannot update a token without specifying the -id "
                        "parameter"
                      : "";
  });
  if (!api)
    return api.exit_code();
  auto whole = chosen_id(c, *api, acl_tokens, id);
  if (!whole)
    return 1;
  auto old = require_record(*api, acl_tokens, token_path(*whole));
  if (!old)
    return c.refuse("Error when retrieving current token: " +
                    old.failure().text);
  auto token = old->get_object();
  if (renews && text_of(*old, "Rules").empty())
    return c.refuse("Can't use -upgrade-legacy on a non-legacy token");
  if (renews)
    token.erase("Rules");
  if (!description.empty())
    token["Description"] = description;
  if (auto ok = add_grants(*api, given, kept, token); !ok)
    return c.refuse(ok.failure().text);
  auto made = write_record(*api, acl_tokens, token_path(*whole), token);
  if (!made)
    return c.refuse("Failed to update token " + *whole + ": " +
                    made.failure().text);
  return show_record(c, acl_tokens, how, *made);
}

int acl_token_clone(call& c) {
  presentation how;
  std::string id;
  std::string description;
  how.declare(c.flags, false);
  c.flags.text("id", id, token_id_help);
  c.flags.text("description", description, "Description of the new token.");
  auto api = c.begin([&] {
    return id.empty() ? "Cannot update a token without specifying the -id "
                        "parameter"
                      : "";
  });
  if (!api)
    return api.exit_code();
  auto whole = chosen_id(c, *api, acl_tokens, id);
  if (!whole)
    return 1;
  auto ask = api->write("PUT", token_path(*whole) + "/clone");
  ask.body = compact(json::object{{"Description", description}}) + "\n";
  auto made = fetch(*api, ask);
  if (!made)
    return c.refuse("Error cloning token: " + made.failure().text);
  return show_record(c, acl_tokens, how, laid_out(token_layout, *made));
}

int acl_token_delete(call& c) {
  std::string id;
  c.flags.text("id", id, token_id_help);
  auto api = c.begin(
      [&] { return id.empty() ? "Must specify the -id parameter" : ""; });
  if (!api)
    return api.exit_code();
  auto whole = chosen_id(c, *api, acl_tokens, id);
  return whole ? delete_record(c, *api, acl_tokens, *whole) : 1;
}

int acl_token_list(call& c) {
  return list_records(c, acl_tokens);
}

} // namespace praetor::http::cli

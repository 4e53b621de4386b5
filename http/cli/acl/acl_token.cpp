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

void declare_accessor(flag_set& flags, std::string& id) {
  flags.text("accessor-id", id, token_id_help);
  flags.text("id", id, "Older name of -accessor-id.");
  flags.excludes("id", {"accessor-id"});
}

void declare_merges(flag_set& flags, kept_grants& kept) {
  flags.boolean("merge-policies", kept.policies,
                "Add to the existing policies instead of replacing them.");
  flags.boolean("merge-roles", kept.roles,
                "Add to the existing roles instead of replacing them.");
  flags.boolean(
      "merge-service-identities", kept.services,
      "Add to the existing service identities instead of replacing them.");
  flags.boolean(
      "merge-node-identities", kept.nodes,
      "Add to the existing node identities instead of replacing them.");
}

// It must follow the declaration of the -append flags.
void declare_no_merge(flag_set& flags, bool& drops_links) {
  flags.boolean("no-merge", drops_links,
                "Remove all policies, roles, identities and templated "
                "policies that are not specified.");
  for (const auto& [name, declared] : flags.all())
    if (name.starts_with("append-"))
      flags.excludes("no-merge", {name});
  flags.excludes("no-merge",
                 {"merge-policies", "merge-roles", "merge-service-identities",
                  "merge-node-identities"});
}

// The kinds of links that no flag replaces.
kept_grants with_unnamed(kept_grants kept, const grants& replacing) {
  kept.policies |= !replacing.has_policies();
  kept.roles |= !replacing.has_roles();
  kept.services |= replacing.services.empty();
  kept.nodes |= replacing.nodes.empty();
  return kept;
}

// In Consul's form with -id, a script revokes links by omitting them. It must
// not succeed if they stay.
status check_omitted_links(const json::value& token, const grants& replacing,
                           const grants& appended, kept_grants merged,
                           bool adds_links) {
  const auto unnamed = with_unnamed({}, replacing);
  const bool omits_identities = !adds_links || !replacing.empty();
  for (const auto& [field, is_omitted] :
       {std::pair("Policies",
                  unnamed.policies && !merged.policies && !adds_links),
        std::pair("Roles", unnamed.roles && !merged.roles && !adds_links),
        std::pair("ServiceIdentities", unnamed.services && !merged.services &&
                                           omits_identities &&
                                           appended.services.empty()),
        std::pair("NodeIdentities", unnamed.nodes && !merged.nodes &&
                                        omits_identities &&
                                        appended.nodes.empty())})
    if (is_omitted && !items_of(member_of(token, field)).empty())
      return bad_input(std::string("The token has ") + field +
                       " that no flag names. Nothing was changed.\nTo keep "
                       "them, use -accessor-id instead of -id. To remove them, "
                       "add -no-merge.");
  return {};
}

status update_grants(const client::client& api, const grants& replacing,
                     const grants& appended, const kept_grants& kept,
                     json::object& token) {
  if ((replacing.has_policies() && appended.has_policies()) ||
      (replacing.has_roles() && appended.has_roles()) ||
      (!replacing.services.empty() && !appended.services.empty()) ||
      (!replacing.nodes.empty() && !appended.nodes.empty()))
    return bad_input("Cannot combine a flag that replaces policies, roles or "
                     "identities with its -append- variant");
  auto ok = add_grants(api, replacing, kept, token);
  return ok ? add_grants(api, appended, {true, true, true, true}, token) : ok;
}

// The secret in the file that the argument names; empty without an argument.
result<std::string> bootstrap_secret(call& c) {
  if (c.arguments().empty())
    return std::string();
  const auto& file = c.arguments().front();
  auto secret = argument_word(file == "-" ? file : "@" + file, c.to.in);
  if (secret && secret->empty())
    return bad_input("the input is empty");
  return secret;
}

std::string token_path(const std::string& accessor) {
  return acl_tokens.path + "/" + accessor;
}

} // namespace

int acl_bootstrap(call& c) {
  acl_command acl(c, acl_tokens, false);
  auto api = c.begin([&] { return c.excess(1); });
  if (!api)
    return api.exit_code();
  auto secret = bootstrap_secret(c);
  if (!secret)
    return c.refuse("Error reading provided token", secret);
  auto request = api->write("PUT", "/v1/acl/bootstrap");
  if (!secret->empty())
    request.body = compact(json::object{{"BootstrapSecret", *secret}});
  auto token = fetch(*api, request);
  if (!token)
    return c.refuse("Failed ACL bootstrapping", token);
  int code = acl.show(laid_out(token_layout, *token));
  if (!secret->empty() && text_of(*token, "SecretID") != *secret)
    return c.refuse("The server is an older Consul, which ignored the "
                    "provided secret. Save the SecretID above.");
  return code;
}

int acl_token_create(call& c) {
  acl_command acl(c, acl_tokens);
  acl.allow_repetition("-accessor, or else this -description,");
  grants given;
  template_grants templates;
  std::string description;
  std::string id;
  std::string secret;
  bool is_local = false;
  span lifetime{0};
  given.declare(c.flags, true);
  templates.declare(c);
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
    if (lifetime < span{})
      return "The value of -expires-ttl must not be negative";
    return given.empty() && templates.empty()
               ? "Cannot create a token without specifying -policy-name, "
                 "-policy-id, -role-name, -role-id, -service-identity, "
                 "-node-identity, -templated-policy, or -templated-policy-file "
                 "at least once"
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
  if (auto ok = templates.apply(token); !ok)
    return c.refuse(ok.failure().text);
  return acl.create(*api, token);
}

int acl_token_read(call& c) {
  acl_command acl(c, acl_tokens);
  std::string id;
  bool is_own = false;
  bool is_expanded = false;
  declare_accessor(c.flags, id);
  c.flags.boolean(
      "expanded", is_expanded,
      "Include the rules of all policies, roles and identities of the token.");
  c.flags.boolean("self", is_own,
                  "Read the token that authenticates this request.");
  auto api = c.begin([&] {
    if (is_own && is_expanded)
      return "Cannot use both -expanded and -self. Instead, use -expanded and "
             "-accessor-id.";
    return id.empty() && !is_own ? "Must specify the -accessor-id parameter"
                                 : "";
  });
  if (!api)
    return api.exit_code();
  if (is_own) {
    auto own = require_record(*api, acl_tokens, token_path("self"));
    return own ? acl.show(*own) : c.refuse("Error reading token", own);
  }
  auto whole = chosen_id(c, *api, acl_tokens, id);
  if (!whole)
    return 1;
  auto request = api->write("GET", token_path(*whole));
  request.add_if(is_expanded, "expanded", "true");
  request.add_if(!is_expanded, "user");
  auto token = fetch(*api, request);
  if (!token)
    return c.refuse("Error reading token " + health::quote(*whole), token);
  return is_expanded ? show_expanded_token(acl, *token)
                     : acl.show(laid_out(token_layout, *token));
}

int acl_token_update(call& c) {
  acl_command acl(c, acl_tokens);
  grants given;
  template_grants templates{.is_update = true};
  grants appended;
  kept_grants kept;
  std::string id;
  std::string older_id;
  std::string description;
  bool renews = false;
  given.declare(c.flags, true);
  templates.declare(c);
  appended.declare(c.flags, true, true);
  c.flags.text("accessor-id", id, token_id_help);
  c.flags.text("id", older_id,
               "Older form of -accessor-id. It fails if the token has a kind "
               "of links that is neither specified nor merged.");
  c.flags.excludes("id", {"accessor-id"});
  bool drops_links = false;
  declare_no_merge(c.flags, drops_links);
  c.flags.text("description", description, "Description of the token.");
  declare_merges(c.flags, kept);
  c.flags.boolean("upgrade-legacy", renews,
                  "Replace the rules of a legacy token with the specified "
                  "policies. The secret ID does not change.");
  auto api = c.begin([&] {
    return id.empty() && older_id.empty()
               ? "Cannot update a token without specifying the -accessor-id "
                 "parameter"
               : "";
  });
  if (!api)
    return api.exit_code();
  auto whole = chosen_id(c, *api, acl_tokens, id.empty() ? older_id : id);
  if (!whole)
    return 1;
  auto old = require_record(*api, acl_tokens, token_path(*whole));
  if (!old)
    return c.refuse("Error when retrieving current token", old);
  auto token = old->get_object();
  if (renews && text_of(*old, "Rules").empty())
    return c.refuse("Can't use -upgrade-legacy on a non-legacy token");
  if (renews)
    token.erase("Rules");
  if (c.flags.was_given("description"))
    token["Description"] = description;
  if (drops_links)
    token.erase("TemplatedPolicies");
  else if (id.empty())
    if (auto ok = check_omitted_links(*old, given, appended, kept,
                                      !appended.empty() || !templates.empty());
        !ok)
      return c.refuse(ok.failure().text);
  if (auto ok =
          update_grants(*api, given, appended,
                        drops_links ? kept : with_unnamed(kept, given), token);
      !ok)
    return c.refuse(ok.failure().text);
  if (auto ok = templates.apply(token); !ok)
    return c.refuse(ok.failure().text);
  auto made = write_record(*api, acl_tokens, token_path(*whole), token);
  if (!made)
    return c.refuse("Failed to update token " + *whole, made);
  return acl.show(*made);
}

int acl_token_clone(call& c) {
  acl_command acl(c, acl_tokens, false);
  std::string id;
  std::string description;
  declare_accessor(c.flags, id);
  c.flags.text("description", description, "Description of the new token.");
  auto api = c.begin(required_flag(
      id, "Cannot update a token without specifying the -accessor-id "
          "parameter"));
  if (!api)
    return api.exit_code();
  auto whole = chosen_id(c, *api, acl_tokens, id);
  if (!whole)
    return 1;
  auto ask = api->write("PUT", token_path(*whole) + "/clone");
  ask.body = compact(json::object{{"Description", description}}) + "\n";
  auto made = fetch(*api, ask);
  if (!made)
    return c.refuse("Error cloning token", made);
  return acl.show(laid_out(token_layout, *made));
}

int acl_token_delete(call& c) {
  std::string id;
  declare_accessor(c.flags, id);
  return delete_record(c, acl_tokens, "Must specify the -accessor-id parameter",
                       id);
}

int acl_token_list(call& c) {
  return list_records(c, acl_tokens);
}

} // namespace praetor::http::cli

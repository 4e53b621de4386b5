// acl policy create, read, update, delete and list.

#include "http/cli/acl/acl.hpp"
#include "http/cli/commands.hpp"
#include "http/cli/text.hpp"
#include "protocol/health/wording.hpp"
#include "protocol/model/acl/acl_rules.hpp"

#include <boost/json.hpp>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

constexpr const char* rules_help =
    "Policy rules: a string, @FILE, or - for standard input.";

/// The flags -id and -name, which choose a policy.
struct policy_choice {
  std::string id;
  std::string name;

  void declare(flag_set& to) {
    to.text("id", id, "ID or unique ID prefix of the policy.");
    to.text("name", name, "Name of the policy.");
  }
  bool empty() const { return id.empty() && name.empty(); }
};

constexpr const char* no_choice =
    "Must specify either the -id or -name parameters";

result<std::string> rules_of(call& c, const client::client& api,
                             const std::string& rules, const std::string& token,
                             bool is_secret) {
  if (token.empty())
    return argument_text(rules, c.to.in);
  if (!rules.empty())
    return bad_input("Cannot specify both -rules and -from-token");
  auto id = argument_word(token, c.to.in);
  if (!id)
    return fail(errc::io, "Invalid -from-token value: " + id.failure().text);
  auto old = legacy_rules(api, *id, is_secret);
  return old ? model::translate_acl_rules(*old) : old;
}

json::object own_policy(const json::value& policy) {
  json::object out;
  for (const char* name : {"ID", "Name", "Description", "Datacenters", "Rules"})
    out[name] = member_of(policy, name);
  return out;
}

} // namespace

int acl_policy_create(call& c) {
  acl_command acl(c, acl_policies);
  acl.allow_repetition("name");
  std::string name;
  std::string description;
  std::string rules;
  std::string token;
  bool is_secret = false;
  std::vector<std::string> datacenters;
  c.flags.text("name", name, "Name of the policy. Required.");
  c.flags.text("description", description, "Description of the policy.");
  c.flags.text("rules", rules, rules_help);
  c.flags.text("from-token", token,
               "Accessor ID of a legacy token to take the rules from: a "
               "string, @FILE, or - for standard input.");
  c.flags.boolean(
      "token-secret", is_secret,
      "Treat -from-token as a secret ID instead of an accessor ID.");
  c.flags.needs("token-secret", {"from-token"});
  c.flags.texts(
      "valid-datacenter", datacenters,
      "Datacenter in which the policy is valid. Defaults to all datacenters.");
  if (auto code = c.parse())
    return *code;
  if (name.empty())
    return c.misuse("Missing require '-name' flag");
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  auto text = rules_of(c, *api, rules, token, is_secret);
  if (!text)
    return c.refuse("Error loading rules", text);
  json::object policy{
      {"Name", name}, {"Description", description}, {"Rules", *text}};
  if (!datacenters.empty())
    policy["Datacenters"] = json::array(datacenters.begin(), datacenters.end());
  return acl.create(*api, policy);
}

int acl_policy_read(call& c) {
  acl_command acl(c, acl_policies);
  policy_choice which;
  which.declare(c.flags);
  auto api = c.begin([&] { return which.empty() ? no_choice : ""; });
  if (!api)
    return api.exit_code();
  auto id = chosen_id(c, *api, acl_policies, which.id, which.name);
  if (!id)
    return 1;
  auto policy =
      require_record(*api, acl_policies, acl_policies.path + "/" + *id);
  if (!policy)
    return c.refuse("Error reading policy " + health::quote(*id), policy);
  return acl.show(*policy);
}

int acl_policy_update(call& c) {
  acl_command acl(c, acl_policies);
  std::string id;
  std::optional<std::string> name;
  std::optional<std::string> description;
  std::optional<std::string> rules;
  std::vector<std::string> datacenters;
  bool replaces = false;
  c.flags.text("id", id, "ID or unique ID prefix of the policy.");
  c.flags.text("name", name,
               "Name of the policy. With -id, renames the policy.");
  c.flags.text("description", description, "Description of the policy.");
  c.flags.text("rules", rules, rules_help);
  c.flags.texts("valid-datacenter", datacenters,
                "Datacenter in which the policy is valid.");
  c.flags.boolean("no-merge", replaces,
                  "Reset the fields that are not specified instead of keeping "
                  "their current values.");
  auto api = c.begin(
      [&] { return id.empty() && name.value_or("").empty() ? no_choice : ""; });
  if (!api)
    return api.exit_code();
  auto whole = chosen_id(c, *api, acl_policies, id, name.value_or(""));
  if (!whole)
    return 1;
  auto text = argument_text(rules.value_or(""), c.to.in);
  if (!text)
    return c.refuse("Error loading data source", text);
  if (rules && text->empty() && !replaces)
    return c.refuse("The rules are empty. Is a variable unset? To remove all "
                    "rules, pass -rules='# none'.");
  json::object policy{{"ID", *whole}};
  if (!replaces) {
    auto old =
        require_record(*api, acl_policies, acl_policies.path + "/" + *whole);
    if (!old)
      return c.refuse("Error reading policy " + health::quote(*whole), old);
    policy = own_policy(*old);
  }
  if (name)
    policy["Name"] = *name;
  if (description)
    policy["Description"] = *description;
  if (rules)
    policy["Rules"] = *text;
  if (!datacenters.empty())
    policy["Datacenters"] = json::array(datacenters.begin(), datacenters.end());
  return acl.update(*api, *whole, policy);
}

int acl_policy_delete(call& c) {
  policy_choice which;
  which.declare(c.flags);
  return delete_record(c, acl_policies, no_choice, which.id, which.name);
}

int acl_policy_list(call& c) {
  return list_records(c, acl_policies);
}

} // namespace praetor::http::cli

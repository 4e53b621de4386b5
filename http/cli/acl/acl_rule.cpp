// acl binding-rule create, read, update, delete and list.

#include "http/cli/acl/acl.hpp"
#include "http/cli/acl/template_flags.hpp"
#include "http/cli/commands.hpp"
#include "http/cli/text.hpp"
#include "protocol/health/wording.hpp"
#include "protocol/model/acl/acl.hpp"

#include <boost/json.hpp>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

constexpr const char* rule_id_help =
    "ID or unique ID prefix of the binding rule. Required.";

/// The flags that create and update share.
struct rule_settings {
  std::string description;
  std::optional<std::string> selector;
  std::optional<std::string> type;
  std::string name;
  json::object variables;

  /// Sets `BindType` and `BindVars`. The server rejects a wrong combination.
  void bind(json::object& rule) const {
    if (type && !type->empty())
      rule["BindType"] = *type;
    else if (!rule.contains("BindType"))
      rule["BindType"] = "service";
    if (!variables.empty())
      rule["BindVars"] = variables;
    else if (rule["BindType"] != model::template_bind_type)
      rule.erase("BindVars");
  }

  void declare(call& c) {
    auto& to = c.flags;
    to.text("description", description, "Description of the binding rule.");
    to.text("selector", selector,
            "Expression that the verified identity attributes of a login must "
            "match. Without a selector, the rule applies to every login.");
    to.text("bind-type", type,
            "Type of the binding: service, node, role, policy or "
            "templated-policy. A new rule defaults to service.");
    to.text(
        "bind-name", name,
        "Name of the service, node, role, policy or template to bind. ${...} "
        "interpolates a verified identity attribute.");
    declare_template_variable(
        c, "bind-vars", '=', variables,
        "Variable of the templated policy, as name=VALUE. ${...} interpolates "
        "a verified identity attribute. Repeat the flag for each variable of a "
        "custom template.");
  }
};

} // namespace

int acl_rule_create(call& c) {
  acl_command acl(c, acl_binding_rules);
  rule_settings given;
  std::string method;
  given.declare(c);
  c.flags.text("method", method,
               "Name of the auth method that the rule applies to. Required.");
  if (auto code = c.parse())
    return *code;
  if (method.empty())
    return c.misuse("Missing required '-method' flag");
  if (given.type == "")
    return c.misuse("Missing required '-bind-type' flag");
  if (given.name.empty())
    return c.misuse("Missing required '-bind-name' flag");
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  json::object rule{{"Description", given.description},
                    {"AuthMethod", method},

                    {"BindName", given.name},
                    {"Selector", given.selector.value_or("")}};
  given.bind(rule);
  return acl.create(*api, rule);
}

int acl_rule_read(call& c) {
  acl_command acl(c, acl_binding_rules);
  std::string id;
  c.flags.text("id", id, rule_id_help);
  auto api = c.begin(required_flag(id, "Must specify the -id parameter."));
  if (!api)
    return api.exit_code();
  auto whole = chosen_id(c, *api, acl_binding_rules, id);
  return whole ? acl.read(*api, *whole) : 1;
}

int acl_rule_update(call& c) {
  acl_command acl(c, acl_binding_rules);
  rule_settings given;
  std::string id;
  bool replaces = false;
  given.declare(c);
  c.flags.text("id", id, rule_id_help);
  c.flags.boolean("no-merge", replaces,
                  "Reset the fields that are not specified instead of keeping "
                  "their current values.");
  auto api = c.begin(required_flag(
      id, "Cannot update a binding rule without specifying the -id parameter"));
  if (!api)
    return api.exit_code();
  auto whole = chosen_id(c, *api, acl_binding_rules, id);
  if (!whole)
    return 1;
  auto old = acl.current(*api, *whole);
  if (!old)
    return c.refuse(old.failure().text);
  if (replaces && given.type == "")
    return c.misuse("Missing required '-bind-type' flag");
  if (replaces && given.name.empty())
    return c.misuse("Missing required '-bind-name' flag");
  json::object rule{{"ID", *whole},
                    {"AuthMethod", text_of(*old, "AuthMethod")}};
  if (!replaces)
    rule = old->get_object();
  if (replaces || c.flags.was_given("description"))
    rule["Description"] = given.description;
  given.bind(rule);
  if (!given.name.empty())
    rule["BindName"] = given.name;
  if (given.selector) // an empty one is a choice, too
    rule["Selector"] = *given.selector;
  return acl.update(*api, *whole, rule);
}

int acl_rule_delete(call& c) {
  std::string id;
  c.flags.text("id", id, rule_id_help);
  return delete_record(c, acl_binding_rules, "Must specify the -id parameter",
                       id);
}

int acl_rule_list(call& c) {
  std::string method;
  c.flags.text("method", method, "List only the rules of this auth method.");
  return list_records(c, acl_binding_rules, method);
}

} // namespace praetor::http::cli

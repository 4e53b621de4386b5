// Lays out the five kinds of ACL records as text.

#include "http/cli/acl/acl.hpp"
#include "http/cli/acl/template_flags.hpp"
#include "http/cli/text.hpp"
#include "protocol/base/strings.hpp"

#include <boost/json.hpp>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

// The columns in which values begin, equal to Consul's.
constexpr std::size_t token_column = 18;
constexpr std::size_t method_column = 15;
constexpr std::size_t other_column = 14;
constexpr std::size_t entry_indent = 3;

/// "2020-01-02T03:04:05.5Z" as Go prints a time: "2020-01-02 03:04:05.5 +0000
/// UTC".
std::string go_time(std::string text) {
  auto day_end = text.find('T');
  if (day_end == std::string::npos)
    return text;
  text[day_end] = ' ';
  if (text.back() == 'Z')
    return text.substr(0, text.size() - 1) + " +0000 UTC";
  auto zone = text.find_last_of("+-");
  auto offset = text.substr(zone, 3) + text.substr(text.size() - 2);
  return text.substr(0, zone) + " " + offset + " " + offset;
}

std::string joined(const json::value& words) {
  return join_with(strings_of(words), ", ");
}

/// The items of a member, after a heading if there are any.
std::vector<json::value> add_section(sheet& to, const json::value& record,
                                     const char* member, const char* title) {
  auto items = items_of(member_of(record, member));
  if (!items.empty())
    to.heading(title);
  return items;
}

void add_links(sheet& to, const json::value& record, const char* member) {
  for (const auto& link : add_section(to, record, member, member))
    to.item(text_of(link, "ID") + " - " + text_of(link, "Name"));
}

void add_identities_and_templates(sheet& to, const json::value& record) {
  for (const auto& service :
       add_section(to, record, "ServiceIdentities", "Service Identities"))
    to.item(text_of(service, "ServiceName") + " (" + describe_scope(service) +
            ")");
  for (const auto& node :
       add_section(to, record, "NodeIdentities", "Node Identities"))
    to.item(text_of(node, "NodeName") +
            " (Datacenter: " + text_of(node, "Datacenter") + ")");
  for (const auto& link :
       add_section(to, record, "TemplatedPolicies", "Templated Policies")) {
    to.item(text_of(link, "TemplateName"));
    for (const auto& variable :
         describe_variables(member_of(link, "TemplateVariables")))
      to.item("   " + variable);
    to.item("   " + describe_scope(link));
  }
}

/// Begins with the member `key`: as the title of a list entry, or as a line.
sheet keyed_sheet(const json::value& record, const char* key, acl_view view,
                  std::size_t column = other_column) {
  auto to =
      view.is_entry ? sheet(other_column, entry_indent) : sheet(column, 0);
  if (view.is_entry)
    to.text = text_of(record, key) + ":\n";
  else
    to.line(key, text_of(record, key));
  return to;
}

/// The lines with which policies and roles begin.
sheet named_sheet(const json::value& record, acl_view view) {
  auto to = keyed_sheet(record, view.is_entry ? "Name" : "ID", view);
  const char* second = view.is_entry ? "ID" : "Name";
  to.line(second, text_of(record, second));
  to.line_unless_empty("Namespace", text_of(record, "Namespace"));
  to.line("Description", text_of(record, "Description"));
  return to;
}

std::string describe_token(const json::value& token, acl_view view) {
  sheet to(token_column, 0);
  auto yes_or_no = [&](const char* member) {
    return member_of(token, member) == true ? "true" : "false";
  };
  to.line("AccessorID", text_of(token, "AccessorID"));
  to.line("SecretID", text_of(token, "SecretID"));
  to.line_unless_empty("Name", text_of(token, "Name"));
  to.line_unless_empty("Namespace", text_of(token, "Namespace"));
  to.line("Description", text_of(token, "Description"));
  to.line("Local", yes_or_no("Local"));
  to.line_unless_empty("Auth Method", text_of(token, "AuthMethod"));
  to.line_unless_empty("User", text_of(token, "User"));
  to.line("Create Time", go_time(text_of(token, "CreateTime")));
  to.line_unless_empty("Expiration Time",
                       go_time(text_of(token, "ExpirationTime")));
  if (view.is_entry)
    to.line("Legacy", yes_or_no("Legacy"));
  if (view.with_meta)
    to.meta(token, true);
  add_links(to, token, "Policies");
  add_links(to, token, "Roles");
  add_identities_and_templates(to, token);
  if (auto rules = text_of(token, "Rules"); !rules.empty() && !view.is_entry)
    to.text += "Rules:\n" + rules + "\n";
  return to.text;
}

std::string describe_policy(const json::value& policy, acl_view view) {
  auto to = named_sheet(policy, view);
  to.line("Datacenters", joined(member_of(policy, "Datacenters")));
  if (view.with_meta)
    to.meta(policy, true);
  return to.text + (view.is_entry ? "" : "Rules:\n" + text_of(policy, "Rules"));
}

std::string describe_role(const json::value& role, acl_view view) {
  auto to = named_sheet(role, view);
  if (view.with_meta)
    to.meta(role, true);
  add_links(to, role, "Policies");
  add_identities_and_templates(to, role);
  return to.text;
}

std::string describe_method(const json::value& method, acl_view view) {
  auto to = keyed_sheet(method, "Name", view, method_column);
  to.line("Type", text_of(method, "Type"));
  to.line_unless_empty("Namespace", text_of(method, "Namespace"));
  to.line_unless_empty("DisplayName", text_of(method, "DisplayName"));
  to.line("Description", text_of(method, "Description"));
  if (!view.is_entry) {
    to.line_unless_empty("MaxTokenTTL", text_of(method, "MaxTokenTTL"));
    to.line_unless_empty("TokenLocality", text_of(method, "TokenLocality"));
    for (const auto& rule :
         add_section(to, method, "NamespaceRules", "NamespaceRules")) {
      to.item("Selector:      " + text_of(rule, "Selector"));
      to.item("BindNamespace: " + text_of(rule, "BindNamespace"));
    }
  }
  if (view.with_meta)
    to.meta(method, false);
  if (!view.is_entry)
    to.text += "Config:\n" + indented(member_of(method, "Config"), "  ");
  return to.text;
}

std::string describe_rule(const json::value& rule, acl_view view) {
  auto to = keyed_sheet(rule, "ID", view);
  to.line_unless_empty("Namespace", text_of(rule, "Namespace"));
  for (const char* name : {"AuthMethod", "Description", "BindType", "BindName"})
    to.line(name, text_of(rule, name));
  auto variables = describe_variables(member_of(rule, "BindVars"));
  if (!variables.empty())
    to.line("BindVars", "");
  for (const auto& variable : variables)
    to.item("  - " + variable);
  to.line("Selector", text_of(rule, "Selector"));
  if (view.with_meta)
    to.meta(rule, false);
  return to.text;
}

} // namespace

std::string describe_scope(const json::value& link) {
  auto datacenters = joined(member_of(link, "Datacenters"));
  return "Datacenters: " + (datacenters.empty() ? "all" : datacenters);
}

const acl_kind acl_tokens{
    "token",          "/v1/acl/token",
    "/v1/acl/tokens", "AccessorID",
    token_layout,     token_entry_layout,
    describe_token,   "\n",
    "anonymous",      "00000000-0000-0000-0000-000000000002"};

const acl_kind acl_policies{"policy",
                            "/v1/acl/policy",
                            "/v1/acl/policies",
                            "ID",
                            policy_layout,
                            policy_entry_layout,
                            describe_policy,
                            "",
                            "global-management",
                            "00000000-0000-0000-0000-000000000001"};

const acl_kind acl_roles{"role",      "/v1/acl/role", "/v1/acl/roles", "ID",
                         role_layout, role_layout,    describe_role};

const acl_kind acl_auth_methods{
    "auth method",  "/v1/acl/auth-method", "/v1/acl/auth-methods",
    "Name",         auth_method_layout,    auth_method_entry_layout,
    describe_method};

const acl_kind acl_binding_rules{
    "binding rule", "/v1/acl/binding-rule", "/v1/acl/binding-rules",
    "ID",           binding_rule_layout,    binding_rule_layout,
    describe_rule};

} // namespace praetor::http::cli

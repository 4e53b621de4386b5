// Lays out the five kinds of ACL records as text.

#include "http/cli/acl/acl.hpp"
#include "http/cli/text.hpp"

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
  std::string out;
  for (const auto& word : items_of(words))
    if (auto* text = word.if_string())
      out += (out.empty() ? "" : ", ") + std::string(*text);
  return out;
}

void add_links(sheet& to, const json::value& record, const char* member,
               const char* title) {
  auto links = items_of(member_of(record, member));
  if (!links.empty())
    to.heading(title);
  for (const auto& link : links)
    to.item(text_of(link, "ID") + " - " + text_of(link, "Name"));
}

void add_services(sheet& to, const json::value& record) {
  auto services = items_of(member_of(record, "ServiceIdentities"));
  if (!services.empty())
    to.heading("Service Identities");
  for (const auto& service : services)
    to.item(text_of(service, "ServiceName") + " (" + describe_scope(service) +
            ")");
}

void add_templates(sheet& to, const json::value& record) {
  auto links = items_of(member_of(record, "TemplatedPolicies"));
  if (!links.empty())
    to.heading("Templated Policies");
  for (const auto& link : links) {
    to.item(text_of(link, "TemplateName"));
    auto variable = text_of(member_of(link, "TemplateVariables"), "Name");
    if (!variable.empty())
      to.item("   Name: " + variable);
    to.item("   " + describe_scope(link));
  }
}

void add_nodes(sheet& to, const json::value& record) {
  auto nodes = items_of(member_of(record, "NodeIdentities"));
  if (!nodes.empty())
    to.heading("Node Identities");
  for (const auto& node : nodes)
    to.item(text_of(node, "NodeName") +
            " (Datacenter: " + text_of(node, "Datacenter") + ")");
}

void add_token(sheet& to, const json::value& token, bool with_meta,
               bool is_entry) {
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
  to.line("Create Time", go_time(text_of(token, "CreateTime")));
  to.line_unless_empty("Expiration Time",
                       go_time(text_of(token, "ExpirationTime")));
  if (is_entry)
    to.line("Legacy", yes_or_no("Legacy"));
  if (with_meta)
    to.meta(token, true);
  add_links(to, token, "Policies", "Policies");
  add_links(to, token, "Roles", "Roles");
  add_services(to, token);
  add_nodes(to, token);
  add_templates(to, token);
}

std::string describe_token(const json::value& token, bool with_meta) {
  sheet out(token_column, 0);
  add_token(out, token, with_meta, false);
  if (auto rules = text_of(token, "Rules"); !rules.empty())
    out.text += "Rules:\n" + rules + "\n";
  return out.text;
}

std::string describe_token_entry(const json::value& token, bool with_meta) {
  sheet out(token_column, 0);
  add_token(out, token, with_meta, true);
  return out.text;
}

void add_policy(sheet& to, const json::value& policy, bool with_meta) {
  to.line_unless_empty("Namespace", text_of(policy, "Namespace"));
  to.line("Description", text_of(policy, "Description"));
  to.line("Datacenters", joined(member_of(policy, "Datacenters")));
  if (with_meta)
    to.meta(policy, true);
}

std::string describe_policy(const json::value& policy, bool with_meta) {
  sheet out(other_column, 0);
  out.line("ID", text_of(policy, "ID"));
  out.line("Name", text_of(policy, "Name"));
  add_policy(out, policy, with_meta);
  return out.text + "Rules:\n" + text_of(policy, "Rules");
}

std::string describe_policy_entry(const json::value& policy, bool with_meta) {
  sheet out(other_column, entry_indent);
  out.line("ID", text_of(policy, "ID"));
  add_policy(out, policy, with_meta);
  return text_of(policy, "Name") + ":\n" + out.text;
}

void add_role(sheet& to, const json::value& role, bool with_meta) {
  to.line_unless_empty("Namespace", text_of(role, "Namespace"));
  to.line("Description", text_of(role, "Description"));
  if (with_meta)
    to.meta(role, true);
  add_links(to, role, "Policies", "Policies");
  add_services(to, role);
  add_nodes(to, role);
  add_templates(to, role);
}

std::string describe_role(const json::value& role, bool with_meta) {
  sheet out(other_column, 0);
  out.line("ID", text_of(role, "ID"));
  out.line("Name", text_of(role, "Name"));
  add_role(out, role, with_meta);
  return out.text;
}

std::string describe_role_entry(const json::value& role, bool with_meta) {
  sheet out(other_column, entry_indent);
  out.line("ID", text_of(role, "ID"));
  add_role(out, role, with_meta);
  return text_of(role, "Name") + ":\n" + out.text;
}

std::string describe_method(const json::value& method, bool with_meta) {
  sheet out(method_column, 0);
  out.line("Name", text_of(method, "Name"));
  out.line("Type", text_of(method, "Type"));
  out.line_unless_empty("Namespace", text_of(method, "Namespace"));
  out.line_unless_empty("DisplayName", text_of(method, "DisplayName"));
  out.line("Description", text_of(method, "Description"));
  out.line_unless_empty("MaxTokenTTL", text_of(method, "MaxTokenTTL"));
  out.line_unless_empty("TokenLocality", text_of(method, "TokenLocality"));
  auto rules = items_of(member_of(method, "NamespaceRules"));
  if (!rules.empty())
    out.heading("NamespaceRules");
  for (const auto& rule : rules) {
    out.item("Selector:      " + text_of(rule, "Selector"));
    out.item("BindNamespace: " + text_of(rule, "BindNamespace"));
  }
  if (with_meta)
    out.meta(method, false);
  out.heading("Config");
  return out.text + indented(member_of(method, "Config"), "  ");
}

std::string describe_method_entry(const json::value& method, bool with_meta) {
  sheet out(other_column, entry_indent);
  out.line("Type", text_of(method, "Type"));
  out.line_unless_empty("Namespace", text_of(method, "Namespace"));
  out.line_unless_empty("DisplayName", text_of(method, "DisplayName"));
  out.line("Description", text_of(method, "Description"));
  if (with_meta)
    out.meta(method, false);
  return text_of(method, "Name") + ":\n" + out.text;
}

void add_rule(sheet& to, const json::value& rule, bool with_meta) {
  to.line_unless_empty("Namespace", text_of(rule, "Namespace"));
  for (const char* name : {"AuthMethod", "Description", "BindType", "BindName"})
    to.line(name, text_of(rule, name));
  auto variable = text_of(member_of(rule, "BindVars"), "Name");
  if (!variable.empty()) {
    to.line("BindVars", "");
    to.item("  - Name: " + variable);
  }
  to.line("Selector", text_of(rule, "Selector"));
  if (with_meta)
    to.meta(rule, false);
}

std::string describe_rule(const json::value& rule, bool with_meta) {
  sheet out(other_column, 0);
  out.line("ID", text_of(rule, "ID"));
  add_rule(out, rule, with_meta);
  return out.text;
}

std::string describe_rule_entry(const json::value& rule, bool with_meta) {
  sheet out(other_column, entry_indent);
  add_rule(out, rule, with_meta);
  return text_of(rule, "ID") + ":\n" + out.text;
}

} // namespace

std::string describe_scope(const json::value& link) {
  auto datacenters = joined(member_of(link, "Datacenters"));
  return "Datacenters: " + (datacenters.empty() ? "all" : datacenters);
}

const acl_kind acl_tokens{"token",
                          "/v1/acl/token",
                          "/v1/acl/tokens",
                          "AccessorID",
                          token_layout,
                          token_entry_layout,
                          describe_token,
                          describe_token_entry,
                          "\n",
                          "anonymous",
                          "00000000-0000-0000-0000-000000000002"};

const acl_kind acl_policies{"policy",
                            "/v1/acl/policy",
                            "/v1/acl/policies",
                            "ID",
                            policy_layout,
                            policy_entry_layout,
                            describe_policy,
                            describe_policy_entry,
                            "",
                            "global-management",
                            "00000000-0000-0000-0000-000000000001"};

const acl_kind acl_roles{"role",        "/v1/acl/role",     "/v1/acl/roles",
                         "ID",          role_layout,        role_layout,
                         describe_role, describe_role_entry};

const acl_kind acl_auth_methods{
    "auth method",   "/v1/acl/auth-method", "/v1/acl/auth-methods",
    "Name",          auth_method_layout,    auth_method_entry_layout,
    describe_method, describe_method_entry};

const acl_kind acl_binding_rules{
    "binding rule", "/v1/acl/binding-rule", "/v1/acl/binding-rules",
    "ID",           binding_rule_layout,    binding_rule_layout,
    describe_rule,  describe_rule_entry};

} // namespace praetor::http::cli

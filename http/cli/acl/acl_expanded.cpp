// Prints a token with the rules behind each of its links, in Consul's layout.

#include "http/cli/acl/acl.hpp"
#include "http/cli/acl/template_flags.hpp"
#include "http/cli/text.hpp"
#include "http/records/acl/templated_policies.hpp"
#include "protocol/health/wording.hpp"

#include <boost/json.hpp>

#include <sstream>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

class expansion_printer {
public:
  explicit expansion_printer(const json::value& token) : token_(token) {}

  std::string print() && {
    print_grants(token_, 0);
    for (const auto& link : section(token_, "Roles", "Roles:", 0)) {
      auto role = linked("ExpandedRoles", link);
      line(1, "Role Name: " + text_of(role, "Name"));
      line(2, "ID: " + text_of(role, "ID"));
      line(2, "Description: " + text_of(role, "Description"));
      print_grants(role, 2);
    }
    line(0, "=== End of Authorizer Layer 0: Token ===");
    line(0, "=== Start of Authorizer Layer 2: Agent Configuration Defaults "
            "(Inherited) ===");
    line(0, "Description: Settings of the agent that resolved the token");
    line(0, "Resolved By Agent: " +
                health::quote(text_of(token_, "ResolvedByAgent")));
    line(0, "");
    line(0, "Default Policy: " + text_of(token_, "AgentACLDefaultPolicy"));
    line(1, "Description: Applies if no rule matches (acl.default_policy)");
    line(0, "");
    line(0, "Down Policy: " + text_of(token_, "AgentACLDownPolicy"));
    line(1, "Description: Applies if no server can resolve the token "
            "(acl.down_policy)");
    return std::move(text_);
  }

private:
  void line(std::size_t depth, std::string_view content) {
    text_ += std::string(depth, '\t') + printable(content) + '\n';
  }

  // Returns the links in `member`, after printing a heading if there are any.
  std::vector<json::value> section(const json::value& record,
                                   const char* member, const char* heading,
                                   std::size_t depth) {
    auto links = items_of(member_of(record, member));
    if (!links.empty())
      line(depth, heading);
    return links;
  }

  json::value linked(const char* member, const json::value& link) const {
    if (const auto* records = member_of(token_, member).if_array())
      for (const auto& record : *records)
        if (member_of(record, "ID") == member_of(link, "ID"))
          return record;
    return link;
  }

  void print_rules(const std::string& description, const std::string& rules,
                   std::size_t depth) {
    line(depth, "Description: " + description);
    line(depth, "Rules:");
    std::istringstream lines(rules);
    for (std::string rule; std::getline(lines, rule);)
      if (auto tabs = rule.find_first_not_of('\t'); tabs != std::string::npos)
        line(depth + 1 + tabs, rule.substr(tabs));
    line(0, "");
  }

  void print_template(const std::string& name, const std::string& variable,
                      std::size_t depth) {
    if (auto policy =
            synthetic_policy({name, model::template_variables{variable}}))
      print_rules(policy->description, policy->rules, depth);
  }

  // Only its description ties a synthetic policy to its link.
  void print_custom_template(const std::string& name,
                             const json::value& variables, std::size_t depth) {
    model::template_variables values{text_of(variables, "Name")};
    for (const auto& field : fields_of(variables))
      if (field.key() != "Name")
        values.others[field.key()] = text_of(variables, field.key());
    auto description = synthetic_description({name, values});
    if (const auto* policies = member_of(token_, "ExpandedPolicies").if_array())
      for (const auto& policy : *policies)
        if (text_of(policy, "Description") == description)
          return print_rules(description, text_of(policy, "Rules"), depth);
  }

  void print_grants(const json::value& record, std::size_t depth) {
    for (const auto& link : section(record, "Policies", "Policies:", depth)) {
      auto policy = linked("ExpandedPolicies", link);
      line(depth + 1, "Policy Name: " + text_of(policy, "Name"));
      line(depth + 2, "ID: " + text_of(policy, "ID"));
      print_rules(text_of(policy, "Description"), text_of(policy, "Rules"),
                  depth + 2);
    }
    for (const auto& identity :
         section(record, "ServiceIdentities", "Service Identities:", depth)) {
      auto name = text_of(identity, "ServiceName");
      line(depth + 1, "Name: " + name + " (" + describe_scope(identity) + ")");
      print_template(model::service_template, name, depth + 2);
    }
    for (const auto& identity :
         section(record, "NodeIdentities", "Node Identities:", depth)) {
      auto name = text_of(identity, "NodeName");
      line(depth + 1, "Name: " + name + " (Datacenter: " +
                          text_of(identity, "Datacenter") + ")");
      print_template(model::node_template, name, depth + 2);
    }
    for (const auto& link :
         section(record, "TemplatedPolicies", "Templated Policies:", depth)) {
      const auto& variables = member_of(link, "TemplateVariables");
      auto name = text_of(link, "TemplateName");
      line(depth + 1, name);
      for (const auto& variable : describe_variables(variables))
        line(depth + 2, variable);
      line(depth + 2, describe_scope(link));
      if (model::is_custom_template(name))
        print_custom_template(name, variables, depth + 2);
      else
        print_template(name, text_of(variables, "Name"), depth + 2);
    }
  }

  const json::value& token_;
  std::string text_;
};

} // namespace

int show_expanded_token(const acl_command& acl, const json::value& response) {
  auto token = laid_out(token_layout, response);
  auto expanded = laid_out(token_expansion_layout, response);
  for (const auto& field : token)
    expanded[field.key()] = field.value();
  for (const char* links : {"Policies", "Roles", "ServiceIdentities",
                            "NodeIdentities", "TemplatedPolicies"})
    token.erase(links);
  const json::value record(std::move(expanded));
  return acl.show(record, acl_tokens.describe(token, acl.view) +
                              expansion_printer(record).print());
}

} // namespace praetor::http::cli

#include "http/cli/acl/template_flags.hpp"

#include "http/client/client.hpp"
#include "http/json/hcl.hpp"
#include "http/json/members.hpp"
#include "protocol/model/acl/acl_templates.hpp"
#include "protocol/model/query.hpp"

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

std::string template_variable_key(std::string_view name) {
  return model::equal_folded(name, "name") ? "Name" : model::fold(name);
}

void set_template_variable(json::object& variables, std::string_view name,
                           std::string_view value) {
  auto key = template_variable_key(name);
  if (value.empty())
    variables.erase(key);
  else
    variables[key] = value;
}

json::object template_link(std::string_view name,
                           const json::object& variables) {
  json::object link{{"TemplateName", name}};
  if (!variables.empty())
    link["TemplateVariables"] = variables;
  return link;
}

// HCL yields a list of blocks where JSON may have a single object.
std::vector<json::value> template_blocks(const json::value& value) {
  return value.is_array() ? items_of(value)
                          : std::vector<json::value>(1, value);
}

error bad_template_file(std::string_view key) {
  return bad_input(
      "invalid key \"" + std::string(key) +
      R"(": expected TemplatedPolicy "TEMPLATE" { Name = "VALUE" })");
}

status add_template_links(const json::object& by_name, json::array& links) {
  for (const auto& [name, bodies] : by_name)
    for (const auto& body : template_blocks(bodies)) {
      if (!body.is_object())
        return bad_template_file(name);
      json::object variables;
      for (const auto& [key, value] : body.get_object()) {
        if (!value.is_string() || (!model::is_custom_template(name) &&
                                   !model::equal_folded(key, "name")))
          return bad_template_file(key);
        set_template_variable(variables, key, value.get_string());
      }
      links.emplace_back(template_link(name, variables));
    }
  return {};
}

} // namespace

void template_source::declare(flag_set& flags, const std::string& prefix,
                              const std::string& purpose) {
  flags.text(prefix + "templated-policy", name,
             "Name of a templated policy " + purpose + ".");
  flags.text(prefix + "templated-policy-file", file,
             "HCL or JSON file with templated policies " + purpose + ".");
}

void declare_template_variable(call& c, const std::string& flag_name,
                               char separator, json::object& variables,
                               std::string help) {
  auto set = [&c, flag_name, separator,
              &variables](const std::string& argument) -> status {
    auto end = argument.find(separator);
    if (end == 0 || end == std::string::npos)
      return bad_input(std::string("expected name") + separator + "VALUE");
    auto name = argument.substr(0, end);
    if (variables.contains(template_variable_key(name)))
      c.warn("-" + flag_name + " sets \"" + name +
             "\" more than once; using the last value");
    set_template_variable(variables, name, argument.substr(end + 1));
    return {};
  };
  c.flags.add(flag_name,
              {.help = std::move(help), .placeholder = "value", .set = set});
}

void declare_template_variable(call& c, json::object& variables) {
  declare_template_variable(
      c, "var", ':', variables,
      "Variable of the templated policy, as name:VALUE. Repeat the flag for "
      "each variable of a custom template.");
}

std::vector<std::string> describe_variables(const json::value& variables) {
  std::vector<std::string> lines;
  for (const auto& variable : fields_of(variables))
    if (auto value = text_of(variables, variable.key()); !value.empty())
      lines.push_back(std::string(variable.key()) + ": " + value);
  return lines;
}

result<json::array> parse_template_file(std::string_view text) {
  auto document = http::parse_hcl(text);
  if (!document)
    return document.failure();
  json::array links;
  for (const auto& [key, blocks] : *document)
    for (const auto& block : template_blocks(blocks)) {
      if (key != "TemplatedPolicy" || !block.is_object())
        return bad_template_file(key);
      if (auto ok = add_template_links(block.get_object(), links); !ok)
        return ok.failure();
    }
  return links;
}

result<json::array> template_links(const template_source& source,
                                   const json::object& variables) {
  for (const auto& variable : variables)
    if (variable.key() != "Name" && !model::is_custom_template(source.name))
      return bad_input("Unknown variable \"" + std::string(variable.key()) +
                       "\" in -var: expected name:VALUE");
  if (source.name.empty() && !variables.empty())
    return bad_input("Cannot use -var without the name of a templated policy");
  if (const auto* known = model::find_policy_template(source.name);
      known != nullptr && !known->has_variable() && !variables.empty())
    return bad_input("Cannot use -var: " + source.name + " has no variables");
  json::array links;
  if (!source.file.empty()) {
    auto text = client::read_text(source.file);
    auto parsed = text ? parse_template_file(*text) : text.failure();
    if (!parsed)
      return bad_input("Failed to read templated policies: " + source.file +
                       ": " + parsed.failure().text);
    links = *std::move(parsed);
  }
  if (!source.name.empty())
    links.insert(links.begin(), template_link(source.name, variables));
  return links;
}

} // namespace praetor::http::cli

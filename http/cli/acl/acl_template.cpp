// acl templated-policy create, read, update, delete, list and preview.

#include "http/cli/acl/acl.hpp"
#include "http/cli/acl/template_flags.hpp"
#include "http/cli/commands.hpp"
#include "http/cli/text.hpp"
#include "http/client/json.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/health/wording.hpp"

#include <boost/json.hpp>

namespace praetor::http::cli {
namespace json = boost::json;
namespace {

std::string describe_template(const json::value& source, bool with_meta) {
  constexpr std::size_t column = 17;
  auto name = text_of(source, "TemplateName");
  auto schema = text_of(source, "Schema");
  sheet out(column, 0);
  out.line("Name", name);
  out.line("Description", text_of(source, "Description"));
  auto variables = strings_of(member_of(source, "Variables"));
  if (variables.empty() && !schema.empty())
    variables = {"name"};
  out.text +=
      variables.empty() ? "Input variables: None\n" : "Input variables:\n";
  auto usage = "praetor acl token create -templated-policy " + name;
  for (const auto& variable : variables) {
    out.text += '\t' + printable(variable == "name" ? "Name" : variable) +
                ": String - Required\n";
    usage += " -var " + variable + ":" + upper_case(variable);
  }
  out.text += "Example usage:\n\t" + printable(usage) + '\n';
  if (with_meta && !schema.empty())
    out.text += "Schema:\n" + schema + "\n\n";
  if (with_meta)
    out.text += "Raw Template:\n" + text_of(source, "Template") + "\n";
  return out.text;
}

constexpr const char* named_template_path = "/v1/acl/templated-policy/name/";

int write_custom_template(call& c, bool is_update) {
  const acl_command acl(c, acl_policies, false);
  std::string name;
  std::optional<std::string> description;
  std::optional<std::string> rules;
  c.flags.text("name", name, "Name of the template. Required.");
  c.flags.text("description", description, "Description of the template.");
  c.flags.text("rules", rules,
               "Policy rules with variables such as {{.Name}}: a string, "
               "@FILE, or - for standard input.");
  auto api = c.begin([&] {
    if (name.empty())
      return "Must specify the -name parameter";
    return rules || is_update ? "" : "Must specify the -rules parameter";
  });
  if (!api)
    return api.exit_code();
  auto path =
      is_update ? named_template_path + name : "/v1/acl/templated-policy";
  json::object body{{"TemplateName", name}};
  if (is_update) {
    auto stored =
        client::json_or_explanation(api->call(api->write("GET", path)));
    if (!stored)
      return c.refuse("Error reading templated policy " + health::quote(name),
                      stored);
    body = fields_of(*stored);
  }
  if (description)
    body["Description"] = *description;
  if (rules) {
    auto text = argument_text(*rules, c.to.in);
    if (!text)
      return c.refuse("Error loading rules", text);
    body["Template"] = *text;
  }
  auto request = api->write("PUT", path);
  request.body = compact(body);
  auto saved = client::json_or_explanation(api->call(request));
  if (!saved)
    return c.refuse("Error writing templated policy " + health::quote(name),
                    saved);
  return acl.show(*saved, describe_template(*saved, false));
}

} // namespace

int acl_template_create(call& c) {
  return write_custom_template(c, false);
}

int acl_template_update(call& c) {
  return write_custom_template(c, true);
}

int acl_template_delete(call& c) {
  std::string name;
  c.flags.text("name", name, "Name of the template. Required.");
  auto api = c.begin(required_flag(name, "Must specify the -name parameter"));
  if (!api)
    return api.exit_code();
  // The API also confirms the deletion of a misspelled name.
  for (const char* verb : {"GET", "DELETE"})
    if (auto response = client::json_or_explanation(
            api->call(api->write(verb, named_template_path + name)));
        !response)
      return c.refuse("Error deleting templated policy " + health::quote(name),
                      response);
  return c.say("Templated policy " + health::quote(name) +
               " deleted successfully");
}

int acl_template_list(call& c) {
  acl_command acl(c, acl_policies, false);
  auto api = c.begin();
  if (!api)
    return api.exit_code();
  auto templates = fetch(*api, api->write("GET", "/v1/acl/templated-policies"));
  if (!templates)
    return c.refuse("Failed to retrieve the templated policies list",
                    templates);
  std::string names;
  for (const auto& entry : fields_of(*templates))
    names += printable(entry.key()) + '\n';
  return acl.show(*templates, names);
}

int acl_template_read(call& c) {
  acl_command acl(c, acl_policies, false);
  std::string name;
  c.flags.boolean("meta", acl.view.with_meta,
                  "Include the schema and the rules of the template.");
  c.flags.text("name", name, "Name of the templated policy. Required.");
  auto api = c.begin(required_flag(name, "Must specify the -name parameter"));
  if (!api)
    return api.exit_code();
  auto source = fetch(*api, api->write("GET", named_template_path + name));
  if (!source)
    return c.refuse("Error reading templated policy " + health::quote(name),
                    source);
  return acl.show(*source, describe_template(*source, acl.view.with_meta));
}

int acl_template_preview(call& c) {
  acl_command acl(c, acl_policies, false);
  template_source source;
  json::object variables;
  c.flags.text("name", source.name, "Name of the templated policy.");
  c.flags.text("file", source.file,
               "HCL or JSON file with one templated policy.");
  declare_template_variable(c, variables);
  auto api = c.begin([&] {
    return source.empty() ? "Cannot preview a templated policy without "
                            "specifying -name or -file"
                          : "";
  });
  if (!api)
    return api.exit_code();
  auto links = template_links(source, variables);
  if (!links)
    return c.refuse(links.failure().text);
  if (links->size() != 1)
    return c.refuse("Can only preview a single templated policy at a time.");
  const auto& link = links->front();
  auto request = api->write("POST", "/v1/acl/templated-policy/preview/" +
                                        text_of(link, "TemplateName"));
  request.body = compact(member_of(link, "TemplateVariables"));
  auto policy = fetch(*api, request);
  if (!policy)
    return c.refuse("Failed to generate the templated policy preview", policy);
  return acl.show(laid_out(policy_layout, *policy));
}

} // namespace praetor::http::cli

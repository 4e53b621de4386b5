// acl templated-policy list, read and preview.

#include "http/cli/acl/acl.hpp"
#include "http/cli/acl/template_flags.hpp"
#include "http/cli/commands.hpp"
#include "http/cli/text.hpp"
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
  out.text += schema.empty() ? "Input variables: None\n"
                             : "Input variables:\n\tName: String - Required\n";
  out.text += "Example usage:\n\tpraetor acl token create -templated-policy " +
              printable(name) + (schema.empty() ? "\n" : " -var name:NAME\n");
  if (with_meta && !schema.empty())
    out.text += "Schema:\n" + schema + "\n\n";
  if (with_meta)
    out.text += "Raw Template:\n" + text_of(source, "Template") + "\n";
  return out.text;
}

} // namespace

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
  auto source =
      fetch(*api, api->write("GET", "/v1/acl/templated-policy/name/" + name));
  if (!source)
    return c.refuse("Error reading templated policy " + health::quote(name),
                    source);
  return acl.show(*source, describe_template(*source, acl.view.with_meta));
}

int acl_template_preview(call& c) {
  acl_command acl(c, acl_policies, false);
  template_source source;
  std::string variable;
  c.flags.text("name", source.name, "Name of the templated policy.");
  c.flags.text("file", source.file,
               "HCL or JSON file with one templated policy.");
  declare_template_variable(c.flags, variable);
  auto api = c.begin([&] {
    return source.empty() ? "Cannot preview a templated policy without "
                            "specifying -name or -file"
                          : "";
  });
  if (!api)
    return api.exit_code();
  auto links = template_links(source, variable);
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

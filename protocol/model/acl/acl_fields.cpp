#include "protocol/model/acl/acl_fields.hpp"

#include "protocol/model/acl/acl_templates.hpp"

namespace praetor::model {

void stored_policies(archive::plain<archive::writer>& out,
                     const acl_grants& grants) {
  out.a.number(grants.policies.size() + grants.templates.size());
  for (const auto& id : grants.policies)
    out.value(id);
  for (auto link : grants.templates) {
    if (link.variables)
      link.variables->name = packed_variables(link.variables);
    out.a.text(later::mark + archive::written([&](archive::writer& inner) {
                 fields(inner, std::as_const(link));
               }));
  }
}

void stored_policies(archive::plain<archive::reader>& in, acl_grants& grants) {
  PRAETOR_ASSERT(grants.templates.empty());
  std::vector<std::string> entries;
  in.value(entries);
  for (auto& entry : entries) {
    if (entry.starts_with(later::mark)) {
      archive::reader inner{byte_reader(std::string_view(entry).substr(1))};
      templated_policy link;
      fields(inner, link);
      if (!inner.failed() && inner.in.at_end()) {
        if (link.variables && is_custom_template(link.name))
          link.variables = unpacked_variables(link.variables->name);
        grants.templates.push_back(std::move(link));
        continue;
      }
    }
    grants.policies.push_back(std::move(entry));
  }
}

void stored_bind_name(archive::plain<archive::writer>& out,
                      const acl_binding_rule& rule) {
  if (rule.bind_type != template_bind_type)
    return out.value(rule.bind_name);
  later::field(out, rule.bind_name, packed_variables(rule.bind_variables));
}

void stored_bind_name(archive::plain<archive::reader>& in,
                      acl_binding_rule& rule) {
  PRAETOR_ASSERT(!rule.bind_variables);
  if (rule.bind_type != template_bind_type)
    return in.value(rule.bind_name);
  template_variables variables;
  later::field(in, rule.bind_name, variables.name);
  if (!variables.name.empty())
    rule.bind_variables = is_custom_template(rule.bind_name)
                              ? unpacked_variables(variables.name)
                              : variables;
}

} // namespace praetor::model

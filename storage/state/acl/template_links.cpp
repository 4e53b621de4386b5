#include "storage/state/acl/template_links.hpp"

#include "protocol/model/filter/filter_text.hpp"

#include <algorithm>

namespace praetor::storage {
namespace {

// A binding rule can have variables that its template no longer uses. Their
// values are unchecked claims, which must not be stored.
void drop_unused_variables(model::templated_policy& link,
                           const model::acl_policy& record) {
  auto source = model::custom_template::parse(record.rules);
  if (!source || !link.variables)
    return;
  auto used = source->variables();
  std::erase_if(link.variables->others, [&](const auto& entry) {
    return !std::ranges::binary_search(used, entry.first);
  });
  if (!std::ranges::binary_search(used, std::string("name")))
    link.variables->name.clear();
}

} // namespace

error unknown_template(const std::string& name) {
  return bad_input("unknown templated policy " + model::quoted(name));
}

result<model::acl_rules>
template_renderer::render(const model::templated_policy& link, bool is_strict) {
  auto too_large = [] {
    return bad_input("the custom templates of a token exceed the limit of " +
                     std::to_string(token_template_bytes_max) +
                     " bytes of rules");
  };
  if (bytes_ > token_template_bytes_max)
    return too_large();
  auto record = table_.template_of(link);
  if (!record)
    return bad_input("the template has been deleted");
  if (!parsed_.contains(record->id)) {
    bytes_ += record->rules.size();
    auto parsed = model::custom_template::parse(record->rules);
    if (!parsed)
      return parsed.failure();
    parsed_.emplace(record->id, *std::move(parsed));
  }
  const auto& source = parsed_.at(record->id);
  auto values = all_variables(link.variables);
  if (auto ok = is_strict ? source.check_exactly(values) : status(); !ok)
    return ok.failure();
  bytes_ += source.rendered_bytes(values);
  if (bytes_ > token_template_bytes_max)
    return too_large();
  return source.render(values);
}

status resolve_template_links(model::acl_grants& grants,
                              const model::acl_grants* stored,
                              const acl_table& table, link_values values) {
  std::map<std::pair<std::string, model::variable_map>, std::string> known;
  if (stored)
    for (const auto& link : stored->templates)
      known[{model::fold(link.name), all_variables(link.variables)}] = link.id;
  template_renderer renderer(table);
  for (auto& link : grants.templates) {
    if (!model::is_custom_template(link.name))
      continue;
    auto record = table.custom_template(link.name);
    if (!record)
      return unknown_template(link.name);
    if (values == link_values::drop_unused)
      drop_unused_variables(link, *record);
    link.name = template_name_of(*record);
    auto previous =
        known.find({model::fold(link.name), all_variables(link.variables)});
    link.id = previous == known.end() ? record->id : previous->second;
    if (values == link_values::unchecked)
      continue;
    if (auto rules = renderer.render(link, previous == known.end()); !rules)
      return named("templated policy " + model::quoted(link.name),
                   rules.failure());
  }
  return {};
}

bool has_all_templates(const acl_table& table, const model::acl_token& token) {
  auto is_complete = [&](const model::acl_grants& grants) {
    return std::ranges::all_of(grants.templates, [&](const auto& link) {
      return !model::is_custom_template(link.name) || table.template_of(link);
    });
  };
  return is_complete(token.grants) &&
         std::ranges::all_of(token.roles, [&](const auto& id) {
           auto role = table.role(id);
           return !role || is_complete(role->grants);
         });
}

} // namespace praetor::storage

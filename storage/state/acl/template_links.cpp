#include "storage/state/acl/template_links.hpp"

#include <algorithm>

namespace praetor::storage {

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

#include "protocol/model/acl/acl_custom_template.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/model/acl/acl_binding.hpp"
#include "protocol/model/acl/acl_rules.hpp"
#include "protocol/model/filter/filter_text.hpp"

#include <algorithm>

namespace praetor::model {
namespace {

constexpr std::size_t variable_name_bytes_max = 64;

bool is_template_alphanumeric(char c) {
  return is_letter(c) || is_digit(c);
}

bool is_template_value(const std::string& value) {
  return !value.empty() && value.size() <= template_value_bytes_max &&
         is_template_alphanumeric(value.front()) &&
         is_template_alphanumeric(value.back()) &&
         consists_of(value, template_value_marks) &&
         value.find("..") == std::string::npos;
}

result<std::vector<std::string>> split_placeholders(std::string_view name) {
  constexpr auto none = std::string_view::npos;
  constexpr const char* usage = "write a variable as {{.Name}}";
  if (name.find("${") != none)
    return bad_input(usage);
  std::vector<std::string> parts;
  for (auto start = name.find("{{"); start != none; start = name.find("{{")) {
    auto end = name.find("}}", start);
    if (end == none)
      return bad_input(usage);
    auto variable = trimmed(name.substr(start + 2, end - start - 2));
    if (!variable.starts_with('.') ||
        !is_acl_name(variable.substr(1), variable_name_bytes_max))
      return bad_input(usage);
    parts.emplace_back(name.substr(0, start));
    parts.push_back(lower_case(variable.substr(1)));
    name.remove_prefix(end + 2);
  }
  parts.emplace_back(name);
  return parts;
}

std::string comparable_rule_name(resource what, const std::string& name) {
  return ignores_case(what) ? lower_case(name) : name;
}

bool matches_reserved(std::string_view value, std::string_view reserved) {
  if (reserved.starts_with('*'))
    return value.ends_with(reserved.substr(1));
  if (reserved.ends_with('*'))
    return value.starts_with(reserved.substr(0, reserved.size() - 1));
  return value == reserved;
}

error template_limit_exceeded(std::size_t limit, const char* unit) {
  return bad_input("the template exceeds the limit of " +
                   std::to_string(limit) + " " + unit);
}

} // namespace

result<custom_template> custom_template::parse(std::string_view text) {
  if (text.size() > template_bytes_max)
    return template_limit_exceeded(template_bytes_max, "bytes");
  auto rules = parse_acl_rules(text);
  if (!rules)
    return rules.failure();
  custom_template parsed;
  parsed.plain_ = rules->plain;
  for (std::size_t i = 0; i < named_resources; ++i)
    for (auto kind : {&acl_rules::named::exact, &acl_rules::named::prefixes})
      if (auto ok = parsed.add(*rules, static_cast<resource>(i), kind); !ok)
        return ok.failure();
  if (parsed.rules_.size() > template_rules_max)
    return template_limit_exceeded(template_rules_max, "rules");
  if (parsed.variables_.size() > template_variables_max)
    return template_limit_exceeded(template_variables_max, "variables");
  for (const auto& own : parsed.rules_)
    for (const auto& other : parsed.rules_)
      if (own.what == other.what && own.level != access::deny)
        parsed.reserve_values(own, other);
  return parsed;
}

status custom_template::add(const acl_rules& parsed, resource what,
                            rule_kind kind) {
  if (what == resource::intention)
    return {}; // these are fields of the service rules
  const auto& intentions = parsed.of(resource::intention).*kind;
  for (const auto& [name, level] : parsed.of(what).*kind) {
    auto parts = split_placeholders(name);
    if (!parts)
      return named("rule " + model::quoted(name), parts.failure());
    rule added{what, kind == &acl_rules::named::prefixes, level, access::unset,
               *std::move(parts)};
    if (what == resource::service && intentions.contains(name))
      added.intentions = intentions.at(name);
    if (auto ok = constrain_variables(added); !ok)
      return named("rule " + model::quoted(name), ok.failure());
    added.pattern = comparable_rule_name(what, join_with(added.parts, "{{"));
    rules_.push_back(std::move(added));
  }
  return {};
}

// A name must determine the values in it. Only the last variable of an exact
// rule is delimited by the end of the name.
status custom_template::constrain_variables(const rule& added) {
  const auto& parts = added.parts;
  for (std::size_t i = 1; i < parts.size(); i += 2) {
    auto& variable = variables_[parts[i]];
    variable.is_lower_case = variable.is_lower_case || ignores_case(added.what);
    if (!added.is_prefix && i + 2 == parts.size())
      continue;
    const auto& next = parts[i + 1];
    if (next.empty() || is_template_alphanumeric(next.front()))
      return bad_input(
          "the variable " + model::quoted(parts[i]) +
          " must be followed by a separator such as '/' or '-', or the value "
          "\"a\" would also match the names of \"ab\"");
    variable.separators += next.front();
  }
  return {};
}

// A value must not supply the text by which another rule differs. Beside
// "{{.Name}}-db", the rule "{{.Name}}" would give "web-db" the database of
// "web".
void custom_template::reserve_values(const rule& own, const rule& other) {
  const auto last = std::min(own.parts.size(), other.parts.size()) - 1;
  std::size_t i = 0;
  while (i < last && own.parts[i] == other.parts[i])
    i += 2;
  const std::string_view text = own.parts[i];
  const std::string_view other_text = other.parts[i];
  auto reserve = [&](std::size_t variable, const char* before,
                     std::string_view word, const char* after) {
    if (!word.empty() && consists_of(word, template_value_marks))
      variables_[own.parts[variable]].reserved.insert(
          before + comparable_rule_name(own.what, std::string(word)) + after);
  };
  // The part of `whole` before the first character of `next`, if it has one.
  auto until = [](std::string_view whole, std::string_view next) {
    auto end = whole.find_first_of(next.substr(0, 1));
    return whole.substr(0, end == std::string_view::npos ? 0 : end);
  };
  if (i < last && other_text.starts_with(text)) {
    auto extra = other_text.substr(text.size());
    reserve(i + 1, "", extra, "*");
    reserve(i + 1, "", until(extra, own.parts[i + 2]), "");
  }
  if (i == 0)
    return;
  reserve(i - 1, "*", until(other_text, text), "");
  if (other_text.ends_with(text))
    reserve(i - 1, "*", other_text.substr(0, other_text.size() - text.size()),
            "");
}

const std::string*
custom_template::constraint::reservation_for(std::string_view value) const {
  for (const auto& pattern : reserved)
    if (matches_reserved(value, pattern))
      return &pattern;
  return nullptr;
}

std::vector<std::string> custom_template::variables() const {
  std::vector<std::string> names;
  names.reserve(variables_.size());
  for (const auto& entry : variables_)
    names.push_back(entry.first);
  return names;
}

status custom_template::check(const variable_map& values) const {
  for (const auto& [name, required] : variables_) {
    auto invalid = [&name = name](const std::string& reason) {
      return bad_input("the variable " + model::quoted(name) + " " + reason);
    };
    auto found = values.find(name);
    if (found == values.end() || found->second.empty())
      return invalid("is required");
    const auto& value = found->second;
    if (!is_template_value(value))
      return invalid("is invalid: use up to " +
                     std::to_string(template_value_bytes_max) +
                     " letters, digits, '-', '_', '@' and single dots, with a "
                     "letter or digit at both ends");
    // An exact rule for "Vault" would override a denial of "vault".
    if (required.is_lower_case && std::ranges::any_of(value, is_upper))
      return invalid(
          "must be in lower case, because it names a service, node or query");
    if (auto at = value.find_first_of(required.separators);
        at != std::string::npos)
      return invalid(std::string("cannot contain '") + value[at] +
                     "', which follows it in a rule");
    if (const auto* reserved = required.reservation_for(value))
      return invalid("cannot be " + model::quoted(*reserved) +
                     ", because another rule gives such names to other values");
  }
  return {};
}

status custom_template::check_exactly(const variable_map& values) const {
  for (const auto& entry : values)
    if (!variables_.contains(entry.first))
      return bad_input(
          "the template has no variable " +
          model::quoted(entry.first.substr(0, variable_name_bytes_max)));
  return check(values);
}

custom_template::rule
custom_template::restricted(std::size_t position,
                            const std::vector<std::string>& names) const {
  const auto& own = rules_[position];
  auto level = own.level;
  auto intentions = intention_level(own.level, own.intentions);
  for (std::size_t i = 0; i < rules_.size(); ++i) {
    const auto& other = rules_[i];
    auto covers = [&](const std::string& outer, const std::string& inner) {
      return other.is_prefix ? inner.starts_with(outer)
                             : !own.is_prefix && inner == outer;
    };
    // An exception that holds for all values is intended by the author.
    if (other.what != own.what || !covers(names[i], names[position]) ||
        covers(other.pattern, own.pattern))
      continue;
    level = std::min(level, other.level);
    intentions =
        std::min(intentions, intention_level(other.level, other.intentions));
  }
  if (own.intentions == access::unset &&
      intentions == intention_level(level, access::unset))
    intentions = access::unset;
  return {own.what, own.is_prefix, level, intentions, {}};
}

result<acl_rules> custom_template::render(const variable_map& values) const {
  if (auto ok = check(values); !ok)
    return ok.failure();
  if (rendered_bytes(values) > acl_rules_bytes_max)
    return template_limit_exceeded(acl_rules_bytes_max, "rendered bytes");
  std::vector<std::string> names;
  std::vector<std::string> comparable;
  for (const auto& source : rules_) {
    auto& name = names.emplace_back();
    for (std::size_t i = 0; i < source.parts.size(); ++i)
      name += i % 2 == 0 ? source.parts[i] : values.at(source.parts[i]);
    comparable.push_back(comparable_rule_name(source.what, name));
  }
  acl_rules rendered;
  rendered.plain = plain_;
  for (std::size_t i = 0; i < rules_.size(); ++i) {
    auto granted = restricted(i, comparable);
    auto kind = granted.is_prefix ? &acl_rules::named::prefixes
                                  : &acl_rules::named::exact;
    merge((rendered.of(granted.what).*kind)[names[i]], granted.level);
    if (granted.intentions != access::unset)
      merge((rendered.of(resource::intention).*kind)[names[i]],
            granted.intentions);
  }
  return rendered;
}

std::size_t custom_template::rendered_bytes(const variable_map& values) const {
  constexpr std::size_t syntax_bytes = 64;
  auto bytes = (rules_.size() + 1) * syntax_bytes;
  for (const auto& source : rules_)
    for (std::size_t i = 0; i < source.parts.size(); ++i) {
      auto value = i % 2 == 0 ? values.end() : values.find(source.parts[i]);
      bytes += (value == values.end() ? source.parts[i] : value->second).size();
    }
  return bytes;
}

result<std::string> render_template(const templated_policy& link,
                                    const acl_policy& record) {
  auto source = custom_template::parse(record.rules);
  auto rules =
      source ? source->render(all_variables(link.variables)) : source.failure();
  if (!rules)
    return rules.failure();
  return write_acl_rules(*rules);
}

} // namespace praetor::model

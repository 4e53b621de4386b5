#include "protocol/model/acl/acl_binding.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/hcl/hcl.hpp"
#include "protocol/model/acl/acl_templates.hpp"
#include "protocol/model/filter/filter_fields.hpp"
#include "protocol/model/filter/filter_grammar.hpp"
#include "protocol/model/filter/filter_json.hpp"
#include "protocol/model/filter/filter_text.hpp"
#include "protocol/model/interpolation.hpp"
#include "protocol/model/query.hpp"

#include <algorithm>

namespace praetor::model {
namespace {

constexpr std::size_t identity_name_max = 256;

bool is_small_or_digit(char c) {
  return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
}

// -- selectors ---------------------------------------------------------------

struct selector {
  std::vector<filter_step> steps;
  std::vector<filter_comparison> comparisons;
  std::vector<std::vector<std::string>> paths; // of the comparisons
};

constexpr const char* account_root = "serviceaccount";

// Without an identity, the fields of all kinds of logins are valid.
result<field_shape> shape_of(const std::vector<std::string>& path,
                             const acl_identity* who) {
  PRAETOR_ASSERT(!path.empty());
  bool is_value = path[0] == "value";
  auto invalid = [](const std::string& what) {
    return bad_input("Selector " + quoted(what) + " is not valid");
  };
  if (path[0] == account_root && (!who || who->is_service_account)) {
    if (path.size() == 1)
      return field_shape::structure;
    auto name = path[0] + "." + path[1];
    if (path.size() > 2)
      return invalid(name + "." + path[2]);
    return !who || who->values.contains(path[1])
               ? result<field_shape>(field_shape::text)
               : invalid(name);
  }
  if ((!is_value && path[0] != "list") || (who && who->is_service_account))
    return invalid(path[0]);
  if (path.size() > 2)
    return invalid(path[0] + "." + path[1] + "." + path[2]);
  return path.size() == 2 && is_value ? field_shape::text
                                      : field_shape::collection;
}

result<selector> parse_selector(std::string_view text, const acl_identity* who,
                                pattern_budget& patterns) {
  selector out;
  if (text.empty())
    return out;
  if (text.size() > filter_bytes_max)
    return fail(errc::too_large,
                "the expression has " + std::to_string(text.size()) +
                    " bytes; the limit is " + std::to_string(filter_bytes_max));
  auto syntax = parse_filter_syntax(text);
  if (!syntax)
    return syntax.failure();
  for (auto& match : syntax->matches) {
    auto shape = shape_of(match.selector, who);
    if (!shape)
      return shape.failure();
    auto comparison = compare(match, *shape, patterns);
    if (!comparison)
      return comparison.failure();
    out.comparisons.push_back(*std::move(comparison));
    out.paths.push_back(std::move(match.selector));
  }
  out.steps = std::move(syntax->steps);
  return out;
}

template <class Map, class Ask>
bool ask(const Map& all, const std::vector<std::string>& path,
         const field_judge& judge, const std::string& wanted, Ask of_entry) {
  PRAETOR_ASSERT(!path.empty());
  PRAETOR_ASSERT(path.size() <= 2);
  if (path.size() == 1)
    return judge.collection(all.size(), all.contains(wanted));
  auto found = all.find(path[1]);
  return found == all.end() ? judge.missing() : of_entry(found->second);
}

bool matches(const selector& by, const acl_identity& who) {
  return run_steps(by.steps, [&](std::size_t which) {
    auto& about = by.comparisons[which];
    auto& path = by.paths[which];
    field_judge judge(about);
    PRAETOR_ASSERT(about.what != filter_operator::matches || path.size() == 2);
    // Consul lets a claim that is absent match every pattern, which would grant
    // a token for leaving the claim out.
    if (about.what == filter_operator::matches && !who.values.contains(path[1]))
      return false;
    if (path[0] != "list")
      return ask(who.values, path, judge, about.text,
                 [&](auto& one) { return judge.text(one); });
    return ask(who.lists, path, judge, about.text,
               [&](auto& one) { return judge.list(one); });
  });
}

error unknown_claim_error(const std::string& field, const std::string& reason) {
  return permission_denied("a rule depends on " + field +
                           ", which is unknown: " + reason);
}

status check_claims_are_known(const selector& by, const acl_identity& who) {
  for (const auto& [field, reason] : who.unknown_fields)
    for (const auto& path : by.paths)
      if (path.size() == 1 ? field.starts_with(path[0])
                           : field == path[0] + "." + path[1])
        return unknown_claim_error(field, reason);
  return {};
}

status selector_status(std::string_view text, const acl_identity* who,
                       pattern_compiler compile) {
  pattern_budget patterns(compile);
  if (auto by = parse_selector(text, who, patterns); !by)
    return bad_input("invalid Binding Rule: Selector is invalid: " +
                     by.failure().text);
  return {};
}

// -- names -------------------------------------------------------------------

result<std::string> name_for(const std::string& pattern,
                             const acl_identity& who) {
  if (pattern.find("${") == pattern.npos)
    return pattern;
  auto parsed = interpolation::parse(pattern);
  if (!parsed)
    return parsed.failure();
  for (const auto& [field, reason] : who.unknown_fields)
    if (pattern.find(field) != pattern.npos)
      return unknown_claim_error(field, reason);
  interpolation_scope scope;
  std::string root = who.is_service_account ? account_root : "value";
  root += '.';
  for (auto& name : who.absent_values)
    scope.names[root + name] = "";
  for (auto& [name, value] : who.values)
    scope.names[root + name] = fold(value);
  return parsed->evaluate(scope);
}

bool may_be_bound(const std::string& type, std::string name) {
  if (type == "policy") {
    if (auto slash = name.find('/'); slash != name.npos)
      name[slash] = '-';
    return is_acl_name(name, acl_policy_name_max);
  }
  return type == "role" ? is_acl_name(name, acl_role_name_max)
                        : is_identity_name(name);
}

// Calls `use` with every name that the method's configuration (JSON) maps a
// claim to.
template <class Each>
void each_mapping(const hcl_document& config, std::string_view which,
                  Each use) {
  for (auto& item : config.items)
    if (equal_folded(item.keys.front().value, which))
      for (auto& one : item.value.items)
        if (one.value.kind == hcl_value::kind_type::scalar)
          use(one.value.first.value);
}

} // namespace

bool is_acl_name(std::string_view text, std::size_t most) {
  return !text.empty() && text.size() <= most &&
         std::all_of(text.begin(), text.end(), [](char c) {
           return is_small_or_digit(c) || (c >= 'A' && c <= 'Z') || c == '-' ||
                  c == '_';
         });
}

bool is_identity_name(std::string_view text) {
  return !text.empty() && text.size() <= identity_name_max &&
         is_small_or_digit(text.front()) && is_small_or_digit(text.back()) &&
         std::all_of(text.begin(), text.end(), [](char c) {
           return is_small_or_digit(c) || c == '-' || c == '_';
         });
}

acl_identity blank_identity(const acl_auth_method& method) {
  acl_identity out;
  if (method.type == "kubernetes") {
    out.values = {{"name", ""}, {"namespace", ""}, {"uid", ""}};
    out.is_service_account = true;
    return out;
  }
  // The HCL parser rejects null, but existing logs depend on its result.
  if (method.type == oidc_method_type) {
    for (const auto& [setting, mappings] : json_members(method.config_json))
      for (const auto& [claim, name] : json_members(mappings))
        if (equal_folded(setting, "ClaimMappings"))
          out.values[json_scalar(name)];
        else if (equal_folded(setting, "ListClaimMappings"))
          out.lists[json_scalar(name)];
    return out;
  }
  auto config = parse_hcl(method.config_json);
  if (!config)
    return out;
  each_mapping(*config, "ClaimMappings", [&](auto& name) { out.values[name]; });
  each_mapping(*config, "ListClaimMappings",
               [&](auto& name) { out.lists[name]; });
  return out;
}

status check_selector(const std::string& selector, pattern_compiler compile) {
  return selector_status(selector, nullptr, compile);
}

result<bool> matches_selector(std::string_view expression,
                              const acl_identity& identity,
                              pattern_compiler compile) {
  pattern_budget patterns(compile);
  auto parsed = parse_selector(expression, &identity, patterns);
  if (!parsed)
    return parsed.failure();
  if (auto known = check_claims_are_known(*parsed, identity); !known)
    return known.failure();
  return matches(*parsed, identity);
}

result<templated_policy> template_for(const acl_binding_rule& rule,
                                      const acl_identity& who) {
  PRAETOR_ASSERT(rule.bind_type == template_bind_type);
  templated_policy link{rule.bind_name, rule.bind_variables};
  if (!link.variables)
    return link;
  for (const auto& [name, pattern] : all_variables(link.variables)) {
    auto value = name_for(pattern, who);
    if (!value)
      return value.failure();
    (name == "name" ? link.variables->name : link.variables->others[name]) =
        *std::move(value);
  }
  return link;
}

status check_template_binding(const acl_binding_rule& rule,
                              acl_identity blank) {
  if (auto ok = selector_status(rule.selector, &blank, nullptr); !ok)
    return ok;
  for (auto& [name, value] : blank.values)
    value = "fake";
  auto link = template_for(rule, blank);
  if (link && is_custom_template(link->name))
    return {}; // storage/state/acl/template_writes.hpp checks it
  auto rules = link ? render_template(*link) : link.failure();
  if (!rules)
    return bad_input("Invalid Binding Rule: invalid BindName or BindVars: " +
                     rules.failure().text);
  return {};
}

status check_binding(const acl_binding_rule& rule, const acl_identity& blank) {
  auto refuse = [](const std::string& why) {
    return bad_input("Invalid Binding Rule: " + why);
  };
  if (auto ok = selector_status(rule.selector, &blank, nullptr); !ok)
    return ok;
  if (rule.bind_type.empty())
    return refuse("no BindType is set");
  if (rule.bind_name.empty())
    return refuse("no BindName is set");
  auto& type = rule.bind_type;
  if (type != "service" && type != "role" && type != "node" && type != "policy")
    return refuse("unknown BindType " + quoted(type));
  auto example = blank;
  for (auto& [name, value] : example.values)
    value = "fake";
  auto name = name_for(rule.bind_name, example);
  if (!name)
    return refuse("invalid BindName: " + name.failure().text);
  if (!may_be_bound(type, *name))
    return refuse("invalid BindName");
  return {};
}

result<bound_rights> bind(const std::vector<acl_binding_rule_ptr>& rules,
                          const acl_identity& who,
                          const std::string& datacenter,
                          pattern_compiler compile) {
  bound_rights out;
  pattern_budget patterns(compile, limit_on::login_pattern_cost);
  for (auto& rule : rules) {
    auto by = parse_selector(rule->selector, &who, patterns);
    if (patterns.is_exceeded())
      return by.failure();
    if (auto known = by ? check_claims_are_known(*by, who) : status(); !known)
      return known.failure();
    if (!by || !matches(*by, who))
      continue; // an invalid selector matches nobody
    auto& type = rule->bind_type;
    if (type == template_bind_type) {
      auto link = template_for(*rule, who);
      if (!link)
        return bad_input("failed to interpolate BindVars: " +
                         link.failure().text);
      out.templates.push_back(*std::move(link));
      continue;
    }
    auto name = name_for(rule->bind_name, who);
    if (!name)
      return bad_input("cannot compute " + quoted(type) +
                       " bind name for bind target: " + name.failure().text);
    if (!may_be_bound(type, *name))
      return bad_input("computed " + quoted(type) +
                       " bind name for bind target is "
                       "invalid: " +
                       quoted(*name));
    if (type == "service")
      out.services.push_back({*name, {}});
    else if (type == "node")
      out.nodes.push_back({*name, datacenter});
    else if (type == "policy")
      out.policies.push_back(*name);
    else
      out.roles.push_back(*name);
  }
  if (auto ok = normalize_templates(out.templates); !ok)
    return ok.failure();
  return out;
}

} // namespace praetor::model

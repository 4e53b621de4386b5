#include "protocol/model/acl/acl_explain.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/model/acl/acl_rules.hpp"
#include "protocol/model/acl/acl_tenants.hpp"

#include <algorithm>
#include <utility>

namespace praetor::model {
namespace {

constexpr rule_kind exact_rule_kind = &acl_rules::named::exact;
constexpr rule_kind prefix_rule_kind = &acl_rules::named::prefixes;

std::string single_rule_text(const acl_rules& rule) {
  constexpr std::size_t bytes_max = 2048;
  auto text = write_acl_rules(rule);
  return text.substr(0, std::min(text.size() - 1, bytes_max));
}

void add_explained(std::vector<explained_rule>& list, explained_rule rule) {
  if (list.size() < explained_rules_max)
    list.push_back(std::move(rule));
}

} // namespace

bool is_allowed(const authorizer& who, const access_question& question) {
  return question.is_tree
             ? who.allows_tree(question.name)
             : who.allows(question.what, question.name, question.wanted);
}

access_explainer::access_explainer(const authorizer& who,
                                   access_question question)
    : question_(std::move(question)),
      is_wildcard_(question_.what == resource::intention &&
                   question_.name == "*") {
  explanation_.is_allowed = is_allowed(who, question_);
  if (is_wildcard_)
    question_.name.clear();
  if (static_cast<std::size_t>(question_.what) < named_resources)
    deciding_ = find_deciding(who);
}

bool access_explainer::covers(rule_kind kind, const std::string& name,
                              bool folds) const {
  std::string_view asked = question_.name;
  if (kind == prefix_rule_kind)
    asked = asked.substr(0, name.size());
  else if (question_.is_tree || is_wildcard_)
    return false;
  return folds ? equals_ignoring_case(asked, name) : asked == name;
}

bool access_explainer::agrees(access level) const {
  return (level >= question_.wanted) == explanation_.is_allowed;
}

std::optional<access_explainer::effective_rule>
access_explainer::most_specific(const authorizer& who, bool folds) const {
  std::optional<effective_rule> best;
  for (auto kind : {exact_rule_kind, prefix_rule_kind}) {
    who.has_rule(question_.what, kind, [&](const auto& name, access level) {
      // Of names that differ only in case, the stricter rule counts.
      if (covers(kind, name, folds) &&
          (!best || std::pair(name.size(), best->level) >
                        std::pair(best->name.size(), level)))
        best = effective_rule{kind, name, level};
      return false;
    });
    if (best)
      break;
  }
  return best;
}

// If the most specific rule contradicts the decision, the cause is a rule for
// another spelling, or one below the requested prefix.
std::optional<access_explainer::effective_rule>
access_explainer::find_deciding(const authorizer& who) const {
  auto rule = most_specific(who, false);
  if (rule ? agrees(rule->level)
           : who.allows_by_default() == explanation_.is_allowed)
    return rule;
  if (!question_.is_tree && !is_wildcard_)
    return most_specific(who, true);
  for (auto kind : {exact_rule_kind, prefix_rule_kind})
    who.has_rule(question_.what, kind, [&](const auto& name, access level) {
      const bool is_cause = name.starts_with(question_.name) && agrees(level);
      if (is_cause)
        rule = effective_rule{kind, name, level};
      return is_cause;
    });
  return rule;
}

std::vector<access_explainer::match>
access_explainer::unnamed_matches(const acl_rules& rules) const {
  constexpr int deny_rank = static_cast<int>(access::write) + 1;
  std::vector<match> found;
  auto add_rule = [&](resource what, int base_rank) {
    auto position = static_cast<std::size_t>(what);
    acl_rules single;
    auto level = single.plain.at(position) = rules.plain.at(position);
    if (level != access::unset)
      found.push_back(
          {single_rule_text(single),
           base_rank +
               (level == access::deny ? deny_rank : static_cast<int>(level))});
  };
  add_rule(question_.what, deny_rank);
  if (question_.what == resource::mesh || question_.what == resource::peering)
    add_rule(resource::operators, 0);
  return found;
}

void access_explainer::add_named_matches(const acl_rules& rules, rule_kind kind,
                                         std::vector<match>& found) const {
  const bool is_intention = question_.what == resource::intention;
  auto what = is_intention ? resource::service : question_.what;
  const auto& intentions = rules.of(resource::intention).*kind;
  for (const auto& [name, policy] : rules.of(what).*kind) {
    const bool has_deciding_name =
        deciding_ && deciding_->kind == kind && deciding_->name == name;
    if (!has_deciding_name &&
        (!covers(kind, name, false) || found.size() >= explained_rules_max))
      continue;
    acl_rules single;
    (single.of(what).*kind)[name] = policy;
    auto level = is_intention ? intention_level(policy, access::unset) : policy;
    int rank = 1;
    if (is_intention && intentions.contains(name)) {
      level = (single.of(resource::intention).*kind)[name] =
          intentions.at(name);
      rank = 2; // overrides what the service rules imply
    }
    found.push_back(
        {single_rule_text(single),
         has_deciding_name && level == deciding_->level ? rank : 0});
  }
}

access_explainer::matches
access_explainer::find_matches(const result<acl_rules>& rules) const {
  if (!rules)
    return rules.failure();
  if (has_invalid_block(*rules))
    return bad_input("a namespace or partition block has invalid rules");
  if (static_cast<std::size_t>(question_.what) >= named_resources)
    return unnamed_matches(*rules);
  std::vector<match> found;
  add_named_matches(*rules, exact_rule_kind, found);
  add_named_matches(*rules, prefix_rule_kind, found);
  return found;
}

void access_explainer::record(const rule_source& source, const matches& found) {
  if (!found)
    return add_explained(explanation_.invalid, {source, found.failure().text});
  for (const auto& [text, rank] : *found) {
    if (rank > best_rank_) {
      best_rank_ = rank;
      for (auto& rule : std::exchange(explanation_.deciding, {}))
        add_explained(explanation_.overridden, std::move(rule));
    }
    add_explained(rank == best_rank_ ? explanation_.deciding
                                     : explanation_.overridden,
                  {source, text});
  }
}

void access_explainer::add(const rule_source& source,
                           const result<acl_rules>& rules) {
  record(source, find_matches(rules));
}

void access_explainer::add(const acl_policy& policy, const std::string& role) {
  if (!by_policy_.contains(policy.id))
    by_policy_.emplace(policy.id, find_matches(parse_acl_rules(policy.rules)));
  record({"policy", policy.name, policy.id, role}, by_policy_.at(policy.id));
}

access_explanation access_explainer::finish() && {
  if (!explanation_.invalid.empty())
    explanation_.deciding.clear();
  return std::move(explanation_);
}

} // namespace praetor::model

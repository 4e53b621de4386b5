#include "protocol/model/acl/rule_layers.hpp"

#include "protocol/base/assert.hpp"

#include <algorithm>

namespace praetor::model {
namespace {

using named_rule = acl_rules::by_name::value_type;

// The rule with the longest prefix of the name. The greatest key that does not
// sort after `left` is that prefix, or it differs from `left` at some byte.
// Then the prefix cannot reach beyond the bytes that both share, and the search
// goes on with those.
const named_rule* longest_in(const acl_rules::by_name& prefixes,
                             std::string_view name) {
  for (auto left = name;;) {
    auto next = prefixes.upper_bound(left);
    if (next == prefixes.begin())
      return nullptr;
    const auto& rule = *std::prev(next);
    const auto& key = rule.first;
    if (left.starts_with(key))
      return &rule;
    auto common =
        std::mismatch(left.begin(), left.end(), key.begin(), key.end());
    auto shared = static_cast<std::size_t>(common.first - left.begin());
    PRAETOR_ASSERT(shared < left.size());
    left = left.substr(0, shared);
  }
}

} // namespace

void rule_layers::append(const rule_layers& lower) {
  layers_.insert(layers_.end(), lower.layers_.begin(), lower.layers_.end());
}

std::size_t rule_layers::override_with(acl_rules rules) {
  std::size_t count = 0;
  for (std::size_t i = 0; i < named_resources; ++i)
    for (auto kind : {&acl_rules::named::exact, &acl_rules::named::prefixes}) {
      auto& named = rules.of_names[i].*kind;
      std::erase_if(named, [&](const named_rule& rule) {
        return level_of(static_cast<resource>(i), kind, rule.first) ==
               rule.second;
      });
      count += named.size();
    }
  if (count > 0)
    layers_.insert(layers_.begin(),
                   std::make_shared<const acl_rules>(std::move(rules)));
  return count;
}

access rule_layers::level_of(resource what, rule_kind kind,
                             std::string_view name) const {
  for (const auto& layer : layers_) {
    const auto& rules = layer->of(what).*kind;
    if (auto rule = rules.find(name); rule != rules.end())
      return rule->second;
  }
  return access::unset;
}

access rule_layers::longest_prefix(resource what, std::string_view name) const {
  const named_rule* best = nullptr;
  for (const auto& layer : layers_) {
    const auto* rule = longest_in(layer->of(what).prefixes, name);
    if (rule && (!best || rule->first.size() > best->first.size()))
      best = rule;
  }
  return best ? best->second : access::unset;
}

access rule_layers::find(resource what, std::string_view name) const {
  auto exact = level_of(what, &acl_rules::named::exact, name);
  return exact == access::unset ? longest_prefix(what, name) : exact;
}

bool rule_layers::has_rule(resource what, rule_kind kind,
                           std::string_view prefix,
                           const rule_test& test) const {
  for (auto layer = layers_.begin(); layer != layers_.end(); ++layer) {
    const auto& rules = (*layer)->of(what).*kind;
    for (auto rule = rules.lower_bound(prefix);
         rule != rules.end() && rule->first.starts_with(prefix); ++rule) {
      auto overrides = [&](const auto& upper) {
        return (upper->of(what).*kind).contains(rule->first);
      };
      if (std::none_of(layers_.begin(), layer, overrides) &&
          test(rule->first, rule->second))
        return true;
    }
  }
  return false;
}

} // namespace praetor::model

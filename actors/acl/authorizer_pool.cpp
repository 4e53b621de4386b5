#include "actors/acl/authorizer_pool.hpp"

#include "protocol/base/bytes.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/model/acl/acl_rules.hpp"
#include "protocol/model/acl/acl_tenants.hpp"

#include <algorithm>

namespace praetor::actors {

struct parsed_policy {
  model::authorizer authorizer;
  std::string text; // as `write_acl_rules` returns it
  model::acl_rules rules;
  status syntax;
  std::uint64_t digest = fnv1a(text);
};

namespace {

// No name can imitate this, because `write_acl_rules` escapes line breaks.
constexpr std::string_view policy_section_end = "# end of policy\n";

} // namespace

template <class Value>
std::shared_ptr<const Value>
authorizer_pool::weak_table<Value>::find(const std::string& key) {
  const std::lock_guard guard(mutex_);
  auto entry = entries_.find(key);
  return entry == entries_.end() ? nullptr : entry->second.lock();
}

template <class Value>
std::shared_ptr<const Value>
authorizer_pool::weak_table<Value>::add(std::string key, Value value) {
  auto added = std::make_shared<const Value>(std::move(value));
  const std::lock_guard guard(mutex_);
  // Sweeping whenever the table has doubled takes constant time per entry.
  if (bytes_ >= sweep_at_bytes_) {
    std::erase_if(entries_, [](auto& entry) { return entry.second.expired(); });
    bytes_ = 0;
    for (const auto& entry : entries_)
      bytes_ += entry.first.size() + sizeof(Value);
    sweep_at_bytes_ = 2 * bytes_;
  }
  bytes_ += key.size() + sizeof(Value);
  auto& entry = entries_[std::move(key)];
  if (auto existing = entry.lock())
    return existing;
  entry = added;
  return added;
}

std::string shared_rules::text() const {
  std::string sections;
  for (const auto& policy : policies)
    sections.append(policy->text).append(policy_section_end);
  return sections + own_text;
}

std::shared_ptr<const parsed_policy>
authorizer_pool::parse_policies(std::span<const std::string_view> texts) {
  std::string key;
  for (auto text : texts)
    key.append(std::to_string(text.size())).append(":").append(text);
  if (auto known = policies_.find(key))
    return known;
  model::acl_rules merged;
  status syntax;
  for (auto text : texts) {
    if (auto rules = model::parse_acl_rules(text))
      merge(merged, *rules);
    else
      syntax = rules.failure();
  }
  model::authorizer compiled(merged, false);
  auto written = model::write_acl_rules(merged);
  return policies_.add(std::move(key), {std::move(compiled), std::move(written),
                                        std::move(merged), std::move(syntax)});
}

result<shared_rules_ptr>
authorizer_pool::combine(parsed_policies policies, std::string own_text,
                         const std::function<result<model::acl_rules>()>& own,
                         bool allows_by_default) {
  std::string key;
  byte_writer fields(key);
  fields.u8(allows_by_default ? 1 : 0);
  fields.varint(policies.size());
  for (const auto& policy : policies)
    fields.varint(policy->authorizer.id());
  key += own_text;
  if (auto known = combined_.find(key))
    return known;
  auto merged = own();
  if (!merged)
    return merged.failure();
  std::vector<model::authorizer> parts;
  auto digest = fnv1a(own_text) + (allows_by_default ? 1 : 0);
  for (const auto& policy : policies) {
    digest += policy->digest;
    merge(*merged, policy->rules);
    parts.push_back(policy->authorizer);
  }
  return combined_.add(
      std::move(key),
      {model::authorizer(*std::move(merged), parts, allows_by_default),
       std::move(policies), std::move(own_text), digest});
}

shared_rules_ptr authorizer_pool::compile(storage::token_rules rules,
                                          bool allows_by_default) {
  std::vector<std::string_view> texts;
  texts.reserve(rules.policies.size());
  for (const auto& policy : rules.policies)
    texts.emplace_back(policy->rules);
  std::ranges::sort(texts, [](std::string_view a, std::string_view b) {
    return a.size() == b.size() ? a < b : a.size() > b.size();
  });
  texts.erase(std::unique(texts.begin(), texts.end()), texts.end());
  parsed_policies policies;
  for (std::span rest(texts); !rest.empty();) {
    auto count = policies.size() + 1 < policy_layers_max ? 1 : rest.size();
    policies.push_back(parse_policies(rest.first(count)));
    // A policy from Consul is stored even if its rules cannot be parsed.
    if (!policies.back()->syntax)
      return compile({.own = model::deny_everything()}, allows_by_default);
    rest = rest.subspan(count);
  }
  // If a text repeats a rule without a name, the last one decides. So the last
  // section must have the merged levels.
  for (const auto& policy : policies)
    for (std::size_t i = 0; i < model::resources; ++i)
      merge(rules.own.plain[i], policy->rules.plain[i]);
  if (model::has_invalid_block(rules.own))
    return compile({.own = model::deny_everything()}, allows_by_default);
  return *combine(
      std::move(policies), model::write_acl_rules(rules.own),
      [&] { return std::move(rules.own); }, allows_by_default);
}

result<shared_rules_ptr> authorizer_pool::parse(std::string_view text,
                                                bool allows_by_default) {
  parsed_policies policies;
  while (policies.size() < policy_layers_max) {
    auto end = text.find(policy_section_end);
    if (end == std::string_view::npos)
      break;
    auto section = text.substr(0, end);
    policies.push_back(parse_policies({&section, 1}));
    if (!policies.back()->syntax)
      return policies.back()->syntax.failure();
    text.remove_prefix(end + policy_section_end.size());
  }
  return combine(
      std::move(policies), std::string(text),
      [&] { return model::parse_acl_rules(text); }, allows_by_default);
}

} // namespace praetor::actors

#include "protocol/model/acl/acl_tenants.hpp"

#include "protocol/model/query.hpp"

namespace praetor::model {
namespace {

// No rule uses this element of `plain`, and a denial in it survives merging.
constexpr auto invalid_block_mark = static_cast<std::size_t>(resource::key);

// A label can follow its block's name, or be nested in an object or a list.
std::vector<hcl_item> items_below_first_key(hcl_item item) {
  if (item.keys.size() > 1) {
    item.keys.erase(item.keys.begin());
    return {std::move(item)};
  }
  auto items = std::move(item.value.items);
  for (const auto& element : item.value.elements)
    items.insert(items.end(), element.items.begin(), element.items.end());
  return items;
}

void collect_tenant_blocks(const std::vector<hcl_item>& items,
                           const std::string& tenancy,
                           std::vector<std::vector<hcl_item>>& blocks) {
  constexpr std::string_view tenant = "default";
  for (const auto& item : items) {
    auto name = fold(item.keys.front().value);
    if (name != tenancy && name != tenancy + "_prefix")
      continue;
    for (const auto& block : items_below_first_key(item)) {
      auto label = fold(block.keys.front().value);
      if (name == tenancy ? label != tenant : !tenant.starts_with(label))
        continue;
      auto body = items_below_first_key(block);
      if (tenancy == "partition")
        collect_tenant_blocks(body, "namespace", blocks);
      blocks.push_back(std::move(body));
    }
  }
}

access level_by_prefix(const acl_rules::by_name& prefixes,
                       std::string_view name) {
  for (auto size = name.size() + 1; size-- > 0;)
    if (auto rule = prefixes.find(name.substr(0, size)); rule != prefixes.end())
      return rule->second;
  return access::unset;
}

} // namespace

std::vector<std::vector<hcl_item>>
default_tenant_blocks(const std::vector<hcl_item>& policy) {
  std::vector<std::vector<hcl_item>> blocks;
  collect_tenant_blocks(policy, "partition", blocks);
  collect_tenant_blocks(policy, "namespace", blocks);
  return blocks;
}

void add_restrictions(acl_rules& rules, const result<acl_rules>& block) {
  if (!block) {
    rules = deny_everything();
    rules.plain[invalid_block_mark] = access::deny;
    return;
  }
  for (std::size_t i = 0; i < resources; ++i)
    if (block->plain[i] == access::deny)
      rules.plain[i] = access::deny;
  for (auto kind : {&acl_rules::named::prefixes, &acl_rules::named::exact}) {
    for (std::size_t i = 0; i < named_resources; ++i)
      for (const auto& [name, level] : block->of_names[i].*kind)
        if (level == access::deny ||
            (level != access::unset &&
             !(rules.of_names[i].*kind).contains(name) &&
             level < level_by_prefix(rules.of_names[i].prefixes, name)))
          (rules.of_names[i].*kind)[name] = access::deny;
    // As text, a rule for intentions exists only within one for the service.
    auto& services = rules.of(resource::service);
    for (const auto& [name, level] : block->of(resource::intention).*kind)
      if ((rules.of(resource::intention).*kind).contains(name))
        (services.*kind).try_emplace(name, access::deny);
  }
}

bool has_invalid_block(const acl_rules& rules) {
  return rules.plain[invalid_block_mark] == access::deny;
}

acl_rules deny_everything() {
  acl_rules rules;
  for (auto& named : rules.of_names)
    named.prefixes[""] = access::deny;
  for (auto i = named_resources; i < resources; ++i)
    rules.plain[i] = access::deny;
  return rules;
}

} // namespace praetor::model

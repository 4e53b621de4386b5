#include "protocol/model/acl/authorizer.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/model/query.hpp"

#include <algorithm>

namespace praetor::model {
namespace {

using by_name = acl_rules::by_name;

bool grants(access given, access wanted) {
  PRAETOR_ASSERT(wanted >= access::read);
  return given != access::deny && given >= wanted;
}

// The rule with the longest prefix of the name. The greatest key that does not
// sort after `left` is that prefix, or it differs from `left` at some byte.
// Then the prefix cannot reach beyond the bytes that both share, and the search
// goes on with those.
access longest(const by_name& prefixes, std::string_view name) {
  for (auto left = name;;) {
    auto next = prefixes.upper_bound(left);
    if (next == prefixes.begin())
      return access::unset;
    auto& [key, given] = *std::prev(next);
    if (left.starts_with(key))
      return given;
    auto common =
        std::mismatch(left.begin(), left.end(), key.begin(), key.end());
    auto shared = static_cast<std::size_t>(common.first - left.begin());
    PRAETOR_ASSERT(shared < left.size());
    left = left.substr(0, shared);
  }
}

access find(const acl_rules::named& rules, std::string_view name) {
  if (auto exact = rules.exact.find(name); exact != rules.exact.end())
    return exact->second;
  return longest(rules.prefixes, name);
}

bool all_write(const by_name& rules, std::string_view prefix) {
  for (auto at = rules.lower_bound(prefix);
       at != rules.end() && at->first.starts_with(prefix); ++at)
    if (at->second != access::write)
      return false;
  return true;
}

bool any_grants(const by_name& rules, std::string_view prefix, access wanted) {
  for (auto at = rules.lower_bound(prefix);
       at != rules.end() && at->first.starts_with(prefix); ++at)
    if (grants(at->second, wanted))
      return true;
  return false;
}

// Whether the access is granted to at least one name with this prefix.
bool grants_some(const acl_rules::named& rules, std::string_view prefix,
                 access wanted, bool by_default) {
  auto above = longest(rules.prefixes, prefix);
  return (above == access::unset ? by_default : grants(above, wanted)) ||
         any_grants(rules.prefixes, prefix, wanted) ||
         any_grants(rules.exact, prefix, wanted);
}

// Whether every name with this prefix may be written.
bool writes_all(const acl_rules::named& rules, std::string_view prefix,
                bool by_default) {
  auto above = longest(rules.prefixes, prefix);
  return (above == access::unset ? by_default : above == access::write) &&
         all_write(rules.prefixes, prefix) && all_write(rules.exact, prefix);
}

constexpr resource case_insensitive_resources[] = {
    resource::intention, resource::node, resource::query, resource::service,
    resource::session};

bool has_upper_case(std::string_view name) {
  return std::ranges::any_of(name, [](char c) { return c >= 'A' && c <= 'Z'; });
}

// Of rules that differ only in case, the stricter one counts.
std::optional<acl_rules> folded_rules(const acl_rules& rules) {
  acl_rules folded;
  bool differs = false;
  for (auto what : case_insensitive_resources)
    for (auto part : {&acl_rules::named::exact, &acl_rules::named::prefixes})
      for (auto& [name, level] : rules.of(what).*part) {
        differs = differs || has_upper_case(name);
        auto& stored = (folded.of(what).*part)[fold(name)];
        if (stored == access::unset ||
            (level != access::unset && level < stored))
          stored = level;
      }
  return differs ? std::optional(std::move(folded)) : std::nullopt;
}

// A rule about a service also decides about its intentions, unless there is a
// rule for them: read and write allow to read them, deny denies it.
void imply_intentions(by_name& intentions, const by_name& services) {
  for (auto& [name, given] : services) {
    auto& one = intentions[name];
    if (one == access::unset)
      one = given == access::read || given == access::write ? access::read
                                                            : access::deny;
  }
}

} // namespace

void merge(access& into, access one) {
  if (into == access::deny || one == access::unset)
    return;
  if (one == access::deny || one > into)
    into = one;
}

void merge(acl_rules& into, const acl_rules& from) {
  for (std::size_t i = 0; i < named_resources; ++i) {
    for (auto& [name, one] : from.of_names[i].exact)
      merge(into.of_names[i].exact[name], one);
    for (auto& [name, one] : from.of_names[i].prefixes)
      merge(into.of_names[i].prefixes[name], one);
  }
  for (std::size_t i = 0; i < resources; ++i)
    merge(into.plain[i], from.plain[i]);
}

authorizer::authorizer(acl_rules rules, bool allows_by_default,
                       std::string accessor)
    : rules_(std::move(rules)), default_(allows_by_default),
      accessor_(std::move(accessor)) {
  auto& intentions = rules_.of(resource::intention);
  auto& services = rules_.of(resource::service);
  imply_intentions(intentions.exact, services.exact);
  imply_intentions(intentions.prefixes, services.prefixes);
  folded_ = folded_rules(rules_);
  PRAETOR_ASSERT(intentions.exact.size() >= services.exact.size());
  reads_any_intention_ = grants_some(intentions, "", access::read, default_);
  writes_all_intentions_ = writes_all(intentions, "", default_);
  writes_any_service_ = grants_some(services, "", access::write, default_);
  for (auto follower : {resource::mesh, resource::peering})
    if (auto& rule = rules_.plain[static_cast<std::size_t>(follower)];
        rule == access::unset)
      rule = rules_.plain[static_cast<std::size_t>(resource::operators)];
}

bool authorizer::allows(resource what, std::string_view name,
                        access wanted) const {
  auto place = static_cast<std::size_t>(what);
  PRAETOR_ASSERT(place < resources);
  if (what == resource::intention && name == "*")
    return wanted == access::read ? reads_any_intention_
                                  : writes_all_intentions_;
  if ((folded_ || has_upper_case(name)) &&
      restricts_other_spelling(what, name, wanted))
    return false;
  auto given = place < named_resources ? find(rules_.of_names[place], name)
                                       : rules_.plain[place];
  if (given != access::unset)
    return grants(given, wanted);
  return default_ && what != resource::acl;
}

bool authorizer::restricts_other_spelling(resource what, std::string_view name,
                                          access wanted) const {
  PRAETOR_ASSERT(wanted >= access::read);
  if (std::ranges::count(case_insensitive_resources, what) == 0 ||
      rules_.of(what).exact.contains(name))
    return false;
  auto level = find((folded_ ? *folded_ : rules_).of(what), fold(name));
  return level != access::unset && !grants(level, wanted);
}

bool authorizer::allows_tree(std::string_view prefix) const {
  return writes_all(rules_.of(resource::key), prefix, default_);
}

bool authorizer::allows_reading_below(std::string_view prefix) const {
  return grants_some(rules_.of(resource::key), prefix, access::read, default_);
}

bool authorizer::allows_reading_any(resource what) const {
  return grants_some(rules_.of(what), "", access::read, default_);
}

bool authorizer::allows_reading_all(resource what) const {
  auto& rules = rules_.of(what);
  auto denies = [](auto& rule) { return rule.second == access::deny; };
  return (default_ || longest(rules.prefixes, "") != access::unset) &&
         std::ranges::none_of(rules.prefixes, denies) &&
         std::ranges::none_of(rules.exact, denies);
}

bool authorizer::allows_listing_of(std::string_view key) const {
  for (auto length = key.size() + 1; length-- > 0;)
    if (allows(resource::key, key.substr(0, length), access::list))
      return true;
  return false;
}

bool authorizer::allows_any_write() const {
  auto is_write = [](access given) { return given == access::write; };
  auto writes = [&](const by_name& rules) {
    return std::any_of(rules.begin(), rules.end(),
                       [&](auto& one) { return is_write(one.second); });
  };
  return default_ ||
         std::any_of(rules_.plain.begin(), rules_.plain.end(), is_write) ||
         std::any_of(rules_.of_names.begin(), rules_.of_names.end(),
                     [&](auto& one) {
                       return writes(one.exact) || writes(one.prefixes);
                     });
}

authorizer agent_master_rights(const std::string& node) {
  acl_rules rules;
  rules.of(resource::agent).exact[node] = access::write;
  rules.of(resource::node).prefixes[""] = access::read;
  return {std::move(rules), false, "agent-recovery:" + node};
}

} // namespace praetor::model

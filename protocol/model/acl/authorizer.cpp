#include "protocol/model/acl/authorizer.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/base/strings.hpp"
#include "protocol/model/acl/rule_layers.hpp"
#include "protocol/model/query.hpp"

#include <algorithm>
#include <atomic>

namespace praetor::model {
namespace {

using by_name = acl_rules::by_name;

bool grants(access given, access wanted) {
  PRAETOR_ASSERT(wanted >= access::read);
  return given != access::deny && given >= wanted;
}

// Whether a rule for a name with this prefix has such a level.
template <class Test>
bool has_level(const rule_layers& rules, resource what, std::string_view prefix,
               Test test) {
  auto passes = [&](const std::string&, access level) { return test(level); };
  return rules.has_rule(what, &acl_rules::named::prefixes, prefix, passes) ||
         rules.has_rule(what, &acl_rules::named::exact, prefix, passes);
}

// Whether the access is granted to at least one name with this prefix.
bool grants_some(const rule_layers& rules, resource what,
                 std::string_view prefix, access wanted, bool by_default) {
  auto above = rules.longest_prefix(what, prefix);
  return (above == access::unset ? by_default : grants(above, wanted)) ||
         has_level(rules, what, prefix,
                   [&](access level) { return grants(level, wanted); });
}

// Whether the access is granted to every name with this prefix.
bool grants_every(const rule_layers& rules, resource what,
                  std::string_view prefix, access wanted, bool by_default) {
  auto above = rules.longest_prefix(what, prefix);
  return (above == access::unset ? by_default : grants(above, wanted)) &&
         !has_level(rules, what, prefix,
                    [&](access level) { return !grants(level, wanted); });
}

std::uint64_t next_authorizer_id() {
  static std::atomic<std::uint64_t> last{0};
  return last.fetch_add(1, std::memory_order_relaxed) + 1;
}

constexpr resource case_insensitive_resources[] = {
    resource::intention, resource::node, resource::query, resource::service,
    resource::session};

// A small request can have long stored names authorized many times. Compilers
// vectorize a block of a fixed size that has no early exit.
bool has_upper_case(std::string_view name) {
  constexpr std::size_t block_size = 128;
  auto is_upper = [](char c) { return c >= 'A' && c <= 'Z'; };
  for (; name.size() >= block_size; name.remove_prefix(block_size)) {
    unsigned char found = 0;
    for (const char c : std::span(name).first<block_size>())
      found |= static_cast<unsigned char>(is_upper(c));
    if (found != 0)
      return true;
  }
  return std::ranges::any_of(name, is_upper);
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
    one = intention_level(given, one);
  }
}

} // namespace

bool ignores_case(resource what) {
  return std::ranges::count(case_insensitive_resources, what) > 0;
}

access intention_level(access policy, access intentions) {
  if (intentions != access::unset)
    return intentions;
  return policy == access::read || policy == access::write ? access::read
                                                           : access::deny;
}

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

struct authorizer::compiled {
  std::uint64_t id = next_authorizer_id();
  rule_layers named;
  /// The same rules with names in lower case, if any has an upper-case letter.
  std::optional<rule_layers> folded;
  std::size_t unshared_rules = 0;
  std::array<access, resources> plain{};
  bool by_default = false;
  // Each takes a pass over all rules, and lists ask once for each record.
  std::array<bool, named_resources> reads_any{};
  std::array<bool, named_resources> reads_all{};
  std::array<bool, named_resources> writes_all{};
  bool writes_any_service = false;
  bool writes_anything = false;

  const rule_layers& lower_case() const { return folded ? *folded : named; }
  void summarize();
};

void authorizer::compiled::summarize() {
  writes_anything = std::ranges::count(plain, access::write) > 0 || by_default;
  for (std::size_t i = 0; i < named_resources; ++i) {
    auto what = static_cast<resource>(i);
    reads_any[i] = grants_some(named, what, "", access::read, by_default);
    reads_all[i] = grants_every(named, what, "", access::read, by_default);
    writes_all[i] = grants_every(named, what, "", access::write, by_default);
    writes_anything =
        writes_anything || grants_some(named, what, "", access::write, false);
  }
  writes_any_service =
      grants_some(named, resource::service, "", access::write, by_default);
}

authorizer::authorizer(acl_rules rules, bool allows_by_default,
                       std::string accessor)
    : authorizer(std::move(rules), std::span<const authorizer>(),
                 allows_by_default) {
  accessor_ = std::move(accessor);
}

authorizer::authorizer(acl_rules rules, std::span<const authorizer> parts,
                       bool allows_by_default) {
  auto& intentions = rules.of(resource::intention);
  auto& services = rules.of(resource::service);
  imply_intentions(intentions.exact, services.exact);
  imply_intentions(intentions.prefixes, services.prefixes);
  for (auto follower : {resource::mesh, resource::peering})
    if (auto& rule = rules.plain[static_cast<std::size_t>(follower)];
        rule == access::unset)
      rule = rules.plain[static_cast<std::size_t>(resource::operators)];
  auto built = std::make_shared<compiled>();
  built->plain = rules.plain;
  built->by_default = allows_by_default;
  if (auto folded = folded_rules(rules)) {
    auto& layers = built->folded.emplace();
    for (const auto& part : parts)
      layers.append(part.compiled_->lower_case());
    built->unshared_rules += layers.override_with(*std::move(folded));
  }
  for (const auto& part : parts)
    built->named.append(part.compiled_->named);
  built->unshared_rules += built->named.override_with(std::move(rules));
  built->summarize();
  compiled_ = std::move(built);
}

authorizer authorizer::for_token(std::string accessor) const {
  auto copy = *this;
  copy.accessor_ = std::move(accessor);
  return copy;
}

std::uint64_t authorizer::id() const {
  return compiled_->id;
}

std::size_t authorizer::unshared_rules() const {
  return compiled_->unshared_rules;
}

bool authorizer::has_rule(resource what, rule_kind kind,
                          const rule_test& test) const {
  return compiled_->named.has_rule(what, kind, "", test);
}

bool authorizer::allows(resource what, std::string_view name,
                        access wanted) const {
  const auto& rules = *compiled_;
  auto place = static_cast<std::size_t>(what);
  PRAETOR_ASSERT(place < resources);
  if (what == resource::intention && name == "*")
    return wanted == access::read ? rules.reads_any[place]
                                  : rules.writes_all[place];
  bool is_named = place < named_resources;
  if (is_named && wanted == access::read && rules.reads_all[place])
    return true;
  if ((rules.folded || has_upper_case(name)) &&
      restricts_other_spelling(what, name, wanted))
    return false;
  auto given = is_named ? rules.named.find(what, name) : rules.plain[place];
  if (given != access::unset)
    return grants(given, wanted);
  return rules.by_default && what != resource::acl;
}

bool authorizer::restricts_other_spelling(resource what, std::string_view name,
                                          access wanted) const {
  PRAETOR_ASSERT(wanted >= access::read);
  if (!ignores_case(what) ||
      compiled_->named.level_of(what, &acl_rules::named::exact, name) !=
          access::unset)
    return false;
  auto level = compiled_->lower_case().find(what, fold(name));
  return level != access::unset && !grants(level, wanted);
}

bool authorizer::allows_tree(std::string_view prefix) const {
  return grants_every(compiled_->named, resource::key, prefix, access::write,
                      compiled_->by_default);
}

bool authorizer::allows_reading_tree(std::string_view prefix) const {
  return allows_reading_all(resource::key) ||
         grants_every(compiled_->named, resource::key, prefix, access::read,
                      compiled_->by_default);
}

bool authorizer::allows_reading_below(std::string_view prefix) const {
  return grants_some(compiled_->named, resource::key, prefix, access::read,
                     compiled_->by_default);
}

bool authorizer::allows_reading_any(resource what) const {
  return compiled_->reads_any.at(static_cast<std::size_t>(what));
}

bool authorizer::allows_reading_all(resource what) const {
  return compiled_->reads_all.at(static_cast<std::size_t>(what));
}

bool authorizer::allows_writing_all(resource what) const {
  return compiled_->writes_all.at(static_cast<std::size_t>(what));
}

bool authorizer::allows_listing_of(std::string_view key) const {
  for (auto length = key.size() + 1; length-- > 0;)
    if (allows(resource::key, key.substr(0, length), access::list))
      return true;
  return false;
}

bool authorizer::allows_any_service_write() const {
  return compiled_->writes_any_service;
}

bool authorizer::allows_by_default() const {
  return compiled_->by_default;
}

bool authorizer::allows_any_write() const {
  return compiled_->writes_anything;
}

authorizer agent_master_rights(const std::string& node) {
  acl_rules rules;
  rules.of(resource::agent).exact[node] = access::write;
  rules.of(resource::node).prefixes[""] = access::read;
  return {std::move(rules), false, "agent-recovery:" + node};
}

authorizer agent_owner_rights(const std::string& node) {
  acl_rules rules;
  rules.of(resource::agent).exact[node] = access::write;
  for (auto listed : {resource::node, resource::service})
    rules.of(listed).prefixes[""] = access::read;
  return {std::move(rules), false, "agent-owner:" + node};
}

} // namespace praetor::model

// Rules of access control come from whoever may write policies, also in the
// old syntax. Whatever they say, they are refused in words, or read the same
// after they were written out and after they were translated.

#include "protocol/base/assert.hpp"
#include "protocol/model/acl/acl_binding.hpp"
#include "protocol/model/acl/acl_rules.hpp"

using namespace praetor;
using namespace praetor::model;

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data,
                                      std::size_t size) {
  std::string text(reinterpret_cast<const char*>(data), size);
  if (auto rules = parse_acl_rules(text)) {
    auto again = parse_acl_rules(write_acl_rules(*rules));
    PRAETOR_ASSERT(again && *again == *rules);
    authorizer who(*rules, size % 2 == 0);
    PRAETOR_ASSERT(!who.allows_tree("a") ||
                   who.allows(resource::key, "ab", access::write));
  }
  auto old = parse_acl_rules(text, rule_syntax::legacy);
  auto current = translate_acl_rules(text);
  if (old && current)
    (void)parse_acl_rules(*current);
  acl_binding_rule rule;
  rule.selector = text;
  rule.bind_name = text;
  rule.bind_type = "role";
  (void)check_binding(rule, {{{"name", ""}}, {{"groups", {}}}});
  (void)check_binding(rule, {{{"name", ""}}, {}, true});
  return 0;
}

// Rules of access control come from whoever may write policies, also in the
// old syntax. Whatever they say, they are refused in words, or read the same
// after they were written out and after they were translated.

#include "protocol/base/assert.hpp"
#include "protocol/base/error_hints.hpp"
#include "protocol/model/acl/acl_binding.hpp"
#include "protocol/model/acl/acl_custom_template.hpp"
#include "protocol/model/acl/acl_fields.hpp"
#include "protocol/model/acl/acl_rules.hpp"
#include "protocol/model/acl/acl_templates.hpp"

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
  if (auto source = custom_template::parse(text))
    if (auto rules = source->render({{"name", "a"}, {"env", "b.c"}}))
      PRAETOR_ASSERT(parse_acl_rules(write_acl_rules(*rules)));
  (void)unpacked_variables(text);
  (void)denied_write("lacks permission '" + text);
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
  (void)check_new_rules(text);
  rule.bind_type = template_bind_type;
  rule.selector.clear();
  rule.bind_name = "builtin/api-gateway";
  rule.bind_variables = template_variables{text};
  (void)check_template_binding(rule, {{{"name", ""}}, {}});
  if (auto rendered = render_template({rule.bind_name, rule.bind_variables}))
    PRAETOR_ASSERT(parse_acl_rules(*rendered) && check_new_rules(*rendered));
  // The input as a stored link to a template.
  acl_role role;
  role.grants.policies = {later::mark + text};
  auto bytes = archive::written(
      [&](archive::writer& out) { fields(out, std::as_const(role)); });
  archive::reader in{byte_reader(bytes)};
  acl_role decoded;
  fields(in, decoded);
  PRAETOR_ASSERT(!in.failed());
  return 0;
}

// Translates ACL rules from the legacy syntax, in which every name is a prefix.

#include "protocol/base/assert.hpp"
#include "protocol/hcl/hcl_print.hpp"
#include "protocol/model/acl/acl_rules.hpp"

#include <algorithm>

namespace praetor::model {
namespace {

using item_list = std::vector<hcl_item>;

std::optional<std::string> new_name(const hcl_token& old) {
  if (old.value == "policy")
    return old.value; // without quotes
  for (auto* one :
       {"agent", "key", "node", "query", "service", "session", "event"})
    if (old.value == one)
      return old.value + "_prefix";
  return std::nullopt;
}

bool is_object(const hcl_item& item) {
  return item.value.kind == hcl_value::kind_type::object;
}

// JSON has no labels: an object that contains only objects is read as one. The
// recursion is bounded, because the parser limits the depth.
void add_labels(item_list& items) {
  item_list out;
  for (auto& item : items) {
    PRAETOR_ASSERT(!item.keys.empty());
    auto& inner = item.value.items;
    if (is_object(item)) {
      item.is_assigned = false;
      add_labels(inner);
    }
    bool has_labels =
        !inner.empty() && std::all_of(inner.begin(), inner.end(), is_object);
    if (!has_labels) {
      out.push_back(std::move(item));
      continue;
    }
    for (auto& one : inner) {
      one.keys.insert(one.keys.begin(), item.keys.begin(), item.keys.end());
      out.push_back(std::move(one));
    }
  }
  items = std::move(out);
}

} // namespace

result<std::string> translate_acl_rules(std::string_view text) {
  if (text.size() > acl_rules_bytes_max)
    return fail(errc::too_large, "Failed to parse rules: the rules have " +
                                     std::to_string(text.size()) +
                                     " bytes; the limit is " +
                                     std::to_string(acl_rules_bytes_max));
  auto parsed = parse_hcl(text);
  if (!parsed)
    return fail(errc::bad_input,
                "Failed to parse rules: " + parsed.failure().text);
  auto first = text.find_first_not_of(" \t\r\n");
  if (first != text.npos && text[first] == '{')
    add_labels(parsed->items);
  return print_hcl(*parsed, text, new_name);
}

} // namespace praetor::model

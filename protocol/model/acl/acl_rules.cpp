#include "protocol/model/acl/acl_rules.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/base/uuid.hpp"
#include "protocol/hcl/hcl.hpp"
#include "protocol/model/acl/acl_tenants.hpp"
#include "protocol/model/query.hpp"

#include <algorithm>
#include <set>

namespace praetor::model {
namespace {

using hcl_kind = hcl_value::kind_type;

// A resource's name in rules, and its names in Consul's error texts.
struct resource_words {
  resource what;
  const char* name;
};

// In the order in which Consul checks them, which decides the error to report.
constexpr resource_words words[] = {
    {resource::agent, "agent"},     {resource::key, "key"},
    {resource::node, "node"},       {resource::service, "service"},
    {resource::session, "session"}, {resource::event, "event"},
    {resource::query, "query"},
};

constexpr std::pair<const char*, resource> mesh_words[] = {
    {"mesh", resource::mesh}, {"peering", resource::peering}};

constexpr std::string_view unnamed_rules[] = {"acl", "keyring", "mesh",
                                              "operator", "peering"};

constexpr const char* valid_rules_hint =
    "expected acl, keyring, mesh, operator, peering, or one of agent, event, "
    "key, node, query, service and session, with or without _prefix";

std::string quoted_name(std::string_view text) {
  std::string out = "\"";
  for (char c : text) {
    if (c == '"' || c == '\\')
      out += '\\';
    out += c;
  }
  return out + "\"";
}

access access_named(std::string_view text) {
  constexpr std::pair<std::string_view, access> names[] = {
      {"deny", access::deny},
      {"read", access::read},
      {"list", access::list},
      {"write", access::write}};
  for (auto& [name, one] : names)
    if (equal_folded(text, name))
      return one;
  return access::unset;
}

const char* type_of(const hcl_value& value) {
  return value.kind == hcl_kind::list ? "a list" : "a block";
}

// The position of a value in the text; for an object, that of its first field.
std::string place_of(const hcl_value& value) {
  return value.items.empty() ? value.first.place()
                             : value.items.front().keys.front().place();
}

error unreadable(const std::string& why) {
  return fail(errc::bad_input, "Failed to parse ACL rules: " + why);
}

// The value of a field. If there are several, the last one counts, as
// everywhere in HCL.
result<std::string> text_of(const std::vector<hcl_item>& items,
                            std::string_view name, const std::string& place) {
  std::string found;
  for (auto& item : items) {
    PRAETOR_ASSERT(!item.keys.empty());
    if (!equal_folded(item.keys.front().value, name))
      continue;
    if (item.value.kind != hcl_kind::scalar || item.keys.size() > 1)
      return unreadable("At " + place_of(item.value) + ": " + place +
                        ": expected a string, got " + type_of(item.value));
    found = item.value.first.value;
  }
  return found;
}

/// A rule as written, before it is checked.
struct written_rule {
  const std::string& name; // in the document; many rules can share it
  std::string policy;
  std::string intentions;
  bool is_in_list = false; // {"key": {"NAME": [{"policy": ...}]}}
};

class rule_reader {
public:
  rule_reader(const std::vector<hcl_item>& items, rule_syntax syntax)
      : items_(items), syntax_(syntax) {}

  result<acl_rules> read() {
    if (syntax_ == rule_syntax::current)
      if (auto ok = read_plain("acl", resource::acl); !ok)
        return ok.failure();
    for (auto& one : words) {
      bool is_old = syntax_ == rule_syntax::legacy;
      if (auto ok = read_named(one, one.name, is_old); !ok)
        return ok.failure();
      if (is_old)
        continue;
      if (auto ok = read_named(one, std::string(one.name) + "_prefix", true);
          !ok)
        return ok.failure();
    }
    if (auto ok = read_plain("keyring", resource::keyring); !ok)
      return ok.failure();
    if (auto ok = read_plain("operator", resource::operators); !ok)
      return ok.failure();
    if (syntax_ == rule_syntax::current)
      for (auto [name, what] : mesh_words)
        if (auto ok = read_plain(name, what); !ok) {
          tolerate(ok.failure());
          out_.plain[static_cast<std::size_t>(what)] = access::deny;
        }
    note_unknown_rules();
    return std::move(out_);
  }

  /// The first mistake that `read` has tolerated.
  const status& mistake() const { return mistake_; }

private:
  void tolerate(error why) {
    if (mistake_)
      mistake_ = std::move(why);
  }
  void tolerate(const hcl_token& at, const std::string& why) {
    if (mistake_)
      tolerate(unreadable("At " + at.place() + ": " + why));
  }

  void note_repeated(const hcl_token& key, std::set<std::string>& seen) {
    if (!seen.insert(fold(key.value)).second)
      tolerate(key,
               quoted_name(key.value) +
                   " was already set. Each argument can only be defined once");
  }

  void note_unknown_rules() {
    constexpr std::string_view suffix = "_prefix";
    std::set<std::string> seen;
    for (auto& item : items_) {
      auto& key = item.keys.front();
      auto name = fold(key.value);
      if (std::ranges::count(unnamed_rules, name) > 0) {
        note_repeated(key, seen);
        continue;
      }
      if (name.ends_with(suffix))
        name.resize(name.size() - suffix.size());
      // Consul has removed workload identities, but still accepts their rules.
      if (name == "identity" || std::ranges::any_of(words, [&](auto& known) {
            return name == known.name;
          }))
        continue;
      bool is_enterprise = name == "namespace" || name == "partition";
      tolerate(key,
               "unknown rule " + quoted_name(key.value) + ": " +
                   (is_enterprise ? name + "s are a Consul Enterprise feature"
                                  : valid_rules_hint));
    }
  }

  void note_unknown_fields(const std::string& rule,
                           const std::vector<hcl_item>& fields) {
    bool is_service = rule.starts_with("service");
    std::set<std::string> seen;
    for (auto& field : fields) {
      auto& key = field.keys.front();
      if (!equal_folded(key.value, "policy") &&
          !(is_service && equal_folded(key.value, "intentions")))
        tolerate(key, "unknown field " + quoted_name(key.value) + " in the " +
                          rule + " rule: expected policy" +
                          (is_service ? " or intentions" : ""));
      note_repeated(key, seen);
    }
  }

  status read_plain(const std::string& name, resource what) {
    auto given = text_of(items_, name, "root." + name);
    if (!given)
      return given.failure();
    if (given->empty())
      return {};
    auto found = access_named(*given);
    if (found == access::unset || found == access::list)
      return fail(errc::bad_input,
                  "Invalid " + name + " policy: " + quoted_name(*given));
    out_.plain[static_cast<std::size_t>(what)] = found;
    return {};
  }

  // The label of a block is beside its name, or one level below.
  status collect(const hcl_item& item, const std::string& name,
                 std::vector<written_rule>& out) {
    PRAETOR_ASSERT(!item.keys.empty());
    auto& value = item.value;
    auto add = [&](const std::string& label,
                   const std::vector<hcl_item>& fields) -> status {
      auto place = "root." + name + "[" + std::to_string(out.size()) + "].";
      auto policy = text_of(fields, "policy", place + "Policy");
      if (!policy)
        return policy.failure();
      auto intentions = text_of(fields, "intentions", place + "Intentions");
      if (!intentions)
        return intentions.failure();
      note_unknown_fields(name, fields);
      out.push_back({label, *policy, *intentions});
      return {};
    };
    if (value.kind == hcl_kind::scalar)
      return unreadable("At " + value.first.place() +
                        ": expected a block, got a single value");
    if (item.keys.size() > 1)
      return add(item.keys[1].value,
                 item.keys.size() == 2 ? value.items : std::vector<hcl_item>());
    std::vector<const hcl_value*> objects;
    for (auto& element : value.elements)
      objects.push_back(&element);
    if (value.kind == hcl_kind::object)
      objects.push_back(&value);
    auto usage = "expected " + name + " \"NAME\" { policy = ... }";
    for (auto* object : objects) {
      if (object->kind != hcl_kind::object)
        tolerate(item.keys.front(), usage);
      for (auto& inner : object->items) {
        auto& label = inner.keys.front();
        if (inner.value.kind == hcl_kind::scalar)
          tolerate(label, usage);
        if (inner.value.kind == hcl_kind::object)
          if (auto ok = add(label.value, inner.value.items); !ok)
            return ok;
        std::set<std::pair<std::string, std::string>> distinct;
        for (auto& body : inner.value.elements) {
          if (!add(label.value, body.items))
            out.push_back({label.value, "", ""});
          out.back().is_in_list = true;
          if (!distinct.emplace(out.back().policy, out.back().intentions)
                   .second)
            out.pop_back();
        }
      }
    }
    return {};
  }

  status read_named(const resource_words& about, const std::string& name,
                    bool is_prefix) {
    std::vector<written_rule> found;
    for (auto& item : items_)
      if (equal_folded(item.keys.front().value, name))
        if (auto ok = collect(item, name, found); !ok)
          return ok;
    for (auto& one : found)
      if (auto ok = take(about, name, one, is_prefix); !ok) {
        if (!one.is_in_list)
          return ok;
        // Stored policies have this form, so the log must accept it.
        tolerate(ok.failure());
        auto denied = take(about, name, {one.name, "deny", ""}, is_prefix);
        PRAETOR_ASSERT(denied);
      }
    return {};
  }

  status take(const resource_words& about, const std::string& name,
              const written_rule& one, bool is_prefix) {
    auto given = access_named(one.policy);
    bool is_service = about.what == resource::service;
    if (given == access::unset ||
        (given == access::list && about.what != resource::key))
      return refusal(about, name + " policy", one, one.policy);
    auto intentions = access::unset;
    if (is_service && !one.intentions.empty()) {
      intentions = access_named(one.intentions);
      if (intentions == access::unset || intentions == access::list)
        return refusal(about, name + " intentions policy", one, one.intentions);
    }
    auto place = [&](resource what) -> access& {
      auto& rules = out_.of(what);
      return (is_prefix ? rules.prefixes : rules.exact)[one.name];
    };
    PRAETOR_ASSERT(given != access::unset);
    PRAETOR_ASSERT(intentions != access::list);
    merge(place(about.what), given);
    if (intentions != access::unset)
      merge(place(resource::intention), intentions);
    return {};
  }

  static error refusal(const resource_words& about, const std::string& what,
                       const written_rule& one, const std::string& level) {
    constexpr std::size_t shown_bytes_max = 1024;
    auto allowed = about.what == resource::key ? "read, list, write or deny"
                                               : "read, write or deny";
    return fail(errc::bad_input,
                "Invalid " + what + ": " + quoted_name(level) +
                    " in the rule for " +
                    quoted_name(one.name.substr(0, shown_bytes_max)) +
                    "; must be " + allowed);
  }

  const std::vector<hcl_item>& items_;
  rule_syntax syntax_;
  acl_rules out_;
  status mistake_;
};

const char* name_of(access one) {
  switch (one) {
  case access::unset:
    return "";
  case access::deny:
    return "deny";
  case access::read:
    return "read";
  case access::list:
    return "list";
  case access::write:
    return "write";
  }
  PRAETOR_ASSERT(!"the range of rights");
  return "";
}

std::string json_quoted(std::string_view text) {
  std::string out = "\"";
  for (char c : text) {
    auto byte = static_cast<unsigned char>(c);
    if (c == '"' || c == '\\')
      out += '\\';
    // HCL would evaluate "${...}", so the "$" is escaped.
    if (byte < 0x20 || c == '$')
      out += "\\x" + to_hex(byte);
    else
      out += c;
  }
  return out + "\"";
}

} // namespace

const char* const management_rules = "\n"
                                     "acl = \"write\"\n"
                                     "agent_prefix \"\" {\n"
                                     "\tpolicy = \"write\"\n"
                                     "}\n"
                                     "event_prefix \"\" {\n"
                                     "\tpolicy = \"write\"\n"
                                     "}\n"
                                     "key_prefix \"\" {\n"
                                     "\tpolicy = \"write\"\n"
                                     "}\n"
                                     "keyring = \"write\"\n"
                                     "node_prefix \"\" {\n"
                                     "\tpolicy = \"write\"\n"
                                     "}\n"
                                     "operator = \"write\"\n"
                                     "query_prefix \"\" {\n"
                                     "\tpolicy = \"write\"\n"
                                     "}\n"
                                     "service_prefix \"\" {\n"
                                     "\tpolicy = \"write\"\n"
                                     "\tintentions = \"write\"\n"
                                     "}\n"
                                     "session_prefix \"\" {\n"
                                     "\tpolicy = \"write\"\n"
                                     "}";

result<acl_rules> parse_acl_rules(std::string_view text, rule_syntax syntax) {
  if (text.size() > acl_rules_bytes_max)
    return unreadable("the rules have " + std::to_string(text.size()) +
                      " bytes; the limit is " +
                      std::to_string(acl_rules_bytes_max));
  auto parsed = parse_hcl(text);
  if (!parsed)
    return unreadable(parsed.failure().text);
  auto rules = rule_reader(parsed->items, syntax).read();
  if (rules)
    for (const auto& block : default_tenant_blocks(parsed->items))
      add_restrictions(*rules, rule_reader(block, syntax).read());
  // The management policy's text is replicated state and so cannot gain these
  // rules. Without them, `mesh = "read"` in a second policy would narrow it.
  if (rules && text == management_rules)
    for (auto [name, what] : mesh_words)
      rules->plain[static_cast<std::size_t>(what)] = access::write;
  return rules;
}

result<acl_rules> parse_rules_without_tenants(std::string_view text) {
  if (text.size() > acl_rules_bytes_max)
    return unreadable("the rules exceed the size limit");
  auto parsed = parse_hcl(text);
  if (!parsed)
    return unreadable(parsed.failure().text);
  return rule_reader(parsed->items, rule_syntax::current).read();
}

status check_new_rules(std::string_view text) {
  if (text.size() > acl_rules_bytes_max)
    return {}; // `parse_acl_rules` reports it, as it does syntax errors
  auto parsed = parse_hcl(text);
  if (!parsed)
    return {};
  rule_reader reader(parsed->items, rule_syntax::current);
  return reader.read() ? reader.mistake() : status();
}

std::string write_acl_rules(const acl_rules& rules) {
  std::string out;
  auto plain = [&](const char* name, resource what) {
    auto one = rules.plain[static_cast<std::size_t>(what)];
    if (one != access::unset)
      out += std::string(name) + " = \"" + name_of(one) + "\"\n";
  };
  plain("acl", resource::acl);
  plain("keyring", resource::keyring);
  plain("operator", resource::operators);
  for (auto [name, what] : mesh_words)
    plain(name, what);
  auto named = [&](const resource_words& about, const std::string& kind,
                   const acl_rules::by_name& all,
                   const acl_rules::by_name& intentions) {
    for (auto& [name, one] : all) {
      PRAETOR_ASSERT(one != access::unset);
      out += kind + " " + json_quoted(name) + " { policy = \"" + name_of(one) +
             "\"";
      auto more = intentions.find(name);
      if (about.what == resource::service && more != intentions.end())
        out += std::string(" intentions = \"") + name_of(more->second) + "\"";
      out += " }\n";
    }
  };
  auto& intentions = rules.of(resource::intention);
  for (auto& one : words) {
    named(one, one.name, rules.of(one.what).exact, intentions.exact);
    named(one, std::string(one.name) + "_prefix", rules.of(one.what).prefixes,
          intentions.prefixes);
  }
  return out;
}

acl_rules rules_of(const service_identity& who) {
  acl_rules rules;
  auto& services = rules.of(resource::service);
  services.exact[who.service] = access::write;
  services.exact[who.service + "-sidecar-proxy"] = access::write;
  services.prefixes[""] = access::read;
  rules.of(resource::node).prefixes[""] = access::read;
  return rules;
}

acl_rules rules_of(const node_identity& who) {
  acl_rules rules;
  rules.of(resource::node).exact[who.node] = access::write;
  rules.of(resource::service).prefixes[""] = access::read;
  return rules;
}

} // namespace praetor::model

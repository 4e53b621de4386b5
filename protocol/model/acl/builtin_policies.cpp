#include "protocol/model/acl/builtin_policies.hpp"

#include "protocol/model/acl/acl_binding.hpp"
#include "protocol/model/acl/acl_rules.hpp"
#include "protocol/model/acl/acl_templates.hpp"
#include "protocol/model/command.hpp"

namespace praetor::model {
namespace {

constexpr std::string_view builtin_prefix = "builtin/";

// keyring:read reveals the gossip key, and acl:read the secrets of auth
// methods.
constexpr const char* viewer_rules = R"(operator = "read"
agent_prefix "" { policy = "read" }
event_prefix "" { policy = "read" }
key_prefix "" { policy = "read" }
node_prefix "" { policy = "read" }
query_prefix "" { policy = "read" }
service_prefix "" { policy = "read" }
session_prefix "" { policy = "read" }
)";

std::string read_only_rules() {
  constexpr std::string_view write = "\"write\"";
  std::string rules = management_rules;
  for (auto at = rules.find(write); at != rules.npos; at = rules.find(write))
    rules.replace(at, write.size(), "\"read\"");
  return rules;
}

} // namespace

std::optional<acl_policy> builtin_policy(std::string_view id) {
  acl_policy made;
  made.id = id;
  if (id == management_policy_id) {
    made.name = "global-management";
    made.description = "Builtin Policy that grants unlimited access";
    made.rules = management_rules;
  } else if (id == read_only_policy_id) {
    made.name = std::string(builtin_prefix) + "global-read-only";
    made.description =
        "Builtin Policy that grants unlimited read-only access to all "
        "components";
    made.rules = read_only_rules();
  } else if (id == viewer_policy_id) {
    made.name = std::string(builtin_prefix) + "viewer";
    made.description = "Builtin Policy that grants read-only access, except to "
                       "ACLs and gossip keys";
    made.rules = viewer_rules;
  } else {
    return {};
  }
  return made;
}

std::string policy_name_fault(const acl_policy& of) {
  auto name = of.name;
  if (auto own = builtin_policy(of.id); own && own->name == name)
    return {};
  if (name.starts_with('/') || name.starts_with(builtin_prefix))
    return "invalid Name. Names cannot be prefixed with '/' or 'builtin/'";
  if (auto slash = name.find('/'); slash != name.npos)
    name[slash] = '-';
  return is_acl_name(name, acl_policy_name_max)
             ? ""
             : "invalid Name. Only alphanumeric characters, a single '/', '-' "
               "and '_' are allowed";
}

acl_policy_put put_policy(acl_policy made, bool must_exist) {
  made.modified = made.name.find('/') == made.name.npos ? 0 : by_later_rules;
  if (is_template_record(made))
    made.modified = by_template_rules;
  return {std::move(made), must_exist};
}

acl_binding_rule_put put_rule(acl_binding_rule made, const std::string& type,
                              bool must_exist) {
  bool is_later = type == "kubernetes" || made.bind_type == "policy";
  made.modified = is_later ? by_later_rules : 0;
  return {std::move(made), must_exist};
}

} // namespace praetor::model

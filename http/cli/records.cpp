#include "http/cli/records.hpp"

namespace praetor::http::cli {
namespace {

// Their names are those of the records, which other sources use as well.
namespace layouts {

using enum member_type;

constexpr member link[] = {{"ID"}, {"Name"}};

constexpr member service_identity[] = {{"ServiceName"},
                                       {"Datacenters", texts, true}};

constexpr member node_identity[] = {{"NodeName"}, {"Datacenter"}};

constexpr member template_variables[] = {{"Name"}};

constexpr member templated_policy[] = {
    {"TemplateName"},
    {"TemplateVariables", open_record, true, template_variables},
    {"Datacenters", texts, true},
};

constexpr member token[] = {
    {"CreateIndex", integer},
    {"ModifyIndex", integer},
    {"Name", text, true},
    {"AccessorID"},
    {"SecretID"},
    {"Description"},
    {"Policies", records, true, link},
    {"Roles", records, true, link},
    {"ServiceIdentities", records, true, service_identity},
    {"NodeIdentities", records, true, node_identity},
    {"TemplatedPolicies", records, true, templated_policy},
    {"Local", boolean},
    {"AuthMethod", text, true},
    {"User", text, true},
    {"ExpirationTTL", integer, true}, // nanoseconds
    {"ExpirationTime", time, true},
    {"CreateTime", time},
    {"Hash", bytes, true},
    {"Rules", text, true},
    {"Namespace", text, true},
};

constexpr member token_entry[] = {
    {"CreateIndex", integer},
    {"ModifyIndex", integer},
    {"Name", text, true},
    {"AccessorID"},
    {"SecretID"},
    {"Description"},
    {"Policies", records, true, link},
    {"Roles", records, true, link},
    {"ServiceIdentities", records, true, service_identity},
    {"NodeIdentities", records, true, node_identity},
    {"TemplatedPolicies", records, true, templated_policy},
    {"Local", boolean},
    {"AuthMethod", text, true},
    {"User", text, true},
    {"ExpirationTime", time, true},
    {"CreateTime", time},
    {"Hash", bytes},
    {"Legacy", boolean},
    {"Namespace", text, true},
};

constexpr member policy[] = {
    {"ID"},
    {"Name"},
    {"Description"},
    {"Rules"},
    {"Datacenters", texts},
    {"Hash", bytes},
    {"CreateIndex", integer},
    {"ModifyIndex", integer},
    {"Namespace", text, true},
};

constexpr member policy_entry[] = {
    {"ID"},
    {"Name"},
    {"Description"},
    {"Datacenters", texts},
    {"Hash", bytes},
    {"CreateIndex", integer},
    {"ModifyIndex", integer},
    {"Namespace", text, true},
};

constexpr member role[] = {
    {"ID"},
    {"Name"},
    {"Description"},
    {"Policies", records, true, link},
    {"ServiceIdentities", records, true, service_identity},
    {"NodeIdentities", records, true, node_identity},
    {"TemplatedPolicies", records, true, templated_policy},
    {"Hash", bytes},
    {"CreateIndex", integer},
    {"ModifyIndex", integer},
    {"Namespace", text, true},
};

constexpr member token_expansion[] = {
    {"ExpandedPolicies", records, false, policy},
    {"ExpandedRoles", records, false, role},
    {"NamespaceDefaultPolicyIDs", texts},
    {"NamespaceDefaultRoleIDs", texts},
    {"AgentACLDefaultPolicy"},
    {"AgentACLDownPolicy"},
    {"ResolvedByAgent"},
};

constexpr member namespace_rule[] = {{"Selector", text, true},
                                     {"BindNamespace", text, true}};

constexpr member auth_method[] = {
    {"MaxTokenTTL", duration, true},
    {"Name"},
    {"Type"},
    {"DisplayName", text, true},
    {"Description", text, true},
    {"TokenLocality", text, true},
    {"Config", anything},
    {"CreateIndex", integer},
    {"ModifyIndex", integer},
    {"NamespaceRules", records, true, namespace_rule},
    {"Namespace", text, true},
};

constexpr member auth_method_entry[] = {
    {"MaxTokenTTL", duration, true},
    {"Name"},
    {"Type"},
    {"DisplayName", text, true},
    {"Description", text, true},
    {"TokenLocality", text, true},
    {"CreateIndex", integer},
    {"ModifyIndex", integer},
    {"Namespace", text, true},
};

constexpr member binding_rule[] = {
    {"ID"},
    {"Description"},
    {"AuthMethod"},
    {"Selector"},
    {"BindType"},
    {"BindName"},
    {"BindVars", open_record, true, template_variables},
    {"CreateIndex", integer},
    {"ModifyIndex", integer},
    {"Namespace", text, true},
};

constexpr member intention[] = {
    {"ID"},
    {"Description"},
    {"SourceNS"},
    {"SourceName"},
    {"SourcePeer", member_type::text, true},
    {"DestinationNS"},
    {"DestinationName"},
    {"SourceType"},
    {"Action"},
    {"DefaultAddr"},
    {"DefaultPort", integer},
    {"Meta", text_pairs},
    {"Precedence", integer},
    {"CreatedAt", time},
    {"UpdatedAt", time},
    {"Hash", bytes},
    {"CreateIndex", integer},
    {"ModifyIndex", integer},
};

constexpr member authority[] = {
    {"Provider"},
    {"Config", anything},
    {"State", text_pairs},
    {"CreateIndex", integer},
    {"ModifyIndex", integer},
};

} // namespace layouts

} // namespace

const layout token_layout = layouts::token;
const layout token_entry_layout = layouts::token_entry;
const layout token_expansion_layout = layouts::token_expansion;
const layout policy_layout = layouts::policy;
const layout policy_entry_layout = layouts::policy_entry;
const layout role_layout = layouts::role;
const layout auth_method_layout = layouts::auth_method;
const layout auth_method_entry_layout = layouts::auth_method_entry;
const layout binding_rule_layout = layouts::binding_rule;
const layout intention_layout = layouts::intention;
const layout authority_layout = layouts::authority;

} // namespace praetor::http::cli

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
    {"TemplateVariables", record_link, true, template_variables},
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
    {"BindVars", record_link, true, template_variables},
    {"CreateIndex", integer},
    {"ModifyIndex", integer},
    {"Namespace", text, true},
};

constexpr member intention[] = {
    {"ID"},
    {"Description"},
    {"SourceNS"},
    {"SourceName"},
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

constexpr member mesh_gateway[] = {{"Mode", text, true}};

constexpr member exposed_path[] = {
    {"ListenerPort", integer, true},  {"Path", text, true},
    {"LocalPathPort", integer, true}, {"Protocol", text, true},
    {"ParsedFromCheck", boolean},
};

constexpr member expose[] = {{"Checks", boolean, true},
                             {"Paths", records, true, exposed_path}};

constexpr member service_defaults[] = {
    {"Kind"},
    {"Name"},
    {"Namespace", text, true},
    {"Protocol", text, true},
    {"MeshGateway", record, false, mesh_gateway},
    {"Expose", record, false, expose},
    {"ExternalSNI", text, true},
    {"Meta", text_pairs, true},
    {"CreateIndex", integer},
    {"ModifyIndex", integer},
};

constexpr member proxy_defaults[] = {
    {"Kind"},
    {"Name"},
    {"Namespace", text, true},
    {"Config", anything, true},
    {"MeshGateway", record, false, mesh_gateway},
    {"Expose", record, false, expose},
    {"Meta", text_pairs, true},
    {"CreateIndex", integer},
    {"ModifyIndex", integer},
};

constexpr member header_match[] = {
    {"Name"},
    {"Present", boolean, true},
    {"Exact", text, true},
    {"Prefix", text, true},
    {"Suffix", text, true},
    {"Regex", text, true},
    {"Invert", boolean, true},
};

constexpr member query_match[] = {
    {"Name"},
    {"Present", boolean, true},
    {"Exact", text, true},
    {"Regex", text, true},
};

constexpr member http_match[] = {
    {"PathExact", text, true},
    {"PathPrefix", text, true},
    {"PathRegex", text, true},
    {"Header", records, true, header_match},
    {"QueryParam", records, true, query_match},
    {"Methods", texts, true},
};

constexpr member route_match[] = {{"HTTP", record_link, true, http_match}};

constexpr member route_destination[] = {
    {"RequestTimeout", duration, true},
    {"Service", text, true},
    {"ServiceSubset", text, true},
    {"Namespace", text, true},
    {"PrefixRewrite", text, true},
    {"NumRetries", integer, true},
    {"RetryOnConnectFailure", boolean, true},
    {"RetryOnStatusCodes", integers, true},
};

constexpr member route[] = {
    {"Match", record_link, true, route_match},
    {"Destination", record_link, true, route_destination},
};

constexpr member service_router[] = {
    {"Kind"},
    {"Name"},
    {"Namespace", text, true},
    {"Routes", records, true, route},
    {"Meta", text_pairs, true},
    {"CreateIndex", integer},
    {"ModifyIndex", integer},
};

constexpr member split[] = {
    {"Weight", real},
    {"Service", text, true},
    {"ServiceSubset", text, true},
    {"Namespace", text, true},
};

constexpr member service_splitter[] = {
    {"Kind"},
    {"Name"},
    {"Namespace", text, true},
    {"Splits", records, true, split},
    {"Meta", text_pairs, true},
    {"CreateIndex", integer},
    {"ModifyIndex", integer},
};

constexpr member subset[] = {{"Filter", text, true},
                             {"OnlyPassing", boolean, true}};

constexpr member redirect[] = {
    {"Service", text, true},
    {"ServiceSubset", text, true},
    {"Namespace", text, true},
    {"Datacenter", text, true},
};

constexpr member failover[] = {
    {"Service", text, true},
    {"ServiceSubset", text, true},
    {"Namespace", text, true},
    {"Datacenters", texts, true},
};

constexpr member service_resolver[] = {
    {"ConnectTimeout", duration, true},
    {"Kind"},
    {"Name"},
    {"Namespace", text, true},
    {"DefaultSubset", text, true},
    {"Subsets", record_map, true, subset},
    {"Redirect", record_link, true, redirect},
    {"Failover", record_map, true, failover},
    {"Meta", text_pairs, true},
    {"CreateIndex", integer},
    {"ModifyIndex", integer},
};

constexpr member gateway_tls[] = {{"Enabled", boolean}};

constexpr member ingress_service[] = {
    {"Name"},
    {"Hosts", texts},
    {"Namespace", text, true},
};

constexpr member listener[] = {
    {"Port", integer},
    {"Protocol"},
    {"Services", records, false, ingress_service},
};

constexpr member ingress_gateway[] = {
    {"Kind"},
    {"Name"},
    {"Namespace", text, true},
    {"TLS", record, false, gateway_tls},
    {"Listeners", records, false, listener},
    {"Meta", text_pairs, true},
    {"CreateIndex", integer},
    {"ModifyIndex", integer},
};

constexpr member linked_service[] = {
    {"Namespace", text, true}, {"Name", text, true},    {"CAFile", text, true},
    {"CertFile", text, true},  {"KeyFile", text, true}, {"SNI", text, true},
};

constexpr member terminating_gateway[] = {
    {"Kind"},
    {"Name"},
    {"Services", records, true, linked_service},
    {"Meta", text_pairs, true},
    {"CreateIndex", integer},
    {"ModifyIndex", integer},
    {"Namespace", text, true},
};

struct kind_of_entry {
  std::string_view kind;
  layout looks;
};

constexpr kind_of_entry kinds[] = {
    {"service-defaults", service_defaults},
    {"proxy-defaults", proxy_defaults},
    {"service-router", service_router},
    {"service-splitter", service_splitter},
    {"service-resolver", service_resolver},
    {"ingress-gateway", ingress_gateway},
    {"terminating-gateway", terminating_gateway},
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

std::optional<layout> entry_layout(std::string_view kind) {
  for (const auto& one : layouts::kinds)
    if (one.kind == kind)
      return one.looks;
  return std::nullopt;
}

} // namespace praetor::http::cli

#include "actors/backup/state_assessment.hpp"

#include "http/cli/migrate/assessment.hpp"
#include "http/json/write.hpp"
#include "http/records/mesh/decode_mesh.hpp"
#include "http/records/mesh/encode_mesh.hpp"
#include "http/records/migration/consul_files.hpp"
#include "http/uri.hpp"
#include "protocol/model/acl/acl_rules.hpp"
#include "protocol/model/acl/acl_templates.hpp"
#include "protocol/model/migration/migration.hpp"
#include "storage/state/mesh/mesh_table.hpp"

namespace praetor::actors {
namespace {

using http::json_writer;

// Consul's read endpoints, with the fields that the assessment examines.
class imported_state_api {
public:
  explicit imported_state_api(const storage::state& state) {
    add_catalog(state.catalog);
    add_acls(state.acl);
    add_mesh(mesh_of(state));
    for (const auto& query : state.queries.all())
      add_item("/v1/query", [=](json_writer& json) { write(json, *query); });
    for (const auto& shard : state.shards)
      shard.each_from("", [&](const std::string& key, const auto&) {
        if (key.size() > model::kv_key_bytes_max)
          add_item("/v1/kv/?keys",
                   [=](json_writer& json) { json.string(key); });
        return true;
      });
  }

  http::client::response get(const std::string& target) const {
    auto found = endpoints_.find(target);
    if (found == endpoints_.end())
      return {.status = 404};
    const auto& [is_list, parts] = found->second;
    std::string body;
    json_writer json(body);
    is_list ? json.begin_array() : json.begin_object();
    for (const auto& write_part : parts)
      write_part(json);
    is_list ? json.end_array() : json.end_object();
    return {.status = 200, .body = std::move(body)};
  }

private:
  using part_writer = std::function<void(json_writer&)>;
  struct endpoint {
    bool is_list = false;
    std::vector<part_writer> parts; // items or members
  };

  void add_members(const std::string& target, part_writer members) {
    endpoints_[target].parts.push_back(std::move(members));
  }
  void add_item(const std::string& target, part_writer item) {
    endpoints_[target].is_list = true;
    add_members(target, std::move(item));
  }
  void add_object(const std::string& target, const part_writer& members) {
    add_item(target, [members](json_writer& json) {
      json.begin_object();
      members(json);
      json.end_object();
    });
  }
  static void write_config(json_writer& json, const std::string& config) {
    json.key("Config");
    json.raw(config.empty() ? "null" : config);
  }

  void add_catalog(const storage::catalog_table& catalog) {
    for (const auto& node : catalog.nodes()) {
      add_item("/v1/catalog/nodes",
               [=](json_writer& json) { write(json, *node); });
      for (const auto& service : catalog.services_of_node(node->name))
        add_instance(service);
    }
    for (const auto& check : catalog.checks_in_state(""))
      add_object("/v1/health/state/any", [=](json_writer& json) {
        json.field("CheckID", check->id);
        json.field("Type", check->type);
      });
  }

  void add_instance(const storage::catalog_table::service_ptr& service) {
    auto target = "/v1/health/service/" + http::encode_path(service->name);
    if (!endpoints_.contains(target))
      add_members("/v1/catalog/services", [=](json_writer& json) {
        json.key_text(service->name);
        json.raw("[]");
      });
    add_object(target, [=](json_writer& json) {
      json.key("Service");
      write_node_service(json, http::without_redundant_port(*service));
    });
  }

  void add_acls(const storage::acl_table& acl) {
    for (const auto& policy : acl.all(model::acl_kind::policy).policies) {
      add_object("/v1/acl/policies", [=](json_writer& json) {
        json.field("ID", policy->id);
        json.field("Name", policy->name);
      });
      add_members(
          "/v1/acl/policy/" + http::encode_path(policy->id),
          [=](json_writer& json) { json.field("Rules", policy->rules); });
    }
    for (const auto& method :
         acl.all(model::acl_kind::auth_method).auth_methods) {
      add_object("/v1/acl/auth-methods", [=](json_writer& json) {
        json.field("Name", method->name);
        json.field("Type", method->type);
      });
      add_members(
          "/v1/acl/auth-method/" + http::encode_path(method->name),
          [=](json_writer& json) { write_config(json, method->config_json); });
    }
  }

  void add_mesh(const storage::mesh_table& mesh) {
    for (const auto& entry : mesh.entries())
      add_item("/v1/config/" + std::string(name_of(kind_of(*entry))),
               [=](json_writer& json) { write(json, *entry); });
    // The API omits namespaces, so "*/*" would look like a second "default/*".
    std::map<std::string, model::intention_list> by_destination;
    for (const auto& intention : mesh.intentions())
      by_destination[intention->destination.name_space + '/' +
                     intention->destination.name + '/' +
                     intention->source.name_space]
          .push_back(intention);
    for (const auto& destination : by_destination)
      add_item("/v1/config/" + std::string(http::intentions_kind),
               [sources = destination.second](json_writer& json) {
                 write_intentions_entry(json, sources);
               });
    if (const auto& authority = mesh.authority())
      add_members("/v1/connect/ca/configuration", [=](json_writer& json) {
        json.field("Provider", authority->provider);
        write_config(json, authority->config_json);
      });
  }

  std::map<std::string, endpoint> endpoints_;
};

// The check does not read tokens and roles.
void assess_grants(const storage::acl_table& acl,
                   storage::finding_list& findings) {
  auto check_templates = [&](const std::string& label,
                             const model::acl_grants& grants) {
    for (const auto& link : grants.templates)
      if (auto rules = render_template(link); !rules)
        findings.add(label, rules.failure().text);
  };
  for (const auto& role : acl.all(model::acl_kind::role).roles)
    check_templates("ACL role " + role->name, role->grants);
  for (const auto& token : acl.all(model::acl_kind::token).tokens) {
    auto label = "ACL token " + token->accessor;
    check_templates(label, token->grants);
    if (auto rules = parse_acl_rules(token->rules, model::rule_syntax::legacy);
        !rules)
      findings.add(label, rules.failure().text);
  }
}

storage::finding_list assess_state(const storage::state& state,
                                   bool includes_warnings) {
  const imported_state_api api(state);
  storage::finding_list findings;
  for (const auto& finding : http::cli::assess_records(
           [&](const std::string& target) { return api.get(target); }))
    if (includes_warnings || finding.kind != http::cli::finding_kind::warning)
      findings.add(finding.subject, finding.detail);
  assess_grants(state.acl, findings);
  return findings;
}

} // namespace

storage::finding_list find_blockers(const storage::state& imported) {
  return assess_state(imported, false);
}

std::vector<std::string> assess_import(const storage::consul_state& imported) {
  auto findings = assess_state(imported.made, true);
  const std::string fence = model::consul_fence_name;
  if (imported.made.acl.policy_named(fence))
    findings.add("ACL policy " + fence,
                 "a cut-over has fenced this Consul, so even management tokens "
                 "are denied keys and sessions; after a full restore, run "
                 "'praetor acl policy delete -name=" +
                     fence + "'");
  if (imported.made.catalog.node(fence))
    findings.add(
        "node " + fence,
        "a cut-over has fenced this Consul's locks; after a full restore, "
        "deregister this node and delete the .lock keys of semaphores");
  findings.add(imported.findings);
  findings.add(imported.skipped_access.findings());
  return findings.lines();
}

} // namespace praetor::actors

#include "http/cli/migrate/assessment.hpp"

#include "http/auth/credentials.hpp"
#include "http/ca/providers.hpp"
#include "http/cli/text.hpp"
#include "http/records/decode.hpp"
#include "http/records/mesh/decode_mesh.hpp"
#include "http/records/mesh/mesh_checks.hpp"
#include "http/records/mesh/proxies.hpp"
#include "http/records/migration/consul_files.hpp"
#include "http/records/migration/consul_json.hpp"
#include "http/uri.hpp"
#include "protocol/model/acl/acl_rules.hpp"
#include "protocol/model/limit_checks.hpp"

#include <boost/json/serialize.hpp>

#include <algorithm>
#include <cstring>

namespace praetor::http::cli {
namespace {

using client::text_at_path;

// Removes what Consul computes, and users therefore do not write.
std::string as_written(boost::json::value entry) {
  auto strip = [](boost::json::value& value) {
    if (auto* object = value.if_object())
      for (const auto* name : {"Hash", "Status", "LegacyID", "LegacyMeta",
                               "LegacyCreateTime", "LegacyUpdateTime"})
        object->erase(name);
  };
  strip(entry);
  if (member_of(entry, "Sources").is_array())
    std::ranges::for_each(entry.get_object()["Sources"].get_array(), strip);
  return boost::json::serialize(entry);
}

status validate_config_entry(const boost::json::value& listed) {
  if (auto ok = check_nesting(listed); !ok)
    return ok;
  auto body = as_written(listed);
  auto intentions = read_service_intentions(body);
  if (!intentions)
    return intentions.failure();
  if (const auto& sources = *intentions)
    return sources->fault.empty() ? status() : bad_input(sources->fault);
  auto entry = read_config_entry(body);
  if (!entry)
    return entry.failure();
  auto ok = validate_entry(*entry);
  auto warning = ok ? entry_warning(*entry) : "";
  return warning.empty() ? ok : bad_input(warning);
}

status validate_instance(const boost::json::value& service) {
  if (auto ok = check_nesting(service); !ok)
    return ok;
  auto definition = decode_node_service(service);
  if (!definition)
    return definition.failure();
  for (auto check : {proxy_fault, proxy_warning})
    if (auto fault = check(definition->service); !fault.empty())
      return bad_input(fault);
  return model::check_limits(*definition);
}

// Older versions of Consul and disabled features respond in different ways.
bool reports_absent_feature(const client::response& response) {
  auto mentions = [&](std::string_view text) {
    return response.body.find(text) != std::string::npos;
  };
  return response.status == 404 || mentions("invalid config entry kind") ||
         mentions("must be enabled") || mentions("nterprise");
}

class assessor {
public:
  assessor(const consul_getter& get, assessment& report)
      : get_(get), report_(report) {}

  void run(const boost::json::value& settings) {
    check_topology();
    bool has_acls = truth_of(settings, "ACLsEnabled");
    if (has_acls)
      check_token();
    check_records(has_acls);
  }

  void check_records(bool has_acls) {
    check_catalog();
    check_config_entries();
    check_keys_and_queries();
    if (has_acls) {
      check_policies();
      check_auth_methods();
    }
    check_ca();
  }

private:
  using enum finding_kind;

  void add(finding_kind kind, std::string subject, std::string detail) {
    report_.findings.push_back({kind, std::move(subject), std::move(detail)});
  }

  template <class Result>
  void block_unless(const Result& outcome, const std::string& subject) {
    if (!outcome)
      add(finding_kind::blocker, subject, outcome.failure().text);
  }

  // Null if the feature is absent, or after a failure was added as a finding.
  boost::json::value read(const std::string& target) {
    auto response = get_(target);
    if (response && response->status != 200 &&
        reports_absent_feature(*response))
      return nullptr;
    auto document = response && response->status == 200
                        ? parse_consul_json(response->body)
                        : client::json_body(response);
    if (document)
      return *std::move(document);
    add(unread, target, document.failure().text);
    return nullptr;
  }

  std::vector<boost::json::value> list(const std::string& target,
                                       const char* counted_as) {
    auto items = items_of(read(target));
    report_.counts[counted_as] += items.size();
    return items;
  }

  void check_topology() {
    if (items_of(read("/v1/catalog/datacenters")).size() > 1)
      add(blocker, "WAN federation",
          "praetor cannot federate with Consul, so moved hosts would not reach "
          "the other datacenters. Migrate all of them offline.");
    for (const auto& peering : items_of(read("/v1/peerings")))
      add(blocker, "peering " + text_of(peering, "Name"),
          "praetor cannot peer with Consul. Delete the peering, and establish "
          "it again once both clusters have moved.");
    for (std::string tenancy : {"namespace", "partition"})
      for (const auto& tenant : items_of(read("/v1/" + tenancy + "s")))
        if (text_of(tenant, "Name") != "default")
          add(blocker, tenancy + " " + text_of(tenant, "Name"),
              "It is a Consul Enterprise feature, and its records are not "
              "migrated.");
    if (!items_of(read("/v1/operator/area")).empty())
      add(blocker, "network areas", "They are a Consul Enterprise feature.");
  }

  void check_catalog() {
    for (const auto& node : list("/v1/catalog/nodes", "nodes"))
      if (text_at_path(node, "Meta/synthetic-node") == "true")
        add(blocker, "Consul Dataplane",
            "Proxies without a local agent are not supported.");
    for (const auto& check : items_of(read("/v1/health/state/any")))
      if (text_of(check, "Type") == "session")
        add(blocker, "check " + text_of(check, "CheckID"),
            "Checks that follow a session are not supported.");
    auto services = read("/v1/catalog/services");
    for (const auto& service : fields_of(services)) {
      std::string name = service.key();
      for (const auto& instance :
           list("/v1/health/service/" + encode_path(name), "service instances"))
        block_unless(validate_instance(member_of(instance, "Service")),
                     "service " + name);
    }
  }

  void check_config_entries() {
    std::vector<std::string_view> kinds{intentions_kind, sameness_kind,
                                        "control-plane-request-limit",
                                        "rate-limit"};
    std::ranges::copy(model::entry_kind_names, std::back_inserter(kinds));
    for (auto kind : kinds)
      for (const auto& entry :
           list("/v1/config/" + std::string(kind), "config entries"))
        block_unless(validate_config_entry(entry), "config entry " +
                                                       std::string(kind) + "/" +
                                                       text_of(entry, "Name"));
  }

  void check_keys_and_queries() {
    constexpr std::size_t shown_bytes = 40;
    for (const auto& key : list("/v1/kv/?keys", "keys"))
      if (const auto* name = key.if_string();
          name && name->size() > model::kv_key_bytes_max)
        add(blocker,
            "key " + std::string(name->subview(0, shown_bytes)) + "...",
            "Its name exceeds the limit of " +
                std::to_string(model::kv_key_bytes_max) + " bytes.");
    for (const auto& query : list("/v1/query", "prepared queries"))
      block_unless(read_prepared_query(boost::json::serialize(query)),
                   "prepared query " + text_of(query, "ID"));
  }

  // Consul 1.8 gives no sign that it has filtered a list by the token.
  void check_token() {
    auto token = read("/v1/acl/token/self");
    auto policies = items_of(member_of(token, "Policies"));
    auto is_management = [](const auto& policy) {
      return text_of(policy, "ID") == model::management_policy_id;
    };
    if (std::ranges::none_of(policies, is_management) &&
        text_of(token, "Type") != "management")
      add(unread, "ACL token",
          "It lacks the global-management policy, so Consul may have hidden "
          "records.");
  }

  void check_policies() {
    for (const auto& entry : list("/v1/acl/policies", "ACL policies")) {
      auto policy = read("/v1/acl/policy/" + encode_path(text_of(entry, "ID")));
      auto rules = text_of(policy, "Rules");
      auto subject = "ACL policy " + text_of(entry, "Name");
      if (auto parsed = model::parse_acl_rules(rules); !parsed)
        block_unless(parsed, subject);
      else if (auto ok = model::check_new_rules(rules); !ok)
        add(warning, subject,
            "It is migrated, but cannot be written again as it is: " +
                ok.failure().text);
    }
  }

  void check_auth_methods() {
    for (const auto& entry : list("/v1/acl/auth-methods", "auth methods")) {
      model::acl_auth_method method{.name = text_of(entry, "Name"),
                                    .type = text_of(entry, "Type")};
      auto subject = "auth method " + method.name;
      if (method.type != "jwt" && method.type != "kubernetes" &&
          method.type != model::oidc_method_type) {
        add(blocker, subject,
            "The type " + method.type +
                " is not supported. Use jwt, kubernetes or oidc.");
        continue;
      }
      auto details = read("/v1/acl/auth-method/" + encode_path(method.name));
      method.config_json = boost::json::serialize(member_of(details, "Config"));
      if (details.is_object())
        block_unless(check_method(method), subject);
    }
  }

  void check_ca() {
    auto configuration = read("/v1/connect/ca/configuration");
    if (auto provider = text_of(configuration, "Provider"); !provider.empty())
      block_unless(
          ca::check_provider(
              provider,
              boost::json::serialize(member_of(configuration, "Config")), true),
          "mesh CA");
  }

  const consul_getter& get_;
  assessment& report_;
};

} // namespace

std::vector<migration_finding> assess_records(const consul_getter& get) {
  assessment report;
  assessor(get, report).check_records(true);
  return std::move(report.findings);
}

result<assessment> assess_consul(const consul_getter& get) {
  auto response = get("/v1/agent/self");
  if (!response)
    return response.failure();
  if (response->status != 200)
    return client::unexpected(*response);
  auto self = parse_json_document(response->body);
  if (!self || text_at_path(*self, "Config/Version").empty())
    return bad_input("the response is not that of a Consul agent");
  if (!text_at_path(*self, "Member/Tags/praetor").empty())
    return bad_input("the agent is praetor, not Consul");
  const auto& settings = member_of(*self, "DebugConfig");
  assessment report{.version = text_at_path(*self, "Config/Version"),
                    .datacenter = text_at_path(*self, "Config/Datacenter"),
                    .node = text_at_path(*self, "Config/NodeName"),
                    .findings = assess_settings(settings)};
  auto& findings = report.findings;
  if (::strverscmp(report.version.c_str(), "1.8") < 0)
    findings.push_back({finding_kind::blocker, "Consul " + report.version,
                        "Upgrade Consul to 1.8 or later first."});
  assessor(get, report).run(settings);
  // The instances of a service usually have the same finding.
  std::ranges::sort(findings);
  findings.erase(std::ranges::unique(findings).begin(), findings.end());
  return report;
}

} // namespace praetor::http::cli

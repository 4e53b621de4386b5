#include "http/records/mesh/encode_mesh.hpp"

#include "http/json/field_writer.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/records/entries/service_intentions.hpp"
#include "http/records/mesh/decode_mesh.hpp"
#include "http/records/operator/encode_operator.hpp"
#include "protocol/model/mesh/intention_names.hpp"

#include <openssl/evp.h>

#include <algorithm>
#include <array>

namespace praetor::http {
namespace {

using model::blank;

// A fingerprint of what an intention says, whoever asks. Clients compare it
// with one they have kept, so it must never change.
std::string fingerprint_of(const model::intention& what) {
  std::string text;
  auto add = [&](const std::string& part) {
    text += std::to_string(part.size()) + ":" + part;
  };
  for (auto* one :
       {&what.id, &what.description, &what.source.name_space, &what.source.name,
        &what.destination.name_space, &what.destination.name, &what.source_type,
        &what.action, &what.default_address})
    add(*one);
  add(std::to_string(what.default_port));
  if (!what.permissions_json.empty())
    add(what.permissions_json.text);
  for (auto& [name, one] : what.meta) {
    add(name);
    add(one);
  }
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  auto done = EVP_Digest(text.data(), text.size(), digest.data(), &size,
                         EVP_sha256(), nullptr);
  PRAETOR_ASSERT(done == 1);
  return {reinterpret_cast<const char*>(digest.data()), size};
}

void write_permissions(json_writer& json, const model::intention& what) {
  if (what.permissions_json.empty())
    return;
  json.key("Permissions");
  json.raw(what.permissions_json.text);
}

struct entry_field_writer : field_writer {
  const model::condition_list& conditions;

  void derived_status() {
    json.key("Status");
    if (conditions.empty())
      return json.raw(R"({"Conditions":null})");
    json.begin_object();
    json.key("Conditions");
    json.begin_array();
    for (auto& condition : conditions) {
      json.begin_object();
      json.field("Type", condition.type);
      json.field("Status",
                 std::string_view(condition.is_true ? "True" : "False"));
      json.field("Reason", condition.reason);
      json.field("Message", condition.message);
      field("Resource", condition.resource, blank::shown);
      json.key("LastTransitionTime"); // derived conditions have no history
      json.null();
      json.end_object();
    }
    json.end_array();
    json.end_object();
  }
};

struct node_writer {
  json_writer& json;
  const std::vector<model::service_split>& split_definitions;

  void operator()(const model::chain_routes& routes) const {
    json.key("Routes");
    json.begin_array();
    for (auto& one : routes) {
      json.begin_object();
      json.key("Definition");
      field_writer{json}.value(one.definition);
      json.field("NextNode", one.next);
      json.end_object();
    }
    json.end_array();
  }
  void operator()(const model::chain_splits& splits) const {
    json.key("Splits");
    json.begin_array();
    auto definition = split_definitions.begin();
    for (auto& one : splits) {
      json.begin_object();
      if (definition != split_definitions.end()) {
        json.key("Definition");
        field_writer{json}.value(*definition++);
      }
      if (one.weight.hundredths != 0) {
        json.key("Weight");
        field_writer{json}.value(one.weight);
      }
      json.field("NextNode", one.next);
      json.end_object();
    }
    json.end_array();
  }
  void operator()(const model::chain_resolver& x) const {
    json.key("Resolver");
    json.begin_object();
    json.field("ConnectTimeout", format_duration(x.connect_timeout));
    if (x.is_default)
      json.field("Default", true);
    if (x.request_timeout != span{})
      json.field("RequestTimeout", x.request_timeout.count());
    json.field("Target", x.target);
    if (!x.failover.empty()) {
      json.key("Failover");
      json.begin_object();
      json.key("Targets");
      field_writer{json}.value(x.failover);
      json.end_object();
    }
    json.end_object();
  }
};

void write(json_writer& json, const model::chain_node& node) {
  json.begin_object();
  json.field("Type", model::type_of(node));
  json.field("Name", node.name);
  std::visit(node_writer{json, node.split_definitions}, node.what);
  field_writer{json}.field("LoadBalancer", node.load_balancer, blank::left_out);
  json.end_object();
}

void write(json_writer& json, const model::chain_target& target) {
  json.begin_object();
  json.field("ID", target.id);
  json.field("Service", target.service);
  if (!target.subset.empty())
    json.field("ServiceSubset", target.subset);
  json.field("Namespace", target.name_space);
  if (target.peer.empty())
    json.field("Datacenter", target.datacenter);
  else
    json.field("Peer", target.peer);
  json.key("MeshGateway");
  field_writer{json}.value(
      model::mesh_gateway_choice{target.mesh_gateway_mode});
  json.key("Subset");
  field_writer{json}.value(target.how);
  if (target.is_dialed_directly) {
    json.key("TransparentProxy");
    json.raw(R"({"DialedDirectly":true})");
  }
  if (target.connect_timeout != span{})
    json.field("ConnectTimeout", format_duration(target.connect_timeout));
  if (target.external)
    json.field("External", true);
  json.field("SNI", target.sni);
  json.field("Name", target.name);
  json.end_object();
}

template <class T>
void write_map(json_writer& json, const std::map<std::string, T>& all) {
  json.begin_object();
  for (auto& [name, one] : all) {
    json.key_text(name);
    write(json, one);
  }
  json.end_object();
}

// Whether no router, splitter or resolver entry contributed to the chain. A
// redirect leads to the default resolver of another service.
bool is_default_chain(const model::compiled_chain& chain) {
  auto start = chain.nodes.find(chain.start);
  auto* resolver =
      start == chain.nodes.end()
          ? nullptr
          : std::get_if<model::chain_resolver>(&start->second.what);
  return resolver && resolver->is_default && chain.targets.size() == 1 &&
         chain.targets.begin()->second.service == chain.service;
}

void write_name(json_writer& json, std::string_view name) {
  json.begin_object();
  json.field("Name", name);
  json.end_object();
}

void write(json_writer& json, const model::mesh_root& root,
           const std::string& cluster_id) {
  json.begin_object();
  json.field("ID", root.id);
  json.field("Name", root.name);
  json.field("SerialNumber", root.serial);
  json.field("SigningKeyID", root.signing_key_id);
  json.field("ExternalTrustDomain", cluster_id);
  json.field("NotBefore", root.not_before);
  json.field("NotAfter", root.not_after);
  json.field("RootCert", root.certificate);
  json.key("IntermediateCerts");
  if (root.intermediates.empty())
    json.null();
  else
    field_writer{json}.value(root.intermediates);
  json.field("Active", root.active);
  json.field("PrivateKeyType", root.key_type);
  json.field("PrivateKeyBits", root.key_bits);
  json.field("CreateIndex", root.created);
  json.field("ModifyIndex", root.modified);
  json.end_object();
}

} // namespace

void write(json_writer& json, const model::config_entry& entry,
           const model::condition_list& conditions) {
  json.begin_object();
  json.field("Kind", model::name_of(kind_of(entry)));
  if (kind_of(entry) != model::entry_kind::mesh) // it has no name at Consul's
    json.field("Name", entry.name);
  entry_field_writer fields{{json}, conditions};
  std::visit([&](auto& body) { describe(fields, body); }, entry.body);
  fields.field("Meta", entry.meta, blank::left_out);
  json.field("CreateIndex", entry.created);
  json.field("ModifyIndex", entry.modified);
  json.end_object();
}

void write(json_writer& json, const model::intention& what) {
  json.begin_object();
  json.field("ID", what.id);
  json.field("Description", what.description);
  field_writer{json}.field("SourcePeer", peer_of(what.source), blank::left_out);
  json.field("SourceNS", shown_namespace(what.source));
  json.field("SourceName", what.source.name);
  json.field("DestinationNS", what.destination.name_space);
  json.field("DestinationName", what.destination.name);
  json.field("SourceType", what.source_type);
  json.field("Action", what.action);
  write_permissions(json, what);
  if (!what.token_json.empty()) {
    json.key("JWT");
    json.raw(what.token_json.text);
  }
  json.field("DefaultAddr", what.default_address);
  json.field("DefaultPort", what.default_port);
  json.key("Meta");
  field_writer{json}.value(what.meta);
  json.field("Precedence", precedence_of(what));
  json.field("CreatedAt", what.created_at);
  json.field("UpdatedAt", what.updated_at);
  json.key("Hash");
  json.base64(fingerprint_of(what));
  json.field("CreateIndex", what.created);
  json.field("ModifyIndex", what.modified);
  json.end_object();
}

void write_intentions_entry(json_writer& json,
                            const model::intention_list& all) {
  PRAETOR_ASSERT(!all.empty());
  modify_index created = all.front()->created;
  modify_index modified = 0;
  json.begin_object();
  json.field("Kind", intentions_kind);
  json.field("Name", model::entry_name(all.front()->destination));
  json.key("Sources");
  json.begin_array();
  for (auto& one : entries::in_entry_order(all)) {
    created = std::min(created, one->created);
    modified = std::max(modified, one->modified);
    json.begin_object();
    json.field("Name", one->source.name);
    field_writer{json}.field("Peer", peer_of(one->source), blank::left_out);
    if (!one->action.empty())
      json.field("Action", one->action);
    write_permissions(json, *one);
    json.field("Precedence", precedence_of(*one));
    json.field("Type", one->source_type);
    if (!one->description.empty())
      json.field("Description", one->description);
    json.end_object();
  }
  json.end_array();
  auto& token = all.front()->token_json.text;
  if (!token.empty()) {
    json.key("JWT");
    json.raw(token);
  }
  // Intentions that were made one by one may differ in theirs.
  auto& meta = all.front()->meta;
  bool is_shared = std::all_of(all.begin(), all.end(),
                               [&](auto& one) { return one->meta == meta; });
  if (is_shared && !meta.empty()) {
    json.key("Meta");
    field_writer{json}.value(meta);
  }
  json.field("CreateIndex", created);
  json.field("ModifyIndex", modified);
  json.end_object();
}

void write(json_writer& json, const model::compiled_chain& chain) {
  json.begin_object();
  json.field("ServiceName", chain.service);
  json.field("Namespace", model::default_namespace);
  json.field("Datacenter", chain.datacenter);
  field_writer{json}.field("CustomizationHash", chain.customization,
                           blank::left_out);
  json.field("Protocol", chain.protocol);
  field_writer fields{json};
  fields.field("Default", is_default_chain(chain), blank::left_out);
  fields.field("ServiceMeta", chain.service_meta, blank::left_out);
  json.field("StartNode", chain.start);
  json.key("Nodes");
  write_map(json, chain.nodes);
  json.key("Targets");
  write_map(json, chain.targets);
  fields.field("AutoVirtualIPs", chain.automatic_virtual_ips, blank::left_out);
  fields.field("ManualVirtualIPs", chain.manual_virtual_ips, blank::left_out);
  json.end_object();
}

void write_exports(json_writer& json, const model::exported_service& service) {
  json.begin_object();
  json.field("Service", service.name);
  json.key("Consumers");
  json.begin_object();
  json.key("Peers");
  json.begin_array();
  for (auto& one : service.consumers)
    json.string(one.peer);
  json.end_array();
  json.end_object();
  json.end_object();
}

void write(json_writer& json, const model::gateway_link& link) {
  field_writer fields{json};
  json.begin_object();
  json.key("Gateway");
  write_name(json, link.gateway);
  json.key("Service");
  write_name(json, link.service);
  json.field("GatewayKind", link.kind);
  fields.field("Port", link.port, blank::left_out);
  fields.field("Protocol", link.protocol, blank::left_out);
  fields.field("Hosts", link.hosts, blank::left_out);
  fields.field("CAFile", link.ca_file, blank::left_out);
  fields.field("CertFile", link.cert_file, blank::left_out);
  fields.field("KeyFile", link.key_file, blank::left_out);
  fields.field("SNI", link.sni, blank::left_out);
  fields.field("FromWildcard", link.from_wildcard, blank::left_out);
  json.field("CreateIndex", link.created);
  json.field("ModifyIndex", link.modified);
  json.end_object();
}

void write_gateway_summaries(json_writer& json,
                             const model::gateway_link_list& links,
                             const std::string& datacenter,
                             const std::string& domain) {
  std::map<std::string, model::entry_list> instances;
  std::map<std::string, std::vector<std::string>> addresses;
  for (auto& one : links) {
    auto& all = instances[one.service];
    all.insert(all.end(), one.instances.begin(), one.instances.end());
    if (one.port == 0)
      continue;
    auto port = ":" + std::to_string(one.port);
    auto& found = addresses[one.service];
    for (auto& host : one.hosts)
      found.push_back(host + port);
    if (one.hosts.empty())
      found.push_back(one.service + ".ingress." + datacenter + "." + domain +
                      port);
  }
  json.begin_array();
  for (auto& [service, all] : instances)
    write_summary(json, service, all, addresses[service]);
  json.end_array();
}

void write_roots(json_writer& json,
                 const model::mesh_authority_ptr& authority) {
  auto* active = authority ? authority->active() : nullptr;
  json.begin_object();
  json.field("ActiveRootID", active ? active->id : std::string());
  json.field("TrustDomain",
             authority ? authority->trust_domain() : std::string());
  json.key("Roots");
  if (!active) {
    json.null();
  } else {
    json.begin_array();
    for (auto& one : authority->roots)
      write(json, one, authority->cluster_id);
    json.end_array();
  }
  json.end_object();
}

void write_authority(json_writer& json,
                     const model::mesh_authority& authority) {
  json.begin_object();
  json.field("Provider", authority.provider);
  json.key("Config");
  field_writer{json}.value(model::free_object{authority.config_json});
  // Providers have no state here. Consul's built-in one returns `test_state`,
  // which client libraries use to test this field.
  auto config = parse_json(authority.config_json);
  auto state = config && authority.provider == "consul"
                   ? member_of(*config, "test_state")
                   : boost::json::value();
  json.key("State");
  if (state.is_object() &&
      std::ranges::all_of(state.get_object(), [](auto& member) {
        return member.value().is_string();
      }))
    write_value(json, state);
  else
    json.null();
  json.field("ForceWithoutCrossSigning", authority.without_cross_signing);
  json.field("CreateIndex", authority.created);
  json.field("ModifyIndex", authority.modified);
  json.end_object();
}

} // namespace praetor::http

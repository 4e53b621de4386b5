#include "http/xds/responses.hpp"

#include "http/json/read.hpp"
#include "http/xds/format_string.hpp"
#include "protocol/model/json_reader.hpp"
#include "protocol/model/later_json.hpp"
#include "protocol/model/mesh/config_fields.hpp"

#include <re2/re2.h>

#include <algorithm>

namespace praetor::http::xds {
namespace {

// A value in compact JSON. A member that is missing reads as empty.
class response_value {
public:
  explicit response_value(std::string_view json)
      : json_(json == "null" ? "" : json),
        members_(model::json_members(json_)) {}

  std::string raw() const { return std::string(json_); }
  bool is_object() const { return json_.starts_with('{'); }
  const model::json_member_list& members() const { return members_; }
  response_value operator[](std::string_view name) const {
    return response_value(model::find_json_member(members_, name));
  }
  std::vector<response_value> items() const {
    auto texts = model::json_items(json_);
    return {texts.begin(), texts.end()};
  }
  std::string text() const { return model::json_scalar(json_); }
  template <class T>
  void read(T& value) const {
    model::json_reader::read(json_, value);
  }

private:
  std::string_view json_;
  model::json_member_list members_;
};

// The model's reader accepts any text, and would take a damaged response for
// one without intentions.
template <class T, class Decode>
result<T> decode_response(std::string_view body, Decode decode) {
  auto parsed = parse_json(body);
  if (!parsed)
    return parsed.failure();
  T value;
  decode(response_value(boost::json::serialize(*parsed)), value);
  return value;
}

void decode_proxy(const response_value& json, model::service_proxy& proxy) {
  json["DestinationServiceName"].read(proxy.destination_name);
  json["LocalServiceAddress"].read(proxy.local_address);
  json["LocalServicePort"].read(proxy.local_port);
  json["MeshGateway"]["Mode"].read(proxy.mesh_gateway_mode);
  proxy.config_json = json["Config"].raw();
  proxy.upstreams_json.text = json["Upstreams"].raw();
  proxy.expose_json.text = json["Expose"].raw();
  proxy.later_json.text = json.raw(); // decoding ignores the other members
}

void decode_service(const response_value& json, model::service& service) {
  json["Kind"].read(service.kind);
  json["ID"].read(service.id);
  json["Service"].read(service.name);
  json["Address"].read(service.address);
  json["Port"].read(service.port);
  json["Meta"].read(service.meta);
  model::set_later_member(service.later_json.text, "Locality",
                          json["Locality"].raw());
  auto& addresses = service.tagged_addresses.emplace();
  for (auto tagged = json["TaggedAddresses"];
       const auto& [tag, text] : tagged.members()) {
    response_value(text)["Address"].read(addresses[tag].address);
    response_value(text)["Port"].read(addresses[tag].port);
  }
  decode_proxy(json["Proxy"], *service.proxy.edit());
}

entry_response decode_entry(model::entry_kind kind,
                            const response_value& json) {
  entry_response entry{json["Name"].text(), model::blank_body(kind), {}};
  std::visit([&](auto& body) { json.read(body); }, entry.body);
  for (const auto& item : json["Status"]["Conditions"].items()) {
    entry.conditions.push_back({item["Type"].text(),
                                item["Status"].text() == "True",
                                item["Reason"].text(), item["Message"].text()});
    item["Resource"].read(entry.conditions.back().resource);
  }
  return entry;
}

permission decode_intention(const response_value& json) {
  auto compiled =
      permission_of({.source = {.name = json["SourceName"].text()},
                     .action = json["Action"].text(),
                     .permissions_json = {json["Permissions"].raw()},
                     .token_json = {json["JWT"].raw()}});
  compiled.peer = json["SourcePeer"].text();
  return compiled;
}

void decode_node(const response_value& json, model::chain_node& node) {
  if (auto fields = json["Resolver"]; fields.is_object()) {
    auto& resolver = node.what.emplace<model::chain_resolver>();
    fields["ConnectTimeout"].read(resolver.connect_timeout);
    fields["Target"].read(resolver.target);
    fields["Failover"]["Targets"].read(resolver.failover);
  } else if (auto items = json["Splits"].items(); !items.empty()) {
    auto& splits = node.what.emplace<model::chain_splits>();
    for (const auto& item : items) {
      item["Weight"].read(splits.emplace_back().weight);
      item["NextNode"].read(splits.back().next);
    }
  } else {
    auto& routes = node.what.emplace<model::chain_routes>();
    for (const auto& item : json["Routes"].items()) {
      item["Definition"].read(routes.emplace_back().definition);
      item["NextNode"].read(routes.back().next);
    }
  }
}

void decode_target(const response_value& json, model::chain_target& target) {
  json["Name"].read(target.name);
  json["SNI"].read(target.sni);
  json["Service"].read(target.service);
  json["ServiceSubset"].read(target.subset);
  json["Subset"].read(target.how);
  json["Datacenter"].read(target.datacenter);
  json["Peer"].read(target.peer);
  json["MeshGateway"]["Mode"].read(target.mesh_gateway_mode);
}

void decode_chain(const response_value& response, chain& decoded) {
  auto json = response["Chain"];
  json["ServiceName"].read(decoded.service);
  json["Datacenter"].read(decoded.datacenter);
  json["Protocol"].read(decoded.protocol);
  json["StartNode"].read(decoded.start);
  json["CustomizationHash"].read(decoded.customization);
  for (auto nodes = json["Nodes"]; const auto& [key, text] : nodes.members())
    decode_node(response_value(text), decoded.nodes[key]);
  for (auto targets = json["Targets"];
       const auto& [id, text] : targets.members())
    decode_target(response_value(text), decoded.targets[id]);
  // An upstream with overrides must not share the clusters of others.
  if (!decoded.customization.empty())
    for (auto& [id, target] : decoded.targets)
      target.name.insert(0, decoded.customization + "~");
}

bool is_valid_match(const request_pattern& match) {
  auto compiles = [](const text_pattern& pattern) {
    return pattern.how != text_pattern::form::regex ||
           re2::RE2(pattern.text, re2::RE2::Quiet).ok();
  };
  auto is_valid = [&](const field_pattern& field) {
    return field.name.size() <= matched_name_bytes_max &&
           !has_header_delimiter(field.name) && compiles(field.value);
  };
  return compiles(match.path) && std::ranges::all_of(match.headers, is_valid) &&
         std::ranges::all_of(match.parameters, is_valid);
}

bool has_valid_references(const chain& in, const model::chain_node& node) {
  auto is_target = [&](auto& id) { return in.targets.contains(id); };
  auto has_next = [&](auto& step) { return in.nodes.contains(step.next); };
  if (const auto* end = std::get_if<model::chain_resolver>(&node.what))
    return is_target(end->target) &&
           std::ranges::all_of(end->failover, is_target);
  if (const auto* splits = std::get_if<model::chain_splits>(&node.what))
    return std::ranges::all_of(*splits, has_next);
  return std::ranges::all_of(std::get<model::chain_routes>(node.what),
                             has_next);
}

void decode_links(const response_value& json, model::gateway_link_list& links) {
  for (const auto& item : json.items()) {
    auto& link = links.emplace_back();
    item["Service"]["Name"].read(link.service);
    item["Port"].read(link.port);
    item["CAFile"].read(link.ca_file);
    item["CertFile"].read(link.cert_file);
    item["KeyFile"].read(link.key_file);
    item["SNI"].read(link.sni);
  }
}

void decode_upstreams(const response_value& json,
                      model::intention_upstream_list& upstreams) {
  for (const auto& item : json.items()) {
    auto& service = upstreams.emplace_back();
    item["Name"].read(service.name);
    item["Peer"].read(service.peer);
    item["VirtualIPs"].read(service.virtual_ips);
    item["Protocol"].read(service.protocol);
    item["DialedDirectly"].read(service.is_dialed_directly);
    item["Destination"].read(service.destination);
  }
}

void decode_peers(const response_value& json, model::mesh_peers& found) {
  for (const auto& item : json["Peers"].items()) {
    auto& peer = found.peers.emplace_back();
    item["Name"].read(peer.name);
    item["TrustDomain"].read(peer.bundle.trust_domain);
    if (auto pem = item["RootPEM"].text(); !pem.empty())
      peer.bundle.roots = {pem};
    item["ServerName"].read(peer.server_name);
    item["ServerAddresses"].read(peer.server_addresses);
  }
  for (const auto& item : json["Entrances"].items())
    found.entrances.insert({item["Peer"].text(), item["SNI"].text(),
                            item["Service"].text(), item["Subset"].text(),
                            item["Forwarded"].raw() == "true"});
  json["ExpectsGateways"].read(found.expects_gateways);
  json["Error"].read(found.fault);
}

} // namespace

result<std::vector<entry_response>> read_entries(model::entry_kind kind,
                                                 std::string_view body) {
  return decode_response<std::vector<entry_response>>(
      body, [&](const auto& json, auto& entries) {
        for (const auto& item :
             json.is_object() ? std::vector{json} : json.items())
          entries.push_back(decode_entry(kind, item));
      });
}

result<proxy_registration> read_registration(std::string_view body) {
  auto service = decode_response<model::service>(body, decode_service);
  if (!service)
    return service.failure();
  return proxy_registration(*std::move(service));
}

result<authority> read_authority(std::string_view body) {
  auto roots = decode_response<authority>(body, [](const auto& json, auto& ca) {
    json["TrustDomain"].read(ca.trust_domain);
    for (const auto& root : json["Roots"].items())
      ca.certificates += root["RootCert"].text();
  });
  if (roots && roots->certificates.empty())
    return fail(errc::unavailable, "the Connect CA is not initialized yet");
  return roots;
}

result<identity> read_identity(std::string_view body) {
  auto leaf = decode_response<identity>(body, [](const auto& json, auto& own) {
    json["CertPEM"].read(own.certificate);
    json["PrivateKeyPEM"].read(own.key);
    json["ServiceURI"].read(own.uri);
  });
  if (leaf && (leaf->certificate.empty() || leaf->key.empty()))
    return fail(errc::corrupt, "the leaf certificate has no private key");
  return leaf;
}

result<std::vector<permission>> read_permissions(std::string_view body,
                                                 bool with_peers) {
  return decode_response<std::vector<permission>>(body, [&](const auto& json,
                                                            auto& intentions) {
    for (const auto& [service, matches] : json.members())
      for (const auto& item : response_value(matches).items())
        // Every certificate is of the default namespace.
        if (auto space = item["SourceNS"].text();
            space.empty() || space == "default" || space == "*")
          intentions.push_back(decode_intention(item));
    if (!with_peers)
      std::erase_if(intentions, [](auto& rule) { return !rule.peer.empty(); });
  });
}

result<chain> read_chain(std::string_view body) {
  auto decoded = decode_response<chain>(body, decode_chain);
  if (!decoded)
    return decoded;
  auto start = decoded->nodes.find(decoded->start);
  if (start == decoded->nodes.end() ||
      !std::ranges::all_of(decoded->nodes, [&](auto& node) {
        return has_valid_references(*decoded, node.second);
      }))
    return fail(errc::corrupt, "the discovery chain has no target");
  if (auto* routes = std::get_if<model::chain_routes>(&start->second.what))
    for (std::size_t i = 0; i < routes->size(); ++i)
      if (const auto& route = (*routes)[i].definition;
          !is_valid_match(pattern_of(route)) ||
          has_header_delimiter(or_empty(route.destination).prefix_rewrite))
        decoded->invalid_routes.insert(i);
  return decoded;
}

result<chain> read_query(const std::string& name, std::string_view body) {
  return decode_response<chain>(body, [&](const auto& json, chain& direct) {
    auto datacenter = json["Datacenter"].text();
    auto peer = json["PeerName"].text();
    direct = direct_chain(
        {.service = json["Service"].text(),
         .datacenter = datacenter,
         .name = name + ".default." + or_else(peer, datacenter) + ".query",
         .peer = peer});
  });
}

result<model::gateway_link_list> read_links(std::string_view body) {
  return decode_response<model::gateway_link_list>(body, decode_links);
}

result<model::intention_upstream_list> read_upstreams(std::string_view body) {
  return decode_response<model::intention_upstream_list>(body,
                                                         decode_upstreams);
}

result<model::mesh_peers> read_peers(std::string_view body) {
  return decode_response<model::mesh_peers>(body, decode_peers);
}

result<std::vector<std::string>> read_names(std::string_view body) {
  return decode_response<std::vector<std::string>>(
      body, [](const auto& json, auto& names) {
        json.read(names);
        for (const auto& [key, value] : json.members())
          names.push_back(key);
      });
}

} // namespace praetor::http::xds

// Health responses are large and change often, so these decoders read only what
// an endpoint needs.

#include "http/xds/parts.hpp"
#include "http/xds/read_json.hpp"
#include "http/xds/responses.hpp"

#include <algorithm>

namespace praetor::http::xds {
namespace {

namespace json = boost::json;

int port_of(const json::value& from, std::string_view name) {
  return static_cast<int>(
      std::min<std::uint64_t>(number_of(from, name), 65535));
}

// A check that has not run yet is critical and says nothing. Nor may somebody
// who reports a failure by TTL or to the catalogue, or begins maintenance.
bool has_run(const json::value& check) {
  auto type = text_of(check, "Type");
  return !text_of(check, "Output").empty() || type.empty() || type == "ttl" ||
         type == "maintenance";
}

void judge(const json::value& checks, bool only_passing, instance& out) {
  for (auto& one : elements_of(checks)) {
    auto status = text_of(one, "Status");
    if (status == "critical" && !has_run(one))
      out.is_unproven = true;
    else if (status == "critical" || (only_passing && status != "passing"))
      out.is_healthy = false;
  }
}

bool has_warning(const json::value& checks) {
  auto all = elements_of(checks);
  return std::any_of(all.begin(), all.end(), [](auto& one) {
    return text_of(one, "Status") == "warning";
  });
}

instance read_instance(const json::value& entry, bool only_passing,
                       bool from_afar) {
  auto& node = member_of(entry, "Node");
  auto& service = member_of(entry, "Service");
  instance out;
  out.address = or_else(text_of(service, "Address"), text_of(node, "Address"));
  out.port = port_of(service, "Port");
  out.is_gateway = text_of(service, "Kind").ends_with("-gateway");
  out.is_dialed_directly =
      truth_of(member_of(member_of(service, "Proxy"), "TransparentProxy"),
               "DialedDirectly");
  out.virtual_address = text_of(
      member_of(member_of(service, "TaggedAddresses"), "virtual"), "Address");
  // Agents report their version since the release that added cluster peering.
  // On a node without an agent, only newer servers can configure the proxy.
  out.supports_peers =
      !text_of(member_of(node, "Meta"), "consul-version").empty() ||
      std::ranges::none_of(elements_of(member_of(entry, "Checks")),
                           [](auto& check) {
                             return text_of(check, "CheckID") == "serfHealth" &&
                                    text_of(check, "ServiceID").empty();
                           });
  if (from_afar) {
    auto& wan = member_of(member_of(service, "TaggedAddresses"), "wan");
    auto of_node = text_of(member_of(node, "TaggedAddresses"), "wan");
    if (auto address = text_of(wan, "Address"); !address.empty()) {
      out.address = address;
    } else if (text_of(service, "Address").empty() && !of_node.empty()) {
      out.address = of_node;
    }
    if (auto port = port_of(wan, "Port"); port != 0)
      out.port = port;
  }
  auto& checks = member_of(entry, "Checks");
  judge(checks, only_passing, out);
  auto& weights = member_of(service, "Weights");
  auto weight = number_of(weights, has_warning(checks) ? "Warning" : "Passing");
  if (has_warning(checks) && member_of(weights, "Warning") == 0)
    out.is_healthy = false;
  // Envoy knows no weight of 0, and at most this one.
  out.weight = std::clamp<std::uint64_t>(weight, 1, 128);
  return out;
}

} // namespace

result<std::vector<instance>>
read_instances(std::string_view body, bool only_passing, bool from_afar) {
  auto given = parse_json(body);
  if (!given)
    return given.failure();
  std::vector<instance> out;
  const json::value* all = &*given;
  if (auto* object = given->if_object())
    all = object->size() == 1 ? &object->begin()->value() // of a datacenter
                              : &member_of(*given, "Nodes");
  for (auto& one : elements_of(*all))
    out.push_back(read_instance(one, only_passing, from_afar));
  // The path would name a socket on the caller's host.
  std::erase_if(
      out, [](auto& endpoint) { return is_socket_path(endpoint.address); });
  std::ranges::sort(out); // queries shuffle them
  return out;
}

result<settings> read_first_config(std::string_view body) {
  auto entries = parse_json(body);
  if (!entries || elements_of(*entries).empty())
    return settings();
  auto& service = member_of(elements_of(*entries).front(), "Service");
  return settings::owning(member_of(member_of(service, "Proxy"), "Config"));
}

result<std::vector<server_instance>> read_servers(std::string_view body) {
  auto entries = parse_json(body);
  if (!entries)
    return entries.failure();
  std::vector<server_instance> servers;
  for (auto& entry : elements_of(*entries)) {
    auto& node = member_of(entry, "Node");
    auto& meta = member_of(member_of(entry, "Service"), "Meta");
    servers.push_back({read_instance(entry, false, false),
                       text_of(node, "Node"), text_of(node, "Address"),
                       text_of(meta, "grpc_tls_port")});
  }
  return servers;
}

result<std::vector<datacenter_gateways>>
read_federation(std::string_view body) {
  std::vector<datacenter_gateways> datacenters;
  auto states = parse_json(body);
  if (!states || !states->is_object())
    return datacenters;
  for (auto& [name, entries] : states->get_object()) {
    auto& gateways = datacenters.emplace_back();
    gateways.datacenter = name;
    for (auto& entry : elements_of(entries)) {
      gateways.all.push_back(read_instance(entry, false, true));
      auto& meta = member_of(member_of(entry, "Service"), "Meta");
      if (text_of(meta, model::wan_federation_meta) == "1")
        gateways.exposing_servers.push_back(gateways.all.back());
    }
  }
  return datacenters;
}

} // namespace praetor::http::xds

// Health responses are large and change often, so these decoders read only what
// an endpoint needs.

#include "http/xds/parts.hpp"
#include "http/xds/read_json.hpp"
#include "http/xds/responses.hpp"
#include "http/xds/zones.hpp"
#include "protocol/model/stored_types.hpp"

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
bool has_run(const model::check& check) {
  return !check.output.empty() || check.type.empty() || check.type == "ttl" ||
         check.type == "maintenance";
}

void judge(const model::service_entry& entry, bool only_passing,
           instance& out) {
  bool has_warning = false;
  for (const auto& check : entry.checks) {
    const auto& status = check->status;
    has_warning = has_warning || status == "warning";
    if (status == "critical" && !has_run(*check))
      out.is_unproven = true;
    else if (status == "critical" || (only_passing && status != "passing"))
      out.is_healthy = false;
  }
  const auto& weights = entry.service->weights;
  if (has_warning && weights.warning == 0)
    out.is_healthy = false;
  if (entry.is_held) {
    out.needs_floor = !out.is_healthy || out.is_unproven;
    out.is_healthy = true;
    out.is_unproven = false;
    has_warning = false;
  }
  // Envoy knows no weight of 0, and at most this one.
  out.weight = static_cast<std::uint64_t>(
      std::clamp(has_warning ? weights.warning : weights.passing, 1, 128));
}

template <class Value>
Value value_in(const std::optional<std::map<std::string, Value>>& map,
               const std::string& key) {
  return map && map->contains(key) ? map->at(key) : Value();
}

std::string node_address_of(const model::node& node, bool from_afar) {
  return or_else(from_afar ? value_in(node.tagged_addresses, "wan") : "",
                 node.address);
}

instance describe_instance(const model::service_entry& entry, bool only_passing,
                           bool from_afar) {
  const auto& service = *entry.service;
  instance out;
  auto wan = from_afar ? value_in(service.tagged_addresses, "wan")
                       : model::service_address();
  out.address = or_else(or_else(wan.address, service.address),
                        node_address_of(*entry.node, from_afar));
  out.port = std::clamp(wan.port != 0 ? wan.port : service.port, 0, 65535);
  out.is_gateway = service.kind.ends_with("-gateway");
  if (const auto& extras = service.proxy->later_json; !extras.empty())
    if (auto transparent = extras.decode().transparent_proxy)
      out.is_dialed_directly = transparent->dialed_directly;
  out.virtual_address = value_in(service.tagged_addresses, "virtual").address;
  if (!from_afar)
    out.location = locality_of(entry);
  judge(entry, only_passing, out);
  return out;
}

model::service read_endpoint_service(const json::value& from) {
  model::service service;
  service.kind = text_of(from, "Kind");
  service.address = text_of(from, "Address");
  service.port = port_of(from, "Port");
  auto& addresses = service.tagged_addresses.emplace();
  for (const auto* tag : {"wan", "virtual"}) {
    auto& tagged = member_of(member_of(from, "TaggedAddresses"), tag);
    addresses[tag] = {text_of(tagged, "Address"), port_of(tagged, "Port")};
  }
  auto& weights = member_of(from, "Weights");
  service.weights = {port_of(weights, "Passing"),
                     member_of(weights, "Warning") == 0
                         ? 0
                         : std::max(port_of(weights, "Warning"), 1)};
  return service;
}

instance read_instance(const json::value& from, bool only_passing,
                       bool from_afar) {
  auto& node = member_of(from, "Node");
  auto& service = member_of(from, "Service");
  auto map_with = [&](const char* member, const char* key) {
    return model::string_map{{key, text_of(member_of(node, member), key)}};
  };
  model::service_entry entry{
      std::make_shared<model::node>(
          model::node{.address = text_of(node, "Address"),
                      .tagged_addresses = map_with("TaggedAddresses", "wan"),
                      .meta = map_with("Meta", "consul-version")}),
      std::make_shared<model::service>(read_endpoint_service(service))};
  for (auto& check : elements_of(member_of(from, "Checks")))
    entry.checks.push_back(std::make_shared<model::check>(
        model::check{.id = text_of(check, "CheckID"),
                     .status = text_of(check, "Status"),
                     .output = text_of(check, "Output"),
                     .service_id = text_of(check, "ServiceID"),
                     .type = text_of(check, "Type")}));
  read_discovery_rules(from, entry);
  auto out = describe_instance(entry, only_passing, from_afar);
  out.is_dialed_directly =
      truth_of(member_of(member_of(service, "Proxy"), "TransparentProxy"),
               "DialedDirectly");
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

std::optional<instance> endpoint_of(const model::listed_record& record,
                                    const model::list_form& form,
                                    bool only_passing, bool from_afar) {
  const auto* entry = std::get_if<model::service_entry>(&record.value);
  if (entry == nullptr)
    return std::nullopt;
  auto endpoint = describe_instance(*entry, only_passing,
                                    from_afar || form.shows_wan_addresses);
  // Envoy rejects all endpoints if one has a string that is not UTF-8.
  for (auto* address : {&endpoint.address, &endpoint.virtual_address})
    std::ranges::replace_if(
        *address, [](unsigned char byte) { return byte > '~'; }, '?');
  return is_socket_path(endpoint.address) ? std::nullopt
                                          : std::optional(std::move(endpoint));
}

instances list_endpoints(const model::record_set& records, bool only_passing,
                         bool from_afar) {
  instances endpoints;
  records.each([&](const auto& record) {
    if (auto endpoint =
            endpoint_of(*record, records.form, only_passing, from_afar))
      endpoints.push_back(*std::move(endpoint));
  });
  std::ranges::sort(endpoints);
  return endpoints;
}

result<settings> read_first_config(std::string_view body) {
  auto entries = parse_json(body);
  if (!entries || elements_of(*entries).empty())
    return settings();
  auto& service = member_of(elements_of(*entries).front(), "Service");
  return settings::owning(member_of(member_of(service, "Proxy"), "Config"));
}

settings first_config(const model::record_set& records) {
  const model::service_entry* first = nullptr;
  records.each([&](const auto& record) {
    first = first ? first : std::get_if<model::service_entry>(&record->value);
  });
  auto config = parse_json(first ? first->service->proxy->config_json : "");
  return config ? settings::owning(*config) : settings();
}

std::vector<server_instance> list_servers(const model::record_set& records) {
  std::vector<server_instance> servers;
  records.each([&](const auto& record) {
    if (auto* entry = std::get_if<model::service_entry>(&record->value))
      servers.push_back({describe_instance(*entry, false, false),
                         entry->node->name, entry->node->address,
                         value_in(entry->service->meta, "grpc_tls_port")});
  });
  return servers;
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

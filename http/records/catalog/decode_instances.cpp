#include "http/records/catalog/decode_instances.hpp"

#include "http/xds/read_json.hpp"
#include "http/xds/zones.hpp"

#include <boost/json/serialize.hpp>

namespace praetor::http {
namespace {

int read_dns_number(const boost::json::value& object, std::string_view name) {
  auto* number = member_of(object, name).if_int64();
  return number ? static_cast<int>(*number) : 0;
}

model::string_map read_dns_map(const boost::json::value& json) {
  model::string_map map;
  if (auto* object = json.if_object())
    for (auto& member : *object)
      map.emplace(member.key(), text_of(json, member.key()));
  return map;
}

std::shared_ptr<const model::node>
read_dns_node(const boost::json::value& json) {
  auto node = std::make_shared<model::node>();
  node->name = text_of(json, "Node");
  node->address = text_of(json, "Address");
  node->tagged_addresses = read_dns_map(member_of(json, "TaggedAddresses"));
  node->meta = read_dns_map(member_of(json, "Meta"));
  return node;
}

std::shared_ptr<const model::service>
read_dns_service(const boost::json::value& json) {
  auto service = std::make_shared<model::service>();
  service->address = text_of(json, "Address");
  service->port = read_dns_number(json, "Port");
  for (auto& tag : xds::elements_of(member_of(json, "Tags")))
    if (tag.is_string())
      service->tags.emplace_back(tag.get_string());
  if (auto* tagged = member_of(json, "TaggedAddresses").if_object()) {
    auto& addresses = service->tagged_addresses.emplace();
    for (auto& member : *tagged)
      addresses[std::string(member.key())] = {
          text_of(member.value(), "Address"),
          read_dns_number(member.value(), "Port")};
  }
  auto& weights = member_of(json, "Weights");
  service->weights = {read_dns_number(weights, "Passing"),
                      read_dns_number(weights, "Warning")};
  if (auto& ports = member_of(json, "Ports"); ports.is_array())
    service->later_json.text =
        "{\"Ports\":" + boost::json::serialize(ports) + "}";
  return service;
}

model::service_entry read_dns_entry(const boost::json::value& json) {
  model::service_entry entry{read_dns_node(member_of(json, "Node")),
                             read_dns_service(member_of(json, "Service")),
                             {}};
  for (auto& element : xds::elements_of(member_of(json, "Checks"))) {
    model::check check;
    check.status = text_of(element, "Status");
    if (check.status != model::check_status::passing)
      entry.checks.push_back(std::make_shared<model::check>(std::move(check)));
  }
  xds::read_discovery_rules(json, entry);
  return entry;
}

} // namespace

result<std::vector<model::service_entry>>
read_dns_entries(std::string_view body) {
  auto json = parse_json(body);
  if (!json)
    return json.failure();
  std::vector<model::service_entry> entries;
  if (json->is_object())
    entries.push_back(read_dns_entry(*json));
  for (auto& element : xds::elements_of(*json))
    entries.push_back(read_dns_entry(element));
  return entries;
}

} // namespace praetor::http

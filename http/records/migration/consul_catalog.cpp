#include "http/records/migration/consul_catalog.hpp"

#include "http/json/field_writer.hpp"
#include "http/records/decode_parts.hpp"
#include "http/records/definitions/later_records.hpp"
#include "http/records/migration/consul_files.hpp"
#include "http/records/migration/consul_json.hpp"
#include "http/xds/read_json.hpp"
#include "protocol/model/mesh/virtual_ip.hpp"
#include "protocol/model/query.hpp"

namespace praetor::http {
namespace {

namespace bj = boost::json;

result<bj::array> parse_catalog_list(std::string_view body) {
  auto json = parse_consul_json(body);
  if (!json || !json->is_array())
    return bad_input("the response is not a JSON array");
  return std::move(json->get_array());
}

// A node's version is the sum of these, so the order of a list is irrelevant.
std::uint64_t record_version(const bj::value& record) {
  return std::hash<std::string>()(
      std::to_string(xds::number_of(record, "ModifyIndex")));
}

std::uint64_t services_version(const bj::value& node) {
  std::uint64_t version = 0;
  const auto& services = member_of(node, "Services");
  for (const auto& service : fields_of(services))
    version += record_version(service.value());
  if (const auto* list = services.if_array())
    for (const auto& service : *list)
      version += record_version(service);
  return version;
}

result<node_versions>
sum_versions(std::string_view body,
             std::uint64_t (*version_of)(const bj::value&)) {
  node_versions versions;
  auto read = for_each_consul_record(body, [&](const bj::value& json) {
    if (text_of(json, "PeerName").empty())
      versions[model::fold(text_of(json, "Node"))] += version_of(json);
    return status();
  });
  if (!read)
    return read.failure();
  return versions;
}

result<model::node> decode_mirrored_node(const bj::value& json) {
  model::node node;
  decode_errors errors;
  read_object(json, {}, errors, unknown::ignored, [&](json_field& field) {
    return field.string("ID", node.id) || field.string("Node", node.name) ||
           field.string("Address", node.address) ||
           field.string("Datacenter", node.datacenter) ||
           field.string_map("TaggedAddresses", node.tagged_addresses) ||
           field.string_map("Meta", node.meta) ||
           field.integer("ModifyIndex", node.modified) ||
           take_later(field, &node.later_json);
  });
  if (node.name.empty() || node.name.find('\0') != std::string::npos)
    errors.save("Node must be a name without NUL characters");
  if (errors.failed())
    return bad_input(errors.text());
  return node;
}

bj::object select_json_members(const bj::value& json,
                               std::initializer_list<std::string_view> names) {
  bj::object selected;
  for (auto name : names)
    if (const auto& member = member_of(json, name); !member.is_null())
      selected.emplace(name, member);
  return selected;
}

bj::value discovery_fields(const bj::value& json) {
  auto fields = select_json_members(
      json, {"Kind", "ID", "Service", "Tags", "Address", "TaggedAddresses",
             "Meta", "Port", "Ports", "SocketPath", "Weights", "Connect",
             "CheckID", "Name", "Status", "Notes", "Output", "ServiceID"});
  if (const auto& proxy = member_of(json, "Proxy"); proxy.is_object())
    fields.emplace("Proxy",
                   select_json_members(proxy, {"DestinationServiceName",
                                               "DestinationServiceID"}));
  return fields;
}

struct mirrored_record_reader {
  std::size_t depth_max = consul_record_depth_max;
  std::vector<std::string> skipped;

  template <class Record, class Decoder>
  status add(const std::string& label, const bj::value& json, Decoder decode,
             std::map<std::string, Record>& records) {
    auto store = [&](const bj::value& fields) -> status {
      if (auto ok = check_nesting(fields, depth_max); !ok)
        return ok;
      Record record;
      decode_errors errors;
      decode(fields, {}, errors, parts::dialect::catalog, record);
      if (record.id.empty())
        errors.save("a service or check has no ID");
      if (errors.failed())
        return bad_input(errors.text());
      records[record.id] = record;
      return {};
    };
    auto whole = store(json);
    if (whole)
      return {};
    auto reduced = store(discovery_fields(json));
    skipped.push_back(
        label + (reduced ? ": skipped its configuration: " : ": skipped: ") +
        whole.failure().text);
    return reduced;
  }
};

// Serf's numbers.
gossip::member_status serf_member_status(std::uint64_t number) {
  switch (number) {
  case 2:
    return gossip::member_status::leaving;
  case 3:
    return gossip::member_status::left;
  case 4:
    return gossip::member_status::failed;
  default:
    return gossip::member_status::alive;
  }
}

} // namespace

result<std::vector<model::node>> read_consul_nodes(std::string_view body) {
  auto list = parse_catalog_list(body);
  if (!list)
    return list.failure();
  std::vector<model::node> nodes;
  // `read_consul_node` reports an invalid node, which must not stop the others.
  for (const auto& json : *list)
    if (auto node = decode_mirrored_node(json))
      nodes.push_back(*std::move(node));
  return nodes;
}

result<node_versions> read_node_versions(std::string_view body) {
  return sum_versions(body, record_version);
}

result<node_versions> read_service_versions(std::string_view body) {
  return sum_versions(body, services_version);
}

std::uint64_t read_service_version(std::string_view node_body) {
  auto json = parse_consul_json(node_body);
  return json ? services_version(*json) : 0;
}

result<std::optional<model::node_records>>
read_consul_node(std::string_view name, std::string_view node_body,
                 std::string_view checks_body,
                 std::vector<std::string>* skipped) {
  const std::optional<model::node_records> absent;
  auto json = parse_consul_json(node_body);
  auto checks = parse_catalog_list(checks_body);
  if (!json || !checks)
    return json ? checks.failure() : json.failure();
  if (json->is_null())
    return absent;
  auto node = decode_mirrored_node(member_of(*json, "Node"));
  if (!node)
    return node.failure();
  // Consul takes an unknown name, such as "db", for the prefix of a node ID.
  if (!model::equal_folded(node->name, name))
    return absent;
  model::node_records records{*std::move(node), {}, {}};
  mirrored_record_reader reader;
  // A reduced copy of our own record would look like a change in Consul.
  if (is_copy_from(model::mirror_side::praetor, records.node))
    reader.depth_max = json_depth_max;
  for (const auto& member : fields_of(member_of(*json, "Services")))
    std::ignore = reader.add("service " + std::string(member.key()),
                             without_central_upstreams(member.value()),
                             parts::node_service, records.services);
  // Without one of its checks, a service could look healthy.
  for (const auto& check : *checks)
    if (auto ok = reader.add("check " + text_of(check, "CheckID"), check,
                             parts::health_check, records.checks);
        !ok)
      return ok.failure();
  if (skipped)
    *skipped = std::move(reader.skipped);
  drop_false_agent_checks(records);
  // Consul ignores case when it links a check to its service.
  for (auto& [check_id, check] : records.checks)
    for (const auto& [service_id, service] : records.services)
      if (model::equal_folded(service_id, check.service_id))
        check.service_id = service_id;
  // Each side assigns its own virtual IPs.
  for (auto& entry : records.services)
    if (auto& addresses = entry.second.tagged_addresses)
      std::erase_if(*addresses, [](const auto& address) {
        return address.first.starts_with(model::virtual_ip_tag);
      });
  return std::optional(std::move(records));
}

result<consul_member_map> read_consul_members(std::string_view body) {
  auto list = parse_catalog_list(body);
  if (!list)
    return list.failure();
  consul_member_map members;
  for (const auto& json : *list) {
    auto name = text_of(json, "Name");
    members[model::fold(name)] = {
        name,
        {text_of(json, "Addr"),
         static_cast<std::uint16_t>(xds::number_of(json, "Port"))},
        serf_member_status(xds::number_of(json, "Status")),
        text_of(member_of(json, "Tags"), "role") == "consul"};
  }
  return members;
}

std::string read_rejected_field(std::string_view body) {
  constexpr std::string_view prefix = "json: unknown field \"";
  auto start = body.find(prefix);
  if (start == std::string_view::npos)
    return {};
  body.remove_prefix(start + prefix.size());
  return std::string(body.substr(0, body.find_first_of("\"\\")));
}

std::string consul_request_body(const model::catalog_register& registration) {
  const auto& node = registration.node;
  std::string body;
  json_writer json(body);
  field_writer fields{json};
  json.begin_object();
  json.field("ID", node.id);
  json.field("Node", node.name);
  json.field("Address", node.address);
  fields.field("TaggedAddresses", node.tagged_addresses, model::blank::shown);
  fields.field("NodeMeta", node.meta, model::blank::shown);
  fields.members(node.later_json.text);
  json.field("SkipNodeUpdate", registration.skip_node_update);
  if (registration.service) {
    json.key("Service");
    write_node_service(json, without_redundant_port(*registration.service));
  }
  json.key("Checks");
  json.begin_array();
  for (auto check : registration.checks) {
    check.node = node.name;
    write(json, check);
  }
  json.end_array();
  json.end_object();
  return body;
}

std::string consul_request_body(const model::catalog_deregister& removal) {
  return bj::serialize(bj::object{{"Node", removal.node},
                                  {"ServiceID", removal.service_id},
                                  {"CheckID", removal.check_id}});
}

std::string node_removal_txn(const std::string& name, modify_index index) {
  bj::object operation;
  operation["Node"] =
      bj::object{{"Verb", "delete-cas"},
                 {"Node", bj::object{{"Node", name}, {"ModifyIndex", index}}}};
  return '[' + bj::serialize(operation) + ']';
}

} // namespace praetor::http

#include "protocol/model/filter/filter_fields.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/model/filter/filter_json.hpp"
#include "protocol/model/peering/peering.hpp"
#include "protocol/model/stored_types.hpp"

namespace praetor::model {

namespace {

using enum field_shape;
using judge = field_judge;

bool judge_value(const judge& j, const std::string& value) {
  return j.text(value);
}
bool judge_value(const judge& j, int value) {
  return j.number(value);
}
bool judge_value(const judge& j, const mesh_gateway_choice& gateway) {
  return j.text(gateway.mode);
}

template <auto field>
bool any_upstream(const service& x, const judge& j) {
  for (const auto& item : x.proxy->upstreams_json.decode())
    if (judge_value(j, item.*field))
      return true;
  return false;
}

template <auto field>
bool any_exposed_path(const service& x, const judge& j) {
  for (const auto& item : x.proxy->expose_json.decode().paths)
    if (judge_value(j, item.*field))
      return true;
  return false;
}

transparent_proxy_config transparent_proxy_of(const service& x) {
  return x.proxy->later_json.decode().transparent_proxy.value_or(
      transparent_proxy_config{});
}

const service_address* address_of(const service& x, const std::string& key) {
  if (!x.tagged_addresses)
    return nullptr;
  auto found = x.tagged_addresses->find(key);
  return found == x.tagged_addresses->end() ? nullptr : &found->second;
}

constexpr record_field<node> of_nodes[] = {
    {"PeerName", text, [](auto& x, auto& j) { return j.text(peer_of(x)); }},
    {"ID", text, [](auto& x, auto& j) { return j.text(x.id); }},
    {"Node", text, [](auto& x, auto& j) { return j.text(x.name); }},
    {"Address", text, [](auto& x, auto& j) { return j.text(x.address); }},
    {"Datacenter", text, [](auto& x, auto& j) { return j.text(x.datacenter); }},
    {"TaggedAddresses", collection,
     [](auto& x, auto& j) { return j.keys(x.tagged_addresses); }},
    {"TaggedAddresses.*", text,
     [](auto& x, auto& j) { return j.entry(x.tagged_addresses); }},
    {"Meta", collection, [](auto& x, auto& j) { return j.keys(x.meta); }},
    {"Meta.*", text, [](auto& x, auto& j) { return j.entry(x.meta); }},
};

constexpr record_field<service> of_services[] = {
    {"ID", text, [](auto& x, auto& j) { return j.text(x.id); }},
    {"Service", text, [](auto& x, auto& j) { return j.text(x.name); }},
    {"Kind", text, [](auto& x, auto& j) { return j.text(x.kind); }},
    {"Tags", collection, [](auto& x, auto& j) { return j.list(x.tags); }},
    {"Port", number, [](auto& x, auto& j) { return j.number(x.port); }},
    {"Address", text, [](auto& x, auto& j) { return j.text(x.address); }},
    {"Meta", collection, [](auto& x, auto& j) { return j.keys(x.meta); }},
    {"Meta.*", text, [](auto& x, auto& j) { return j.entry(x.meta); }},
    {"TaggedAddresses", collection,
     [](auto& x, auto& j) { return j.keys(x.tagged_addresses); }},
    {"TaggedAddresses.*.Address", text,
     [](auto& x, auto& j) {
       auto* found = address_of(x, j.key());
       return found ? j.text(found->address) : j.missing();
     }},
    {"TaggedAddresses.*.Port", number,
     [](auto& x, auto& j) {
       auto* found = address_of(x, j.key());
       return found ? j.number(found->port) : j.missing();
     }},
    {"Weights.Passing", number,
     [](auto& x, auto& j) { return j.number(x.weights.passing); }},
    {"Weights.Warning", number,
     [](auto& x, auto& j) { return j.number(x.weights.warning); }},
    {"EnableTagOverride", boolean,
     [](auto& x, auto& j) { return j.number(x.enable_tag_override); }},
    {"Connect.Native", boolean,
     [](auto& x, auto& j) { return j.number(x.connect_native); }},
    {"Proxy.DestinationServiceName", text,
     [](auto& x, auto& j) { return j.text(x.proxy->destination_name); }},
    {"Proxy.DestinationServiceID", text,
     [](auto& x, auto& j) { return j.text(x.proxy->destination_id); }},
    {"Proxy.LocalServiceAddress", text,
     [](auto& x, auto& j) { return j.text(x.proxy->local_address); }},
    {"Proxy.LocalServicePort", number,
     [](auto& x, auto& j) { return j.number(x.proxy->local_port); }},
    {"PeerName", text, [](auto& x, auto& j) { return j.text(peer_of(x)); }},
    {"SocketPath", text,
     [](auto& x, auto& j) { return j.text(x.socket_path); }},
    {"Proxy.Mode", text,
     [](auto& x, auto& j) {
       return j.text(x.proxy->later_json.decode().mode);
     }},
    {"Proxy.LocalServiceSocketPath", text,
     [](auto& x, auto& j) {
       return j.text(x.proxy->later_json.decode().local_socket_path);
     }},
    {"Proxy.TransparentProxy.OutboundListenerPort", number,
     [](auto& x, auto& j) {
       return j.number(transparent_proxy_of(x).outbound_listener_port);
     }},
    {"Proxy.TransparentProxy.DialedDirectly", boolean,
     [](auto& x, auto& j) {
       return j.number(transparent_proxy_of(x).dialed_directly);
     }},
    {"Proxy.MeshGateway.Mode", text,
     [](auto& x, auto& j) { return j.text(x.proxy->mesh_gateway_mode); }},
    {"Proxy.Upstreams", records,
     [](auto& x, auto& j) {
       return j.collection(json_count(x.proxy->upstreams_json.text, {}), false);
     }},
    {"Proxy.Upstreams.DestinationType", text,
     any_upstream<&upstream::destination_type>},
    {"Proxy.Upstreams.DestinationNamespace", text,
     any_upstream<&upstream::destination_namespace>},
    {"Proxy.Upstreams.DestinationName", text,
     any_upstream<&upstream::destination_name>},
    {"Proxy.Upstreams.Datacenter", text, any_upstream<&upstream::datacenter>},
    {"Proxy.Upstreams.LocalBindAddress", text,
     any_upstream<&upstream::local_bind_address>},
    {"Proxy.Upstreams.DestinationPartition", text,
     any_upstream<&upstream::destination_partition>},
    {"Proxy.Upstreams.DestinationPeer", text,
     any_upstream<&upstream::destination_peer>},
    {"Proxy.Upstreams.LocalBindSocketPath", text,
     any_upstream<&upstream::local_bind_socket_path>},
    {"Proxy.Upstreams.LocalBindSocketMode", text,
     any_upstream<&upstream::local_bind_socket_mode>},
    {"Proxy.Upstreams.LocalBindPort", number,
     any_upstream<&upstream::local_bind_port>},
    {"Proxy.Upstreams.MeshGateway.Mode", text,
     any_upstream<&upstream::mesh_gateway>},
    {"Proxy.Expose.Checks", boolean,
     [](auto& x, auto& j) {
       return j.number(x.proxy->expose_json.decode().checks);
     }},
    {"Proxy.Expose.Paths", records,
     [](auto& x, auto& j) {
       return j.collection(x.proxy->expose_json.decode().paths.size(), false);
     }},
    {"Proxy.Expose.Paths.ListenerPort", number,
     any_exposed_path<&exposed_path::listener_port>},
    {"Proxy.Expose.Paths.Path", text, any_exposed_path<&exposed_path::path>},
    {"Proxy.Expose.Paths.LocalPathPort", number,
     any_exposed_path<&exposed_path::local_path_port>},
    {"Proxy.Expose.Paths.Protocol", text,
     any_exposed_path<&exposed_path::protocol>},
    {"Proxy.Expose.Paths.ParsedFromCheck", boolean,
     any_exposed_path<&exposed_path::parsed_from_check>},
};

constexpr record_field<check> of_checks[] = {
    {"PeerName", text, [](auto& x, auto& j) { return j.text(peer_of(x)); }},
    {"Node", text, [](auto& x, auto& j) { return j.text(x.node); }},
    {"CheckID", text, [](auto& x, auto& j) { return j.text(x.id); }},
    {"Name", text, [](auto& x, auto& j) { return j.text(x.name); }},
    {"Status", text, [](auto& x, auto& j) { return j.text(x.status); }},
    {"Notes", text, [](auto& x, auto& j) { return j.text(x.notes); }},
    {"Output", text, [](auto& x, auto& j) { return j.text(x.output); }},
    {"ServiceID", text, [](auto& x, auto& j) { return j.text(x.service_id); }},
    {"ServiceName", text,
     [](auto& x, auto& j) { return j.text(x.service_name); }},
    {"ServiceTags", collection,
     [](auto& x, auto& j) { return j.list(x.service_tags); }},
    {"Type", text, [](auto& x, auto& j) { return j.text(x.type); }},
};

constexpr record_field<intention> of_intentions[] = {
    {"ID", text, [](auto& x, auto& j) { return j.text(x.id); }},
    {"Description", text,
     [](auto& x, auto& j) { return j.text(x.description); }},
    {"SourceNS", text,
     [](auto& x, auto& j) { return j.text(shown_namespace(x.source)); }},
    {"SourcePeer", text,
     [](auto& x, auto& j) { return j.text(peer_of(x.source)); }},
    {"SourceName", text,
     [](auto& x, auto& j) { return j.text(x.source.name); }},
    {"DestinationNS", text,
     [](auto& x, auto& j) { return j.text(x.destination.name_space); }},
    {"DestinationName", text,
     [](auto& x, auto& j) { return j.text(x.destination.name); }},
    {"SourceType", text,
     [](auto& x, auto& j) { return j.text(x.source_type); }},
    {"Action", text, [](auto& x, auto& j) { return j.text(x.action); }},
    {"DefaultAddr", text,
     [](auto& x, auto& j) { return j.text(x.default_address); }},
    {"DefaultPort", number,
     [](auto& x, auto& j) { return j.number(x.default_port); }},
    {"Precedence", number,
     [](auto& x, auto& j) { return j.number(precedence_of(x)); }},
    {"Meta", collection,
     [](auto& x, auto& j) { return j.keys(std::optional(x.meta)); }},
    {"Meta.*", text,
     [](auto& x, auto& j) { return j.entry(std::optional(x.meta)); }},
};

template <std::string service_consumer::*Name>
bool consumers(const exported_service& x, const judge& j) {
  std::vector<std::string> names;
  for (auto& one : x.consumers)
    if (!(one.*Name).empty())
      names.push_back(one.*Name);
  return j.list(names);
}

constexpr record_field<exported_service> of_exported_services[] = {
    {"Service", text, [](auto& x, auto& j) { return j.text(x.name); }},
    {"Partition", text, [](auto&, auto& j) { return j.text(""); }},
    {"Namespace", text, [](auto& x, auto& j) { return j.text(x.name_space); }},
    {"Consumers.Peers", collection, consumers<&service_consumer::peer>},
    {"Consumers.Partitions", collection,
     consumers<&service_consumer::partition>},
};

constexpr record_field<member> of_members[] = {
    {"Name", text, [](auto& x, auto& j) { return j.text(x.name); }},
    {"Addr", text, [](auto& x, auto& j) { return j.text(x.address); }},
    {"Port", number, [](auto& x, auto& j) { return j.number(x.port); }},
    {"Tags", collection,
     [](auto& x, auto& j) { return j.keys(std::optional(x.tags)); }},
    {"Tags.*", text,
     [](auto& x, auto& j) { return j.entry(std::optional(x.tags)); }},
    {"Status", number, [](auto& x, auto& j) { return j.number(x.status); }},
};

} // namespace

std::span<const record_field<node>> node_fields() {
  return of_nodes;
}
std::span<const record_field<service>> service_fields() {
  return of_services;
}
std::span<const record_field<check>> check_fields() {
  return of_checks;
}
std::span<const record_field<intention>> intention_fields() {
  return of_intentions;
}
std::span<const record_field<exported_service>> exported_service_fields() {
  return of_exported_services;
}
std::span<const record_field<member>> member_fields() {
  return of_members;
}

bool field_judge::text(std::string_view value) const {
  auto& wanted = about_.text;
  switch (about_.what) {
  case filter_operator::equal:
    return value == wanted;
  case filter_operator::not_equal:
    return value != wanted;
  case filter_operator::is_in:
    return value.find(wanted) != value.npos;
  case filter_operator::not_in:
    return value.find(wanted) == value.npos;
  case filter_operator::matches:
  case filter_operator::not_matches:
    PRAETOR_ASSERT(about_.pattern);
    return about_.pattern->matches(value) ==
           (about_.what == filter_operator::matches);
  default:
    break;
  }
  PRAETOR_ASSERT(false); // refused when it was parsed
  return false;
}

bool field_judge::number(std::int64_t value) const {
  PRAETOR_ASSERT(about_.what == filter_operator::equal ||
                 about_.what == filter_operator::not_equal);
  return (value == about_.number) == (about_.what == filter_operator::equal);
}

bool field_judge::collection(std::size_t size, bool contains) const {
  switch (about_.what) {
  case filter_operator::is_in:
    return contains;
  case filter_operator::not_in:
    return !contains;
  case filter_operator::is_empty:
    return size == 0;
  case filter_operator::is_not_empty:
    return size != 0;
  default:
    break;
  }
  PRAETOR_ASSERT(false); // refused when it was parsed
  return false;
}

bool field_judge::list(const std::vector<std::string>& values) const {
  bool contains = false;
  for (auto& value : values)
    contains = contains || value == about_.text;
  return collection(values.size(), contains);
}

bool field_judge::missing() const {
  return about_.what != filter_operator::equal &&
         about_.what != filter_operator::is_in &&
         about_.what != filter_operator::is_not_empty;
}

bool field_judge::entry(const std::optional<string_map>& map) const {
  if (!map)
    return missing();
  auto found = map->find(about_.key);
  return found == map->end() ? missing() : text(found->second);
}

} // namespace praetor::model

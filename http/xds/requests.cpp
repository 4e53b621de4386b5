#include "http/xds/requests.hpp"

#include "http/xds/envoy/core.hpp"
#include "http/xds/envoy/discovery.hpp"
#include "http/xds/envoy/extensions.hpp"
#include "http/xds/from_json.hpp"
#include "http/xds/message_edit.hpp"
#include "protocol/base/blake2b.hpp"
#include "protocol/base/uuid.hpp"

#include <algorithm>

namespace praetor::http::xds {

using protobuf::message;

namespace {

constexpr std::array<std::string_view, kinds> type_urls = {
    "type.googleapis.com/envoy.config.cluster.v3.Cluster",
    "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment",
    "type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.Secret",
    "type.googleapis.com/envoy.config.listener.v3.Listener",
    "type.googleapis.com/envoy.config.route.v3.RouteConfiguration",
};

// Which field is what. The two kinds of requests number them differently.
struct numbers {
  int node, type, names, dropped, known, nonce, refusal;
};
constexpr int no_field = 0; // field numbers start at 1
constexpr numbers of_world = {
    .node = envoy::discovery_request::node,
    .type = envoy::discovery_request::type_url,
    .names = envoy::discovery_request::resource_names,
    .dropped = no_field,
    .known = no_field,
    .nonce = envoy::discovery_request::response_nonce,
    .refusal = envoy::discovery_request::error_detail,
};
constexpr numbers of_delta = {
    .node = envoy::delta_discovery_request::node,
    .type = envoy::delta_discovery_request::type_url,
    .names = envoy::delta_discovery_request::resource_names_subscribe,
    .dropped = envoy::delta_discovery_request::resource_names_unsubscribe,
    .known = envoy::delta_discovery_request::initial_resource_versions,
    .nonce = envoy::delta_discovery_request::response_nonce,
    .refusal = envoy::delta_discovery_request::error_detail,
};

std::string read_build_version(std::string_view build) {
  auto version = payload_of(build, envoy::build_version::version);
  auto segment = [&](int number) {
    return std::to_string(varint_of(version, number));
  };
  return segment(envoy::semantic_version::major_number) + "." +
         segment(envoy::semantic_version::minor_number) + "." +
         segment(envoy::semantic_version::patch);
}

status read_node(std::string_view bytes, request& out) {
  protobuf::reader in(bytes);
  while (auto one = in.next()) {
    if (one->is_length_delimited() && one->number == envoy::node::id)
      out.node = one->payload;
    else if (one->is_length_delimited() && one->number == envoy::node::cluster)
      out.cluster = one->payload;
    else if (one->number == envoy::node::metadata)
      out.node_name = string_in_struct(one->payload, "node_name");
    else if (one->number == envoy::node::user_agent_build_version)
      out.envoy_version = read_build_version(one->payload);
  }
  return in.failed()
             ? status(fail(errc::corrupt, "node: malformed protobuf message"))
             : status();
}

// google.rpc.Status: a code and a text.
std::string read_refusal(std::string_view bytes) {
  // Each resource of the rejected response may store a copy.
  constexpr std::size_t text_bytes_max = 4096;
  protobuf::reader in(bytes);
  std::string text;
  while (auto one = in.next())
    if (one->is_length_delimited() && one->number == envoy::rpc_status::message)
      text = one->payload.substr(0, text_bytes_max);
  return text;
}

void read_known(std::string_view bytes, request& out) {
  protobuf::reader in(bytes);
  std::string name;
  std::string version;
  while (auto one = in.next()) {
    if (one->is_length_delimited() && one->number == protobuf::map_key_field)
      name = one->payload;
    else if (one->is_length_delimited() &&
             one->number == protobuf::map_value_field)
      version = one->payload;
  }
  out.known[name] = version;
}

status read_field(const numbers& at, const protobuf::field& one, request& out) {
  if (!one.is_length_delimited())
    return {};
  if (one.number == at.node)
    return read_node(one.payload, out);
  if (one.number == at.type)
    out.type = one.payload;
  else if (one.number == at.names)
    out.names.emplace(one.payload);
  else if (one.number == at.dropped)
    out.dropped.emplace(one.payload);
  else if (one.number == at.known)
    read_known(one.payload, out);
  else if (one.number == at.nonce)
    out.nonce = one.payload;
  else if (one.number == at.refusal)
    out.refusal = read_refusal(one.payload);
  auto most =
      std::max({out.names.size(), out.dropped.size(), out.known.size()});
  if (most > names_max)
    return fail(errc::too_large, "the discovery request exceeds the limit of " +
                                     std::to_string(names_max) +
                                     " resource names");
  return {};
}

std::string response_buffer(const response& given) {
  constexpr std::size_t wrapping_bytes = 160;
  std::size_t size = wrapping_bytes;
  for (auto& [name, one] : given.changed)
    size += wrapping_bytes + name.size() + one->bytes->size();
  std::string buffer;
  buffer.reserve(size);
  return buffer;
}

// Everything in front of the resource's bytes in a field of the type Any.
message resource_head(int field, std::string_view type,
                      const resource& content) {
  auto any = protobuf::any_head(type, content.bytes->size());
  return message()
      .field_head(field, any.bytes().size() + content.bytes->size())
      .merge(any);
}

std::string write_world(const response& given) {
  namespace fields = envoy::discovery_response;
  auto out = response_buffer(given);
  // The version of a set is the newest thing in it, which has this number.
  out += message().string(fields::version_info, given.nonce).bytes();
  auto type = type_of(given.what);
  for (auto& [name, one] : given.changed)
    out.append(resource_head(fields::resources, type, *one).bytes())
        .append(*one->bytes);
  out += message()
             .string(fields::type_url, type)
             .string(fields::nonce, given.nonce)
             .bytes();
  return out;
}

std::string write_delta(const response& given) {
  namespace fields = envoy::delta_discovery_response;
  auto out = response_buffer(given);
  auto type = type_of(given.what);
  for (auto& [name, one] : given.changed) {
    auto head = message()
                    .string(envoy::resource::version, one->version)
                    .merge(resource_head(envoy::resource::resource, type, *one))
                    .bytes();
    auto tail = message().string(envoy::resource::name, name).bytes();
    out += message()
               .field_head(fields::resources,
                           head.size() + one->bytes->size() + tail.size())
               .bytes();
    out.append(head).append(*one->bytes).append(tail);
  }
  message rest;
  rest.string(fields::type_url, type).string(fields::nonce, given.nonce);
  for (auto& name : given.removed)
    rest.explicit_string(fields::removed_resources, name);
  out += rest.bytes();
  return out;
}

} // namespace

std::string_view type_of(kind what) {
  return type_urls[static_cast<std::size_t>(what)];
}

result<request> read_request(dialect spoken, std::string_view bytes) {
  auto& at = spoken == dialect::delta ? of_delta : of_world;
  request out;
  protobuf::reader in(bytes);
  while (auto one = in.next())
    if (auto ok = read_field(at, *one, out); !ok)
      return ok.failure();
  if (in.failed())
    return fail(errc::corrupt, "malformed discovery request");
  return out;
}

std::size_t index_bytes(const resource_set& all) {
  std::size_t sum = 0;
  for (const auto& of_kind : all)
    for (const auto& [name, content] : of_kind)
      sum += map_entry_bytes + name.size() + content.version.size();
  return sum;
}

std::size_t message_bytes(const resource_set& all) {
  std::size_t sum = 0;
  for (const auto& of_kind : all)
    for (const auto& [name, content] : of_kind)
      sum += sizeof(std::string) + content.bytes->capacity();
  return sum;
}

std::string short_digest(std::string_view bytes) {
  return to_hex(blake2b_256(bytes).substr(0, 8));
}

resource make_resource(const message& what, std::string_view guard) {
  auto version = short_digest(what.bytes());
  if (!guard.empty())
    version += "." + short_digest(guard);
  return {version, std::make_shared<const std::string>(what.bytes())};
}

std::string_view guard_of(std::string_view version) {
  auto dot = version.find('.');
  return dot == version.npos ? std::string_view() : version.substr(dot + 1);
}

resource revise_resource(const resource& old, const message& content,
                         std::string_view more_guard) {
  std::string guard(guard_of(old.version));
  if (!more_guard.empty())
    return make_resource(content, guard.append(more_guard));
  auto revised = make_resource(content);
  if (!guard.empty())
    revised.version += "." + guard;
  return revised;
}

std::string write_response(dialect spoken, const response& given) {
  return spoken == dialect::delta ? write_delta(given) : write_world(given);
}

} // namespace praetor::http::xds

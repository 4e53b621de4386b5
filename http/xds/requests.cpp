#include "http/xds/requests.hpp"

#include "protocol/base/blake2b.hpp"

#include <algorithm>

namespace praetor::http::xds {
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
constexpr numbers of_world = {2, 4, 3, 0, 0, 5, 6};
constexpr numbers of_delta = {1, 2, 3, 4, 5, 6, 7};

using field = message_reader::field;

status read_node(std::string_view bytes, request& out) {
  message_reader in(bytes);
  while (auto one = in.next()) {
    if (one->is_text && one->number == 1)
      out.node = one->text;
    else if (one->is_text && one->number == 2)
      out.cluster = one->text;
  }
  return in.failed()
             ? status(fail(errc::corrupt, "node: malformed protobuf message"))
             : status();
}

// google.rpc.Status: a code and a text.
std::string read_refusal(std::string_view bytes) {
  message_reader in(bytes);
  std::string text;
  while (auto one = in.next())
    if (one->is_text && one->number == 2)
      text = one->text;
  return text;
}

void read_known(std::string_view bytes, request& out) {
  message_reader in(bytes);
  std::string name;
  std::string version;
  while (auto one = in.next()) {
    if (one->is_text && one->number == 1)
      name = one->text;
    else if (one->is_text && one->number == 2)
      version = one->text;
  }
  out.known[name] = version;
}

status read_field(const numbers& at, const field& one, request& out) {
  if (!one.is_text)
    return {};
  if (one.number == at.node)
    return read_node(one.text, out);
  if (one.number == at.type)
    out.type = one.text;
  else if (one.number == at.names)
    out.names.emplace(one.text);
  else if (one.number == at.dropped)
    out.dropped.emplace(one.text);
  else if (one.number == at.known)
    read_known(one.text, out);
  else if (one.number == at.nonce)
    out.nonce = one.text;
  else if (one.number == at.refusal)
    out.refusal = read_refusal(one.text);
  auto most =
      std::max({out.names.size(), out.dropped.size(), out.known.size()});
  if (most > names_max)
    return fail(errc::too_large, "the discovery request exceeds the limit of " +
                                     std::to_string(names_max) +
                                     " resource names");
  return {};
}

std::string write_world(const response& given) {
  message out;
  // The version of a set is the newest thing in it, which has this number.
  out.text(1, given.nonce);
  auto type = type_of(given.what);
  for (auto& [name, one] : given.changed)
    out.put(2, message().text(1, type).put(2, std::string_view(*one->bytes)));
  return out.text(4, type).text(5, given.nonce).bytes();
}

std::string write_delta(const response& given) {
  message out;
  auto type = type_of(given.what);
  for (auto& [name, one] : given.changed)
    out.put(2, message()
                   .text(1, one->version)
                   .put(2, message().text(1, type).put(
                               2, std::string_view(*one->bytes)))
                   .text(3, name));
  out.text(4, type).text(5, given.nonce);
  for (auto& name : given.removed)
    out.put(6, std::string_view(name));
  return out.bytes();
}

std::string short_digest(std::string_view bytes) {
  constexpr const char* digits = "0123456789abcdef";
  std::string digest;
  for (unsigned char byte : blake2b_256(bytes).substr(0, 8)) {
    digest += digits[byte >> 4];
    digest += digits[byte & 15];
  }
  return digest;
}

} // namespace

std::string_view type_of(kind what) {
  return type_urls[static_cast<std::size_t>(what)];
}

result<request> read_request(dialect spoken, std::string_view bytes) {
  auto& at = spoken == dialect::delta ? of_delta : of_world;
  request out;
  message_reader in(bytes);
  while (auto one = in.next())
    if (auto ok = read_field(at, *one, out); !ok)
      return ok.failure();
  if (in.failed())
    return fail(errc::corrupt, "malformed discovery request");
  return out;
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

std::string write_response(dialect spoken, const response& given) {
  return spoken == dialect::delta ? write_delta(given) : write_world(given);
}

} // namespace praetor::http::xds

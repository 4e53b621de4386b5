// From the answers of the agent's HTTP API to what a proxy needs of them.

#include "http/xds/mesh.hpp"
#include "http/xds/parts.hpp"
#include "http/xds/read_json.hpp"

#include <algorithm>

namespace praetor::http::xds {
namespace {

namespace json = boost::json;

int port_of(const json::value& from, std::string_view name) {
  return static_cast<int>(
      std::min<std::uint64_t>(number_of(from, name), 65535));
}

std::string or_else(std::string text, const char* fallback) {
  return text.empty() ? fallback : text;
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

} // namespace

instance read_instance(const json::value& entry, bool only_passing,
                       bool from_afar) {
  auto& node = member_of(entry, "Node");
  auto& service = member_of(entry, "Service");
  instance out;
  out.address =
      or_else(text_of(service, "Address"), text_of(node, "Address").c_str());
  out.port = port_of(service, "Port");
  out.is_gateway = text_of(service, "Kind").ends_with("-gateway");
  out.is_dialed_directly =
      truth_of(member_of(member_of(service, "Proxy"), "TransparentProxy"),
               "DialedDirectly");
  out.virtual_address = text_of(
      member_of(member_of(service, "TaggedAddresses"), "virtual"), "Address");
  // Agents report their version since the release that added cluster peering.
  out.supports_peers =
      !text_of(member_of(node, "Meta"), "consul-version").empty();
  if (from_afar) {
    auto& wan = member_of(member_of(service, "TaggedAddresses"), "wan");
    auto of_node = text_of(member_of(node, "TaggedAddresses"), "wan");
    if (auto address = text_of(wan, "Address"); !address.empty()) {
      out.address = address;
      out.port = port_of(wan, "Port");
    } else if (text_of(service, "Address").empty() && !of_node.empty()) {
      out.address = of_node;
    }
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

result<authority> read_authority(std::string_view body) {
  auto given = parse_json(body);
  if (!given)
    return given.failure();
  authority out{text_of(*given, "TrustDomain"), {}};
  for (auto& one : elements_of(member_of(*given, "Roots")))
    out.certificates += text_of(one, "RootCert");
  if (out.certificates.empty())
    return fail(errc::unavailable, "the Connect CA is not initialized yet");
  return out;
}

result<identity> read_identity(std::string_view body) {
  auto given = parse_json(body);
  if (!given)
    return given.failure();
  identity out{text_of(*given, "CertPEM"), text_of(*given, "PrivateKeyPEM"),
               text_of(*given, "ServiceURI")};
  if (out.certificate.empty() || out.key.empty())
    return fail(errc::corrupt, "the leaf certificate has no private key");
  return out;
}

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

} // namespace praetor::http::xds

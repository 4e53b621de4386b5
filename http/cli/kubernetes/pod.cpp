#include "http/cli/kubernetes/pod.hpp"

#include "http/cli/text.hpp"
#include "http/cloud/provider.hpp"

#include <boost/json/serialize.hpp>

#include <algorithm>
#include <charconv>

namespace praetor::http::cli {
namespace {

/// Reads an object, or patches its data if there are `changes`.
result<boost::json::value>
call_kubernetes(const server_pod& pod, const std::string& group,
                const std::string& object,
                const boost::json::object& changes = {}) {
  // The kubelet replaces the service account's token, so it is read each time.
  auto request = cloud::k8s_request({}, pod.io);
  if (!request)
    return request.failure();
  request->url = client::url_with_path(
      request->url, group + "/namespaces/" + pod.name_space + "/" + object);
  request->timeout = std::chrono::seconds(10);
  if (!changes.empty()) {
    request->method = "PATCH";
    request->headers["Content-Type"] = "application/merge-patch+json";
    request->body = R"({"data":)" + boost::json::serialize(changes) + "}";
  }
  auto response = pod.io.send(*request);
  if (!response)
    return fail(errc::io, response.failure().text);
  if (response->status == 200)
    return client::parse_response(*request, response->body);
  auto failure = client::status_error(*request, *response);
  if (response->status == 401) // the service account was deleted
    failure.code = errc::denied;
  return failure;
}

std::string secret_path_of(const server_pod& pod) {
  return "secrets/" + pod.stateful_set + "-tokens";
}

} // namespace

std::string server_pod::name_of(std::uint64_t other) const {
  return stateful_set + "-" + std::to_string(other);
}

std::optional<std::uint64_t>
server_pod::ordinal_of(std::string_view node) const {
  auto digits = node.substr(node.rfind('-') + 1);
  std::uint64_t number = 0;
  std::from_chars(digits.begin(), digits.end(), number);
  return node == name_of(number) ? std::optional(number) : std::nullopt;
}

result<std::uint64_t> server_pod::read_replicas() const {
  auto scale = call_kubernetes(*this, "/apis/apps/v1",
                               "statefulsets/" + stateful_set + "/scale");
  if (!scale)
    return scale.failure();
  return number_of(member_of(*scale, "spec"), "replicas");
}

result<std::uint64_t> server_pod::count_volumes() const {
  constexpr std::string_view prefix = "data-";
  auto count = read_replicas();
  if (!count)
    return count;
  auto claims = call_kubernetes(
      *this, "/api/v1",
      "persistentvolumeclaims?labelSelector=app.kubernetes.io/name%3Dpraetor");
  if (!claims)
    return claims.failure();
  for (const auto& claim : items_of(member_of(*claims, "items"))) {
    auto name = client::text_at_path(claim, "metadata/name");
    if (name.starts_with(prefix))
      if (auto other = ordinal_of(name.substr(prefix.size())))
        *count = std::max(*count, *other + 1);
  }
  return count;
}

result<secret_data> server_pod::read_secret() const {
  auto secret = call_kubernetes(*this, "/api/v1", secret_path_of(*this));
  if (!secret)
    return secret.failure();
  const auto& encoded = member_of(*secret, "data");
  secret_data data;
  for (const auto& field : fields_of(encoded)) {
    auto value = decode_base64(text_of(encoded, field.key()));
    if (!value)
      return value.failure();
    data[std::string(field.key())] = *value;
  }
  return data;
}

status server_pod::patch_secret(const secret_data& changes) const {
  boost::json::object encoded;
  for (const auto& [key, value] : changes) {
    auto& field = encoded[key];
    if (!value.empty())
      field = encode_base64(value);
  }
  auto secret =
      call_kubernetes(*this, "/api/v1", secret_path_of(*this), encoded);
  return secret ? status() : secret.failure();
}

status server_pod::publish_ca(const std::string& pem) const {
  auto path = "configmaps/" + stateful_set + "-ca";
  auto map = call_kubernetes(*this, "/api/v1", path);
  if (map && client::text_at_path(*map, "data/ca.crt") != pem)
    map = call_kubernetes(*this, "/api/v1", path, {{"ca.crt", pem}});
  return map ? status() : map.failure();
}

result<server_pod> find_server_pod(client::external_io io) {
  auto name = io.variable("POD_NAME");
  server_pod pod;
  pod.stateful_set = name.substr(0, name.rfind('-'));
  pod.name_space = io.variable("POD_NAMESPACE");
  pod.io = std::move(io);
  auto ordinal = pod.ordinal_of(name);
  if (!ordinal || pod.name_space.empty())
    return bad_input("POD_NAME and POD_NAMESPACE must name a pod of a "
                     "StatefulSet; see the Helm chart");
  pod.ordinal = *ordinal;
  return pod;
}

} // namespace praetor::http::cli

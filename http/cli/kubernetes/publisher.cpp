#include "http/cli/kubernetes/publisher.hpp"

#include "http/cli/cluster/api.hpp"
#include "http/cli/kubernetes/rules.hpp"
#include "http/cli/text.hpp"
#include "http/client/local_admin.hpp"
#include "http/pki/host_certificates.hpp"
#include "protocol/model/enrollment/join_token.hpp"

#include <algorithm>

namespace praetor::http::cli {
namespace {

constexpr const char* published_token_ttl = "24h";
constexpr std::int64_t publish_period_seconds = std::int64_t{12} * 3600;

/// A GET, or a PUT if there is a body.
result<boost::json::value> call_own_server(const client::client& api,
                                           const std::string& path,
                                           const std::string& body = {}) {
  auto request = api.write(body.empty() ? "GET" : "PUT", path);
  request.body = body;
  request.timeout = std::chrono::seconds(30);
  return fetch(api, request);
}

status add_doctor_token(const client::client& api, secret_data& data) {
  if (!call_own_server(api, "/v1/acl/policy/name/kubernetes-doctor")) {
    std::string rules = R"(operator = \"read\"\n)";
    for (const std::string resource : {"agent", "node", "service"})
      rules += resource + R"(_prefix \"\" { policy = \"read\" }\n)";
    auto policy = call_own_server(
        api, "/v1/acl/policy",
        R"({"Name": "kubernetes-doctor", "Rules": ")" + rules + "\"}");
    if (!policy)
      return policy.failure();
  }
  const std::string start = R"({"Description": "helm test",
    "Policies": [{"Name": "kubernetes-doctor"}], "ExpirationTTL": ")";
  auto token = call_own_server(api, "/v1/acl/token",
                               start + published_token_ttl + "\"}");
  if (!token)
    return token.failure();
  data["doctor-token"] = text_of(*token, "SecretID");
  data["doctor-accessor"] = text_of(*token, "AccessorID");
  return {};
}

result<secret_data> create_pod_tokens(const client::client& api,
                                      const boost::json::array& addresses) {
  secret_data data;
  for (const std::string role : {"server", "client"}) {
    auto token = call_cluster(api, "POST", "/tokens",
                              {{"Role", role},
                               {"TTL", published_token_ttl},
                               {"Description", "Kubernetes pods"},
                               {"Addresses", addresses}});
    if (!token)
      return token.failure();
    data[role + "-join-token"] = text_of(*token, "Token");
  }
  if (auto ok = add_doctor_token(api, data); !ok)
    return ok.failure();
  return data;
}

// An operator may have revoked a token, and a restore may have removed it.
bool are_pod_tokens_usable(const client::client& api, secret_data data,
                           const std::string& revision,
                           const boost::json::value& records) {
  auto is_active = [&](const std::string& text) {
    auto token = model::parse_join_token(text);
    return token && std::ranges::any_of(items_of(records), [&](auto& record) {
             return text_of(record, "Status") == "active" &&
                    text_of(record, "ID") == join_token_id(token->secret);
           });
  };
  if (data["revision"] != revision || !is_active(data[server_token_key]) ||
      !is_active(data["client-join-token"]))
    return false;
  auto token = call_own_server(api, "/v1/acl/token/" + data["doctor-accessor"]);
  return token && text_of(*token, "SecretID") == data["doctor-token"];
}

status publish_pod_tokens(token_publisher& publisher, const client::client& api,
                          std::uint64_t generation) {
  const auto& pod = publisher.pod;
  auto replicas = pod.read_replicas();
  if (!replicas)
    return replicas.failure();
  auto secret = pod.read_secret();
  if (!secret)
    return secret.failure();
  auto records = call_cluster(api, "GET", "/tokens");
  if (!records)
    return records.failure();
  // A join token names the CA and the servers, and must postdate revocations.
  auto revision =
      std::to_string(generation) + "." + std::to_string(*replicas) + "." +
      std::to_string(pod.io.unix_seconds() / publish_period_seconds);
  if (*replicas == 0 || are_pod_tokens_usable(api, *secret, revision, *records))
    return {};
  if (!are_pod_tokens_usable(api, publisher.created, revision, *records)) {
    boost::json::array addresses;
    for (std::size_t i = 0; i < *replicas && i < model::join_addresses_max; ++i)
      addresses.emplace_back(pod.name_of(i) + "." + publisher.service);
    auto tokens = create_pod_tokens(api, addresses);
    if (!tokens)
      return tokens.failure();
    publisher.created = *tokens;
    publisher.created["revision"] = revision;
  }
  auto changes = publisher.created;
  changes[founding_token_key] = "";
  return pod.patch_secret(changes);
}

} // namespace

status token_publisher::refresh() {
  auto directory = data_dir + "/" + client::admin_directory_name + "/";
  auto token = client::read_file(directory + "admin-token");
  if (!token)
    return token.failure();
  client::settings how;
  how.socket_path = directory + client::admin_socket_name;
  how.admin_token = *token;
  const client::client api(how);
  auto self = call_own_server(api, "/v1/agent/self");
  if (!self)
    return self.failure();
  if (client::text_at_path(*self, "Stats/consul/leader") != "true")
    return {};
  auto cluster = call_cluster(api, "GET", "");
  if (!cluster)
    return cluster.failure();
  if (auto ok =
          publish_pod_tokens(*this, api, number_of(*cluster, "Generation"));
      !ok)
    return ok;
  std::string pem;
  for (const auto& ca : items_of(member_of(*cluster, "CAs")))
    pem += text_of(ca, "Certificate");
  return pod.publish_ca(pem);
}

} // namespace praetor::http::cli

// Finds Kubernetes pods by label and field selectors.

#include "http/cloud/provider.hpp"
#include "http/cloud/yaml.hpp"
#include "http/json/base64.hpp"
#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/options.hpp"
#include "http/uri.hpp"
#include "protocol/base/ascii.hpp"

#include <algorithm>
#include <charconv>

namespace praetor::http::cloud {
namespace {

result<external_request> in_cluster_request(const external_io& io) {
  auto host = io.variable("KUBERNETES_SERVICE_HOST");
  if (host.empty())
    return bad_input(
        "there is no kubeconfig file, and KUBERNETES_SERVICE_HOST is not set");
  const std::string account = "/var/run/secrets/kubernetes.io/serviceaccount/";
  auto token = io.read_file(account + "token");
  auto ca = token ? io.read_file(account + "ca.crt") : token;
  if (!ca)
    return ca.failure();
  external_request call;
  call.url = "https://" +
             (host.find(':') == host.npos ? host : "[" + host + "]") + ":" +
             first_nonempty({io.variable("KUBERNETES_SERVICE_PORT"), "443"});
  call.headers["Authorization"] = "Bearer " + std::string(trimmed(*token));
  call.tls.authorities = *ca;
  return call;
}

// `kind` is "context", "cluster" or "user".
boost::json::value kubeconfig_entry(const boost::json::value& config,
                                    const std::string& kind,
                                    const std::string& name) {
  for (auto& entry : items_of(member_of(config, kind + "s")))
    if (text_at_path(entry, "name") == name)
      return member_of(entry, kind);
  return nullptr;
}

result<external_request> kubeconfig_request(const external_io& io,
                                            const std::string& path,
                                            const boost::json::value& config) {
  auto context = kubeconfig_entry(config, "context",
                                  text_at_path(config, "current-context"));
  auto cluster =
      kubeconfig_entry(config, "cluster", text_at_path(context, "cluster"));
  auto user = kubeconfig_entry(config, "user", text_at_path(context, "user"));
  external_request call{.url = text_at_path(cluster, "server")};
  if (call.url.empty())
    return bad_input("current-context names no cluster with a server");
  for (std::string key :
       {"exec", "auth-provider", "username", "as", "proxy-url"})
    if (!member_of(user, key).is_null() || !member_of(cluster, key).is_null())
      return bad_input(
          "\"" + key +
          "\" is not supported; connect with a token or a client certificate");
  status loading;
  // A value is inline in base64, or in a file relative to the kubeconfig.
  auto load = [&](const boost::json::value& entry, const std::string& key) {
    auto file = text_at_path(entry, key);
    auto directory =
        file.starts_with('/') ? "" : path.substr(0, path.rfind('/') + 1);
    auto bytes = file.empty()
                     ? decode_base64(text_at_path(entry, key + "-data"))
                     : io.read_file(directory + file);
    if (!bytes)
      loading = named(key, bytes.failure());
    return bytes ? *bytes : std::string();
  };
  call.tls.authorities = load(cluster, "certificate-authority");
  if (auto certificate = load(user, "client-certificate"); !certificate.empty())
    call.tls.client_pem = certificate + "\n" + load(user, "client-key");
  call.tls.server_name = text_at_path(cluster, "tls-server-name");
  call.tls.verify = member_of(cluster, "insecure-skip-tls-verify") != true;
  auto token = first_nonempty(
      {trimmed(load(user, "tokenFile")), trimmed(text_at_path(user, "token"))});
  if (!token.empty())
    call.headers["Authorization"] = "Bearer " + token;
  if (!loading)
    return loading.failure();
  return call;
}

// Resolves a port's name or number. The result is not positive if it is
// neither.
std::int64_t pod_port(const boost::json::value& pod, const std::string& name,
                      bool on_host) {
  for (auto& container : items_of(value_at_path(pod, "spec/containers")))
    for (auto& port : items_of(member_of(container, "ports")))
      if (text_at_path(port, "name") == name)
        return whole_number(
            member_of(port, on_host ? "hostPort" : "containerPort"));
  std::uint16_t number = 0;
  auto* end = name.data() + name.size();
  return std::from_chars(name.data(), end, number).ptr == end ? number : 0;
}

void add_pod(address_list& addresses, const boost::json::value& pod,
             bool on_host) {
  bool is_unready = std::ranges::any_of(
      items_of(value_at_path(pod, "status/conditions")), [](auto& condition) {
        return text_at_path(condition, "type") == "Ready" &&
               text_at_path(condition, "status") != "True";
      });
  if (is_unready || text_at_path(pod, "status/phase") != "Running")
    return;
  auto address = text_at_path(pod, on_host ? "status/hostIP" : "status/podIP");
  auto* annotations = value_at_path(pod, "metadata/annotations").if_object();
  auto port_name =
      annotations ? text_at(*annotations, "consul.hashicorp.com/auto-join-port")
                  : "";
  if (port_name.empty())
    add_address(addresses, address);
  else if (auto port = pod_port(pod, port_name, on_host); port > 0)
    add_address(addresses, address, port);
}

} // namespace

result<external_request> k8s_request(const join_arguments& args,
                                     const external_io& io) {
  auto path = first_nonempty({args["kubeconfig"], io.variable("KUBECONFIG"),
                              io.variable("HOME") + "/.kube/config"});
  auto file = io.read_file(path);
  if (!file)
    return args.has("kubeconfig") ? file.failure() : in_cluster_request(io);
  // Not every JSON document is valid in YAML 1.1.
  auto json = parse_json(*file);
  auto config = json ? std::move(json) : parse_yaml(*file);
  if (!config && trimmed(*file).starts_with('{'))
    config = json_syntax_error(*file, 0, config.failure().text);
  auto call = config ? kubeconfig_request(io, path, *config) : config.failure();
  return call ? call
              : named("failed to load kubeconfig: " + path, call.failure());
}

status check_k8s(const join_arguments& args) {
  if (args.has("host_network") && !parse_bool(args["host_network"]).has_value())
    return bad_input("host_network must be true or false");
  return {};
}

result<address_list> discover_k8s(const join_arguments& args,
                                  const external_io& io) {
  auto call = k8s_request(args, io);
  if (!call)
    return call.failure();
  auto name_space =
      encode_query(first_nonempty({args["namespace"], "default"}));
  auto url =
      url_with_path(call->url, "/api/v1/namespaces/" + name_space + "/pods?");
  call->headers["Accept"] = "application/json";
  bool on_host = parse_bool(args["host_network"]).value_or(false);
  address_list addresses;
  auto listed =
      for_each_page([&](const std::string& cursor) -> result<std::string> {
        call->url =
            url + encode_form({{"labelSelector", args["label_selector"]},
                               {"fieldSelector", args["field_selector"]},
                               {"limit", "100"},
                               {"continue", cursor}});
        auto pods = io.fetch_json(*call);
        if (!pods)
          return pods.failure();
        for (auto& pod : items_of(member_of(*pods, "items")))
          add_pod(addresses, pod, on_host);
        return text_at_path(*pods, "metadata/continue");
      });
  if (!listed)
    return listed.failure();
  return addresses;
}

} // namespace praetor::http::cloud

#include "http/records/mesh/proxies.hpp"

#include "http/records/entries/rules.hpp"
#include "http/records/mesh/mesh_checks.hpp"
#include "http/scope.hpp"
#include "protocol/model/local_state.hpp"
#include "protocol/model/query.hpp"
#include "protocol/model/stored_types.hpp"

#include <set>

namespace praetor::http {
namespace {

using faults = std::vector<std::string>;

std::string double_quoted(const std::string& text) {
  return "\"" + text + "\"";
}

std::string fault_of_upstream(const model::upstream& upstream) {
  const auto& type = upstream.destination_type;
  if (!type.empty() && type != "service" && type != "prepared_query")
    return "unknown upstream destination type: " + double_quoted(type);
  if (upstream.destination_name.empty())
    return "upstream destination name cannot be empty";
  if (upstream.local_bind_port == 0 && upstream.local_bind_socket_path.empty())
    return "upstream local bind port cannot be zero";
  if (const auto& peer = upstream.destination_peer; !peer.empty()) {
    if (!upstream.datacenter.empty())
      return "upstream cannot specify both destination peer and datacenter";
    if (type == "prepared_query")
      return "DestinationPeer: cannot be set for a prepared query";
    if (auto fault = entries::peer_fault("DestinationPeer", peer);
        !fault.empty())
      return fault;
  }
  return partition_fault("DestinationPartition",
                         upstream.destination_partition);
}

void check_upstreams(const std::vector<model::upstream>& all, faults& found) {
  std::set<std::string> keys;
  std::set<std::string> listeners;
  for (const auto& upstream : all) {
    if (auto fault = fault_of_upstream(upstream); !fault.empty()) {
      found.push_back(fault);
      continue;
    }
    const auto& type = upstream.destination_type;
    const auto& peer = upstream.destination_peer;
    auto key = "[type=" + double_quoted(type.empty() ? "service" : type) +
               ", name=" + double_quoted(upstream.destination_name) +
               ", namespace=" + double_quoted(upstream.destination_namespace) +
               (peer.empty() ? "" : ", peer=" + double_quoted(peer)) +
               ", datacenter=" + double_quoted(upstream.datacenter) + "]";
    if (!keys.insert(key).second) {
      found.push_back("upstreams cannot contain duplicates of " + key);
      continue;
    }
    if (const auto& path = upstream.local_bind_socket_path; !path.empty()) {
      if (!listeners.insert(path).second)
        found.push_back("upstreams cannot contain duplicates by local bind "
                        "unix path; " +
                        double_quoted(path) + " is specified twice");
      continue;
    }
    auto host = upstream.local_bind_address;
    if (host.empty())
      host = "127.0.0.1";
    if (host.find(':') != host.npos)
      host = "[" + host + "]";
    auto listener = host + ":" + std::to_string(upstream.local_bind_port);
    if (!listeners.insert(listener).second)
      found.push_back("upstreams cannot contain duplicates by local bind "
                      "address and port; " +
                      double_quoted(listener) + " is specified twice");
  }
}

void check_paths(const std::vector<model::exposed_path>& all, faults& found) {
  constexpr int port_max = 65535;
  std::set<int> listeners;
  for (const auto& exposed : all) {
    const auto& path = exposed.path;
    if (path.empty())
      found.push_back("expose.paths: empty path exposed");
    auto port = exposed.listener_port;
    if (!listeners.insert(port).second)
      found.push_back("expose.paths: duplicate listener ports exposed");
    if (port <= 0 || port > port_max)
      found.push_back("expose.paths: invalid listener port: " +
                      std::to_string(port));
    auto protocol = model::fold(exposed.protocol);
    if (!protocol.empty() && protocol != "http" && protocol != "http2")
      found.push_back("protocol '" + protocol + "' not supported for path: " +
                      path + ", must be in: [http http2]");
  }
}

} // namespace

std::string proxy_fault(const model::service& what) {
  if (auto fault = stored_proxy_fault(what); !fault.empty())
    return fault;
  auto ok = check_written_proxy(*what.proxy);
  return ok ? std::string() : model::joined_faults({ok.failure().text});
}

std::string stored_proxy_fault(const model::service& what) {
  auto found = model::proxy_faults(what);
  if (what.kind == "connect-proxy") {
    check_upstreams(what.proxy->upstreams_json.decode(), found);
    check_paths(what.proxy->expose_json.decode().paths, found);
  }
  return found.empty() ? std::string() : model::joined_faults(found);
}

} // namespace praetor::http

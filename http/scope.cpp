#include "http/scope.hpp"

#include "http/replies.hpp"

#include <algorithm>

namespace praetor::http {
namespace {

// How the records of a route are divided in Consul.
enum class scoping : std::uint8_t {
  namespaced,
  strict,      // namespaced, and Consul rejects even `?ns=default`
  partitioned, // reads ignore the namespace
  global,      // reads ignore the namespace and the partition
};

// The first prefix that fits counts; all other routes are `namespaced`.
constexpr std::pair<std::string_view, scoping> scoping_by_prefix[] = {
    {"/v1/agent/check", scoping::strict},
    {"/v1/agent/connect/ca/leaf/", scoping::strict},
    {"/v1/agent/connect/ca/roots", scoping::global},
    {"/v1/agent/connect/", scoping::namespaced},
    {"/v1/agent/health/", scoping::strict},
    {"/v1/agent/members", scoping::partitioned},
    {"/v1/agent/service", scoping::strict},
    {"/v1/agent/", scoping::global},
    {"/v1/catalog/datacenters", scoping::global},
    {"/v1/catalog/nodes", scoping::partitioned},
    {"/v1/catalog/", scoping::strict},
    {"/v1/connect/ca/", scoping::global},
    {"/v1/coordinate/", scoping::partitioned},
    {"/v1/discovery-chain/", scoping::strict},
    {"/v1/event/", scoping::global},
    {"/v1/health/", scoping::strict},
    {"/v1/internal/ui/", scoping::strict},
    {"/v1/kv", scoping::strict},
    {"/v1/operator/usage", scoping::strict},
    {"/v1/operator/", scoping::global},
    {"/v1/session/", scoping::strict},
    {"/v1/snapshot", scoping::global},
    {"/v1/status/", scoping::global},
};

// The routes that can read the catalog of a peer.
constexpr std::string_view peer_prefixes[] = {"/v1/catalog/connect/",
                                              "/v1/catalog/node",
                                              "/v1/catalog/service",
                                              "/v1/changes",
                                              "/v1/health/",
                                              "/v1/internal/ui/node",
                                              "/v1/internal/ui/services"};

scoping scoping_of(const request& from) {
  for (auto& [prefix, kind] : scoping_by_prefix)
    if (from.path.starts_with(prefix))
      return kind;
  return scoping::namespaced;
}

bool ignores_namespace(const request& from) {
  auto kind = scoping_of(from);
  return from.verb == method::get &&
         (kind == scoping::partitioned || kind == scoping::global);
}

bool ignores_partition(const request& from) {
  return from.verb == method::get && scoping_of(from) == scoping::global;
}

// Why the parameter, which has a value, is rejected; empty if it is not.
std::string_view scope_parameter_fault(const request& from,
                                       std::string_view name,
                                       std::string_view value) {
  if (name == "ns" && scoping_of(from) == scoping::strict)
    return no_namespaces;
  if (name == "ns" || name == "authmethod-ns")
    return is_default_scope(value) || ignores_namespace(from) ? ""
                                                              : no_namespaces;
  if (name == "partition")
    return is_default_scope(value) || ignores_partition(from) ? ""
                                                              : no_partitions;
  if (name == "sameness-group" || name == "sg")
    return no_sameness_groups;
  if (name != "peer")
    return {};
  if (std::ranges::none_of(peer_prefixes, [&](auto prefix) {
        return from.path.starts_with(prefix);
      }))
    return "This endpoint does not support cluster peering";
  return {};
}

std::string invalid_scope(std::string_view place, std::string_view name,
                          std::string_view reason) {
  std::string text;
  append_all(text, "Invalid ", place, ": \"", name, "\" - ", reason);
  return text;
}

rendered_ptr reject_scope(std::string_view place, std::string_view name,
                          std::string_view reason) {
  return error_reply(400, "Bad request: " + invalid_scope(place, name, reason));
}

} // namespace

bool is_default_scope(std::string_view name) {
  return name.empty() || equals_ignoring_case(name, "default");
}

std::string namespace_fault(std::string_view field, std::string_view name) {
  return is_default_scope(name) ? ""
                                : invalid_scope("field", field, no_namespaces);
}

std::string partition_fault(std::string_view field, std::string_view name) {
  return is_default_scope(name) ? ""
                                : invalid_scope("field", field, no_partitions);
}

// Every occurrence counts: a proxy may append its header to the client's.
rendered_ptr refused_scope(const request& from) {
  constexpr std::string_view namespace_header = "X-Consul-Namespace";
  constexpr std::string_view partition_header = "X-Consul-Partition";
  if (!from.path.starts_with("/v1/"))
    return nullptr;
  for (auto& [name, value] : from.headers) {
    if (equals_ignoring_case(name, namespace_header) &&
        !is_default_scope(value) && !ignores_namespace(from))
      return reject_scope("header", namespace_header, no_namespaces);
    if (equals_ignoring_case(name, partition_header) &&
        !is_default_scope(value) && !ignores_partition(from))
      return reject_scope("header", partition_header, no_partitions);
  }
  for (auto& [name, value] : from.query)
    if (!value.empty())
      if (auto fault = scope_parameter_fault(from, name, value); !fault.empty())
        return reject_scope("query parameter", name, fault);
  return nullptr;
}

// It stays an ordinary read, so that a blocking query waits as usual.
void select_peer(const request& from, action& routed) {
  if (auto* read = std::get_if<read_action>(&routed))
    for (auto& [name, value] : from.query)
      if (name == "peer" && !value.empty())
        return void(read->query.options.emplace_back(name, value));
}

} // namespace praetor::http

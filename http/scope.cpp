#include "http/scope.hpp"

#include "http/action.hpp"
#include "http/replies.hpp"
#include "http/route_policy.hpp"

namespace praetor::http {
namespace {

bool ignores_namespace(const request& from) {
  auto kind = from.policy().scope;
  return from.verb == method::get &&
         (kind == scoping::partitioned || kind == scoping::global);
}

bool ignores_partition(const request& from) {
  return from.verb == method::get && from.policy().scope == scoping::global;
}

// Why the parameter, which has a value, is rejected; empty if it is not.
std::string_view scope_parameter_fault(const request& from,
                                       std::string_view name,
                                       std::string_view value) {
  if ((name == "ns" && from.policy().scope == scoping::strict) ||
      (name == "authmethod-ns" && from.policy().has(trait::no_authmethod_ns)))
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
  if (!from.policy().has(trait::peer))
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
  if (from.policy().scope == scoping::unchecked)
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
        return void(read->query.peer = value);
}

} // namespace praetor::http

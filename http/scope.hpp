#pragma once

// The scope that a request names: namespace, admin partition, sameness group
// and peer. As in Consul's community edition there is only the default
// namespace and partition, and no service is imported from a peer. The router
// checks every request, so that none for another scope acts on the default one.

#include "http/rendered.hpp"

namespace praetor::http {

struct action;

inline constexpr std::string_view no_namespaces =
    "Namespaces are a Consul Enterprise feature";
inline constexpr std::string_view no_partitions =
    "Partitions are a Consul Enterprise feature";
inline constexpr std::string_view no_sameness_groups =
    "Sameness groups are a Consul Enterprise feature";

/// Whether the name of a namespace or partition is empty or "default".
bool is_default_scope(std::string_view name);

/// The error for a field of a body that names another namespace or partition;
/// empty for the default one.
std::string namespace_fault(std::string_view field, std::string_view name);
std::string partition_fault(std::string_view field, std::string_view name);

/// The response that rejects the request's parameters and headers, or null.
rendered_ptr refused_scope(const request& from);

/// Restricts the read of an accepted request to the peer that it names, if any.
void select_peer(const request& from, action& routed);

} // namespace praetor::http

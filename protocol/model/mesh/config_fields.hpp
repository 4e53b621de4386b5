#pragma once

// The fields of configuration entries, in the words of fields.hpp.

#include "protocol/model/fields.hpp"
#include "protocol/model/mesh/config_entry.hpp"

namespace praetor::model {

template <class V, is_a<mesh_gateway_choice> T>
void describe(V& v, T& x) {
  auto& [mode] = x;
  v.field("Mode", mode, blank::left_out);
}

template <class V, is_a<exposed_path> T>
void describe(V& v, T& x) {
  auto& [listener_port, path, local_port, protocol, from_check] = x;
  v.field("ListenerPort", listener_port, blank::left_out);
  v.field("Path", path, blank::left_out);
  v.field("LocalPathPort", local_port, blank::left_out);
  v.field("Protocol", protocol, blank::left_out);
  v.field("ParsedFromCheck", from_check, blank::shown);
}

template <class V, is_a<exposure> T>
void describe(V& v, T& x) {
  auto& [checks, paths] = x;
  v.field("Checks", checks, blank::left_out);
  v.field("Paths", paths, blank::left_out);
}

template <class V, is_a<service_defaults> T>
void describe(V& v, T& x) {
  auto& [protocol, gateway, expose, sni] = x;
  v.field("Protocol", protocol, blank::shown);
  v.field("MeshGateway", gateway, blank::shown);
  v.field("Expose", expose, blank::shown);
  v.field("ExternalSNI", sni, blank::left_out);
}

template <class V, is_a<proxy_defaults> T>
void describe(V& v, T& x) {
  auto& [config, gateway, expose] = x;
  v.field("Config", config, blank::shown);
  v.field("MeshGateway", gateway, blank::shown);
  v.field("Expose", expose, blank::shown);
}

template <class V, is_a<header_match> T>
void describe(V& v, T& x) {
  auto& [name, present, exact, prefix, suffix, regex, invert] = x;
  v.field("Name", name, blank::shown);
  v.field("Present", present, blank::left_out);
  v.field("Exact", exact, blank::left_out);
  v.field("Prefix", prefix, blank::left_out);
  v.field("Suffix", suffix, blank::left_out);
  v.field("Regex", regex, blank::left_out);
  v.field("Invert", invert, blank::left_out);
}

template <class V, is_a<parameter_match> T>
void describe(V& v, T& x) {
  auto& [name, present, exact, regex] = x;
  v.field("Name", name, blank::shown);
  v.field("Present", present, blank::left_out);
  v.field("Exact", exact, blank::left_out);
  v.field("Regex", regex, blank::left_out);
}

template <class V, is_a<http_match> T>
void describe(V& v, T& x) {
  auto& [exact, prefix, regex, headers, parameters, methods] = x;
  v.field("PathExact", exact, blank::left_out);
  v.field("PathPrefix", prefix, blank::left_out);
  v.field("PathRegex", regex, blank::left_out);
  v.field("Header", headers, blank::left_out);
  v.field("QueryParam", parameters, blank::left_out);
  v.field("Methods", methods, blank::left_out);
}

template <class V, is_a<route_match> T>
void describe(V& v, T& x) {
  auto& [http] = x;
  v.field("HTTP", http, blank::left_out);
}

template <class V, is_a<route_destination> T>
void describe(V& v, T& x) {
  auto& [timeout, service, subset, name_space, rewrite, retries, on_failure,
         on_codes] = x;
  v.field("RequestTimeout", timeout, blank::left_out);
  v.field("Service", service, blank::left_out);
  v.field("ServiceSubset", subset, blank::left_out);
  v.field("Namespace", name_space, blank::left_out);
  v.field("PrefixRewrite", rewrite, blank::left_out);
  v.field("NumRetries", retries, blank::left_out);
  v.field("RetryOnConnectFailure", on_failure, blank::left_out);
  v.field("RetryOnStatusCodes", on_codes, blank::left_out);
}

template <class V, is_a<service_route> T>
void describe(V& v, T& x) {
  auto& [match, destination] = x;
  v.field("Match", match, blank::left_out);
  v.field("Destination", destination, blank::left_out);
}

template <class V, is_a<service_router> T>
void describe(V& v, T& x) {
  auto& [routes] = x;
  v.field("Routes", routes, blank::shown);
}

template <class V, is_a<service_split> T>
void describe(V& v, T& x) {
  auto& [weight, service, subset, name_space] = x;
  v.field("Weight", weight, blank::shown);
  v.field("Service", service, blank::left_out);
  v.field("ServiceSubset", subset, blank::left_out);
  v.field("Namespace", name_space, blank::left_out);
}

template <class V, is_a<service_splitter> T>
void describe(V& v, T& x) {
  auto& [splits] = x;
  v.field("Splits", splits, blank::shown);
}

template <class V, is_a<service_subset> T>
void describe(V& v, T& x) {
  auto& [filter, only_passing] = x;
  v.field("Filter", filter, blank::left_out);
  v.field("OnlyPassing", only_passing, blank::left_out);
}

template <class V, is_a<service_redirect> T>
void describe(V& v, T& x) {
  auto& [service, subset, name_space, datacenter] = x;
  v.field("Service", service, blank::left_out);
  v.field("ServiceSubset", subset, blank::left_out);
  v.field("Namespace", name_space, blank::left_out);
  v.field("Datacenter", datacenter, blank::left_out);
}

template <class V, is_a<service_failover> T>
void describe(V& v, T& x) {
  auto& [service, subset, name_space, datacenters] = x;
  v.field("Service", service, blank::left_out);
  v.field("ServiceSubset", subset, blank::left_out);
  v.field("Namespace", name_space, blank::left_out);
  v.field("Datacenters", datacenters, blank::left_out);
}

template <class V, is_a<service_resolver> T>
void describe(V& v, T& x) {
  auto& [default_subset, subsets, redirect, failover, timeout] = x;
  v.field("DefaultSubset", default_subset, blank::left_out);
  v.field("Subsets", subsets, blank::left_out);
  v.field("Redirect", redirect, blank::left_out);
  v.field("Failover", failover, blank::left_out);
  v.field("ConnectTimeout", timeout, blank::left_out);
}

template <class V, is_a<ingress_service> T>
void describe(V& v, T& x) {
  auto& [name, hosts] = x;
  v.field("Name", name, blank::shown);
  v.field("Hosts", hosts, blank::shown);
}

template <class V, is_a<ingress_listener> T>
void describe(V& v, T& x) {
  auto& [port, protocol, services] = x;
  v.field("Port", port, blank::shown);
  v.field("Protocol", protocol, blank::shown);
  v.field("Services", services, blank::shown);
}

template <class V, is_a<gateway_tls> T>
void describe(V& v, T& x) {
  auto& [enabled] = x;
  v.field("Enabled", enabled, blank::shown);
}

template <class V, is_a<ingress_gateway> T>
void describe(V& v, T& x) {
  auto& [tls, listeners] = x;
  v.field("TLS", tls, blank::shown);
  v.field("Listeners", listeners, blank::shown);
}

template <class V, is_a<linked_service> T>
void describe(V& v, T& x) {
  auto& [name, ca_file, cert_file, key_file, sni] = x;
  v.field("Name", name, blank::left_out);
  v.field("CAFile", ca_file, blank::left_out);
  v.field("CertFile", cert_file, blank::left_out);
  v.field("KeyFile", key_file, blank::left_out);
  v.field("SNI", sni, blank::left_out);
}

template <class V, is_a<terminating_gateway> T>
void describe(V& v, T& x) {
  auto& [services] = x;
  v.field("Services", services, blank::shown);
}

template <class V, is_a<service_consumer> T>
void describe(V& v, T& x) {
  auto& [partition, peer, group] = x;
  v.field("Partition", partition, blank::left_out);
  v.field("Peer", peer, blank::left_out);
  v.field("SamenessGroup", group, blank::left_out);
}

template <class V, is_a<exported_service> T>
void describe(V& v, T& x) {
  auto& [name, name_space, consumers] = x;
  v.field("Name", name, blank::shown);
  v.field("Namespace", name_space, blank::left_out);
  v.field("Consumers", consumers, blank::shown);
}

template <class V, is_a<exported_services> T>
void describe(V& v, T& x) {
  auto& [services] = x;
  v.field("Services", services, blank::null_in_lists);
}

template <class V, class T>
requires is_kept<std::remove_const_t<T>>
void describe(V& v, T& x) {
  auto& [fields] = x;
  v.field("Fields", fields, blank::shown);
}

// Numbers and text with a type of their own, for JSON's sake.
template <class Archive, is_a<free_object> T>
void describe(archive::plain<Archive>& v, T& x) {
  v.a.text(x.json);
}

template <class Archive, is_a<traffic_share> T>
void describe(archive::plain<Archive>& v, T& x) {
  v.a.integer(x.hundredths);
}

} // namespace praetor::model

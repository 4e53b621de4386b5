// config.cluster.v3.Cluster: a set of instances, and how they are called.

#include "http/json/members.hpp"
#include "http/xds/chain_details.hpp"
#include "http/xds/envoy/cluster.hpp"
#include "http/xds/from_json.hpp"
#include "http/xds/peering/peering.hpp"
#include "http/xds/plan.hpp"
#include "http/xds/zones.hpp"
#include "protocol/base/ip_address.hpp"

#include <algorithm>

namespace praetor::http::xds {

using protobuf::message;

namespace {

// Stored values may be beyond the limits that Envoy accepts.
void wrap_if_set(message& to, int field, const settings& from, const char* key,
                 std::uint64_t min = 1, std::uint64_t max = UINT32_MAX) {
  if (auto number = from.number(key).value_or(0))
    to.wrapper(field, std::clamp(number, min, max));
}

// Instances that fail are left out for a while.
message passive_check(const settings& how) {
  message out;
  wrap_if_set(out, envoy::outlier_detection::consecutive_5xx, how,
              how.number("consecutive_5xx") ? "consecutive_5xx"
                                            : "max_failures");
  wrap_if_set(out, envoy::outlier_detection::consecutive_gateway_failure, how,
              "consecutive_gateway_failure");
  wrap_if_set(out,
              envoy::outlier_detection::enforcing_consecutive_gateway_failure,
              how, "enforcing_consecutive_gateway_failure", 1, percent_max);
  if (auto time = how.milliseconds("interval"))
    out.duration_ms(envoy::outlier_detection::interval, time);
  if (auto time = how.milliseconds("base_ejection_time"))
    out.duration_ms(envoy::outlier_detection::base_ejection_time, time);
  if (auto percent = how.number("max_ejection_percent"))
    out.wrapper(envoy::outlier_detection::max_ejection_percent,
                std::min(*percent, percent_max));
  else // Envoy's 10 % are none of fewer than ten
    out.wrapper(envoy::outlier_detection::always_eject_one_host,
                how.number("max_failures").has_value());
  if (auto percent = how.number("enforcing_consecutive_5xx"))
    out.wrapper(envoy::outlier_detection::enforcing_consecutive_5xx,
                std::min(*percent, percent_max));
  return out;
}

// Upstreams have them under "limits", ingress gateways beside the rest.
void add_limits(message& to, const settings& how) {
  message limits;
  for (auto& from : {how, how.part("limits")}) {
    wrap_if_set(limits, envoy::thresholds::max_connections, from,
                "max_connections");
    wrap_if_set(limits, envoy::thresholds::max_pending_requests, from,
                "max_pending_requests");
    wrap_if_set(limits, envoy::thresholds::max_requests, from,
                "max_concurrent_requests");
  }
  if (!limits.bytes().empty())
    to.embed(envoy::cluster::circuit_breakers,
             message().embed(envoy::circuit_breakers::thresholds, limits));
}

void add_balancer(plan& to, message& cluster,
                  const model::load_balancer_config& balancer) {
  auto policy = or_else(balancer.policy, "round_robin");
  message more;
  if (policy == "least_request") {
    if (auto count = or_empty(balancer.least_request).choice_count)
      more.wrapper(
          envoy::least_request_lb_config::choice_count,
          std::clamp<std::uint64_t>(count, choice_count_min, UINT32_MAX));
    cluster.varint(envoy::cluster::lb_policy, envoy::lb_policy::least_request)
        .embed(envoy::cluster::least_request_lb_config, more);
  } else if (policy == "ring_hash") {
    cluster.merge(ring_hash_fields(or_empty(balancer.ring_hash)));
  } else if (policy == "random" || policy == "maglev") {
    cluster.varint(envoy::cluster::lb_policy, policy == "random"
                                                  ? envoy::lb_policy::random
                                                  : envoy::lb_policy::maglev);
  } else if (policy != "round_robin") {
    to.complain("LoadBalancer.Policy: \"" + policy +
                "\" is not a supported policy");
  }
}

bool has_host_name(const instances* all) {
  return std::ranges::any_of(
      *all, [](auto& one) { return !parse_ip_address(one.address); });
}

message assignment_of(const plan& to, const std::string& name,
                      const cluster& wanted) {
  return load_assignment(
      name, zone_priorities(wanted.places, to.mesh.site.location).lists());
}

// The user's cluster, with the mesh's TLS. It has our name, for our listener,
// and its own, for one of the user's.
void add_given_cluster(plan& to, const cluster& wanted, escape_hatch given) {
  given.given.get_object().erase("transport_socket");
  given.given.get_object().erase("transportSocket");
  auto made = from_json("Cluster", given.given);
  for (auto& name : {wanted.name, text_at(given.given.get_object(), "name")}) {
    if (name.empty())
      continue;
    to.add(kind::cluster, name,
           message(*made)
               .string(envoy::cluster::name, name)
               .embed(envoy::cluster::transport_socket, *wanted.tls));
    to.add(kind::endpoints, name, assignment_of(to, name, wanted));
  }
}

} // namespace

void choose_protocol(message& cluster, std::string_view protocol) {
  if (!is_http2(protocol))
    return;
  auto http2 = message().embed(
      envoy::upstream_http_options::explicit_http_config,
      message().embed(envoy::explicit_http_config::http2_protocol_options,
                      message()));
  std::string name = "envoy.extensions.upstreams.http.v3.HttpProtocolOptions";
  cluster.map_entry(
      envoy::cluster::typed_extension_protocol_options, name,
      protobuf::pack_any("type.googleapis.com/" + name, http2.bytes()));
}

void add_cluster(plan& to, const cluster& wanted) {
  auto places = assignment_of(to, wanted.name, wanted);
  message made;
  made.string(envoy::cluster::name, wanted.name);
  if (std::ranges::any_of(wanted.places, has_host_name)) {
    // Envoy resolves only names that stand in the cluster itself.
    auto type = to.own.config.text("envoy_dns_discovery_type");
    bool is_one = wanted.places.size() == 1 && wanted.places[0]->size() == 1;
    made.varint(envoy::cluster::type, is_one && is_same_key(type, "logical_dns")
                                          ? envoy::discovery_type::logical_dns
                                          : envoy::discovery_type::strict_dns)
        .varint(envoy::cluster::dns_lookup_family,
                envoy::dns_lookup_family::v4_preferred)
        .embed(envoy::cluster::load_assignment, places);
  } else {
    made.varint(envoy::cluster::type, envoy::discovery_type::eds)
        .embed(envoy::cluster::eds_cluster_config,
               message().embed(envoy::eds_cluster_config::eds_config,
                               same_stream(to.own.config)));
    to.add(kind::endpoints, wanted.name, places);
  }
  auto limit =
      wanted.how.number("connect_timeout_ms").value_or(wanted.connect_ms);
  made.duration_ms(envoy::cluster::connect_timeout,
                   limit > 0 ? limit : usual_connect_ms)
      .embed(envoy::cluster::outlier_detection,
             passive_check(wanted.how.part("passive_health_check")))
      // Nobody is asked whom the checks say to be down.
      .embed(envoy::cluster::common_lb_config,
             message().embed(envoy::common_lb_config::healthy_panic_threshold,
                             message()));
  if (wanted.tls)
    made.embed(envoy::cluster::transport_socket, *wanted.tls);
  made.merge(wanted.extra_fields);
  add_limits(made, wanted.how);
  if (wanted.balancer)
    add_balancer(to, made, *wanted.balancer);
  choose_protocol(made, wanted.protocol);
  to.add(kind::cluster, wanted.name, made);
}

void add_local_cluster(plan& to, const std::string& name,
                       const std::string& address, int port,
                       std::string_view protocol) {
  auto where = message().embed(
      envoy::lb_endpoint::endpoint,
      message().embed(envoy::endpoint::address, address_of(address, port)));
  auto limit = to.own.config.number("local_connect_timeout_ms").value_or(0);
  message made;
  made.string(envoy::cluster::name, name)
      .duration_ms(envoy::cluster::connect_timeout,
                   limit > 0 ? limit : usual_connect_ms)
      .embed(
          envoy::cluster::load_assignment,
          message()
              .string(envoy::cluster_load_assignment::cluster_name, name)
              .embed(envoy::cluster_load_assignment::endpoints,
                     message().embed(envoy::locality_lb_endpoints::lb_endpoints,
                                     where)));
  if (!is_socket_path(address) && !parse_ip_address(address))
    made.varint(envoy::cluster::type, envoy::discovery_type::strict_dns)
        .varint(envoy::cluster::dns_lookup_family,
                envoy::dns_lookup_family::v4_preferred);
  if (auto most = to.own.config.number("max_inbound_connections").value_or(0))
    made.embed(envoy::cluster::circuit_breakers,
               message().embed(envoy::circuit_breakers::thresholds,
                               message().wrapper(
                                   envoy::thresholds::max_connections, most)));
  choose_protocol(made, protocol);
  to.add(kind::cluster, name, made);
}

void add_clusters(plan& to, const upstream& of, const std::string& protocol) {
  for (auto* end : of.chain->resolvers()) {
    auto ways = to.mesh.ways_of(of, *end, to.own);
    if (ways.empty())
      return;
    // Gateways go by the name in TLS, of which a cluster has one: so we choose
    // the destination, and not Envoy.
    if (std::ranges::any_of(
            ways, [](auto& path) { return path.peer || path.has_gateway(); })) {
      auto up = std::ranges::find_if(ways, &way::is_up);
      ways = {up == ways.end() ? ways.front() : *up};
    }
    if (!is_server_name(ways.front().sni)) {
      to.complain("the server name (SNI) of " + of.name + " is not valid");
      continue;
    }
    auto& first = of.chain->targets.at(end->target);
    cluster made{first.name,
                 {},
                 protocol,
                 to_milliseconds(end->connect_timeout),
                 of.options.config};
    made.balancer = &or_empty(resolver_of(to.mesh, first).load_balancer);
    std::vector<std::string> uris;
    for (auto& one : ways) {
      made.places.push_back(&one.places);
      uris.insert(uris.end(), one.uris.begin(), one.uris.end());
    }
    auto* peer = ways.front().peer;
    made.tls = mutual_tls_client(to.safeguards.outgoing, ways.front().sni, uris,
                                 peer ? add_peer_roots(to, *peer) : own_roots);
    if (auto given =
            to.hatch(of.options.config, "envoy_cluster_json", "Cluster")) {
      add_given_cluster(to, made, *std::move(given));
      continue;
    }
    add_cluster(to, made);
    if (!of.found && end->failover.empty() &&
        first.datacenter == to.mesh.site.datacenter &&
        are_plain_endpoints(ways.front().places))
      to.out.sources[made.name] = {to.mesh.mark_endpoints_only(first),
                                   first.how.only_passing,
                                   to.mesh.site.location};
  }
}

} // namespace praetor::http::xds

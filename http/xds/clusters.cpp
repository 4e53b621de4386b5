// config.cluster.v3.Cluster: a set of instances, and how they are called.

#include "http/xds/from_json.hpp"
#include "http/xds/plan.hpp"

#include <algorithm>
#include <arpa/inet.h>

namespace praetor::http::xds {
namespace {

void choose_protocol(message& cluster, std::string_view protocol) {
  if (!is_http2(protocol))
    return;
  auto http2 = message().put(3, message().put(2, message()));
  std::string name = "envoy.extensions.upstreams.http.v3.HttpProtocolOptions";
  cluster.entry(36, name,
                message().text(1, "type.googleapis.com/" + name).put(2, http2));
}

void wrap_if_set(message& to, int field, const settings& from,
                 const char* key) {
  if (auto number = from.number(key).value_or(0))
    to.wrapped(field, number);
}

// Instances that fail are left out for a while.
message passive_check(const settings& how) {
  message out;
  wrap_if_set(out, 1, how, "max_failures");
  if (auto time = how.milliseconds("interval"))
    out.milliseconds(2, time);
  if (auto time = how.milliseconds("base_ejection_time"))
    out.milliseconds(3, time);
  if (auto percent = how.number("max_ejection_percent"))
    out.wrapped(4, *percent);
  else // Envoy's 10 % are none of fewer than ten
    out.wrapped(25, how.number("max_failures").has_value());
  if (auto percent = how.number("enforcing_consecutive_5xx"))
    out.wrapped(5, *percent);
  return out;
}

// Upstreams have them under "limits", ingress gateways beside the rest.
void add_limits(message& to, const settings& how) {
  message limits;
  for (auto& from : {how, how.part("limits")}) {
    wrap_if_set(limits, 2, from, "max_connections");
    wrap_if_set(limits, 3, from, "max_pending_requests");
    wrap_if_set(limits, 4, from, "max_concurrent_requests");
  }
  if (!limits.bytes().empty())
    to.put(10, message().put(1, limits));
}

void add_balancer(plan& to, message& cluster, const settings& how) {
  auto policy = how.text("Policy", "round_robin");
  message more;
  if (policy == "least_request") {
    wrap_if_set(more, 1, how.part("LeastRequestConfig"), "ChoiceCount");
    cluster.number(6, 1).put(37, more);
  } else if (policy == "ring_hash") {
    wrap_if_set(more, 1, how.part("RingHashConfig"), "MinimumRingSize");
    wrap_if_set(more, 4, how.part("RingHashConfig"), "MaximumRingSize");
    cluster.number(6, 2).put(23, more);
  } else if (policy == "random" || policy == "maglev") {
    cluster.number(6, policy == "random" ? 3 : 5);
  } else if (policy != "round_robin") {
    to.complain("LoadBalancer.Policy: \"" + policy +
                "\" is not a supported policy");
  }
}

bool has_host_name(const instances* all) {
  return std::ranges::any_of(*all, [](auto& one) {
    in6_addr bytes;
    return ::inet_pton(AF_INET, one.address.c_str(), &bytes) != 1 &&
           ::inet_pton(AF_INET6, one.address.c_str(), &bytes) != 1;
  });
}

// The user's cluster, with the mesh's TLS. It has our name, for our listener,
// and its own, for one of the user's.
void add_given_cluster(plan& to, const cluster& wanted, escape_hatch given) {
  given.given.get_object().erase("transport_socket");
  given.given.get_object().erase("transportSocket");
  auto made = from_json("Cluster", given.given);
  for (auto& name : {wanted.name, text_of(given.given, "name")}) {
    if (name.empty())
      continue;
    to.add(kind::cluster, name,
           message(*made).text(1, name).put(24, *wanted.tls));
    to.add(kind::endpoints, name, load_assignment(name, wanted.places));
  }
}

} // namespace

void add_cluster(plan& to, const cluster& wanted) {
  auto places = load_assignment(wanted.name, wanted.places);
  message made;
  made.text(1, wanted.name);
  if (std::ranges::any_of(wanted.places, has_host_name)) {
    // Envoy resolves only names that stand in the cluster itself.
    auto type = to.own.text("envoy_dns_discovery_type");
    bool is_one = wanted.places.size() == 1 && wanted.places[0]->size() == 1;
    made.number(2, is_one && is_same_key(type, "logical_dns") ? 2 : 1)
        .number(17, 3) // IPv4 first
        .put(33, places);
  } else {
    made.number(2, 3).put(3, message().put(1, same_stream()));
    to.add(kind::endpoints, wanted.name, places);
  }
  auto limit =
      wanted.how.number("connect_timeout_ms").value_or(wanted.connect_ms);
  made.milliseconds(4, limit > 0 ? limit : usual_connect_ms)
      .put(19, passive_check(wanted.how.part("passive_health_check")))
      // Nobody is asked whom the checks say to be down.
      .put(27, message().put(1, message()));
  if (wanted.tls)
    made.put(24, *wanted.tls);
  add_limits(made, wanted.how);
  add_balancer(to, made, wanted.balancer);
  choose_protocol(made, wanted.protocol);
  to.add(kind::cluster, wanted.name, made);
}

void add_local_cluster(plan& to, const std::string& name,
                       const message& address, std::string_view protocol) {
  auto where = message().put(1, message().put(1, address));
  auto limit = to.own.number("local_connect_timeout_ms").value_or(0);
  message made;
  made.text(1, name)
      .milliseconds(4, limit > 0 ? limit : usual_connect_ms)
      .put(33, message().text(1, name).put(2, message().put(2, where)));
  if (auto most = to.own.number("max_inbound_connections").value_or(0))
    made.put(10, message().put(1, message().wrapped(2, most)));
  choose_protocol(made, protocol);
  to.add(kind::cluster, name, made);
}

void add_clusters(plan& to, const upstream& of, const std::string& protocol) {
  for (auto& [key, node] : of.chain->nodes) {
    auto* end = std::get_if<resolver>(&node);
    if (!end)
      continue;
    auto ways = to.mesh.ways_of(of, *end, to.own);
    // Gateways go by the name in TLS, of which a cluster has one: so we choose
    // the destination, and not Envoy.
    if (std::ranges::any_of(ways, &way::has_gateway)) {
      auto up = std::ranges::find_if(ways, &way::is_up);
      ways = {up == ways.end() ? ways.front() : *up};
    }
    auto& first = of.chain->destinations.at(end->target);
    cluster made{first.name, {}, protocol, end->connect_timeout_ms, of.how};
    made.balancer =
        settings{&to.mesh.entry("service-resolver", first.service)}.part(
            "LoadBalancer");
    std::vector<std::string> uris;
    for (auto& one : ways) {
      made.places.push_back(&one.places);
      uris.push_back(one.uri);
    }
    made.tls =
        mutual_tls_client(to.safeguards.outgoing, ways.front().sni, uris);
    if (auto given = to.hatch(of.how, "envoy_cluster_json", "Cluster"))
      add_given_cluster(to, made, *std::move(given));
    else
      add_cluster(to, made);
  }
}

} // namespace praetor::http::xds

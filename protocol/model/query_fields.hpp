#pragma once

// The fields of prepared queries, in the words of fields.hpp.

#include "protocol/model/fields.hpp"
#include "protocol/model/prepared_query.hpp"

namespace praetor::model {

template <class V, is_a<query_template> T>
void describe(V& v, T& x) {
  auto& [type, regexp, remove_empty_tags] = x;
  v.field("Type", type, blank::shown);
  v.field("Regexp", regexp, blank::shown);
  v.field("RemoveEmptyTags", remove_empty_tags, blank::shown);
}

template <class V, is_a<query_target> T>
void describe(V& v, T& x) {
  auto& [peer, datacenter] = x;
  v.field("Peer", peer, blank::shown);
  v.field("Datacenter", datacenter, blank::shown);
}

template <class V, is_a<query_failover> T>
void describe(V& v, T& x) {
  auto& [nearest_n, datacenters, targets] = x;
  v.field("NearestN", nearest_n, blank::shown);
  if constexpr (std::is_same_v<V, archive::plain<archive::reader>>) {
    v.value(datacenters);
    unpack_targets(x);
  } else if constexpr (requires { V::is_in_log_order; }) {
    const auto packed = pack_targets(x);
    v.value(packed.datacenters);
  } else {
    v.field("Datacenters", datacenters, blank::shown);
    v.field("Targets", targets, blank::left_out);
  }
}

template <class V, is_a<service_query> T>
void describe(V& v, T& x) {
  auto& [service, failover, only_passing, ignored, near, tags, node_meta,
         service_meta, connect, peer] = x;
  if constexpr (std::is_same_v<V, archive::plain<archive::reader>>) {
    v.value(service);
    unpack_service_peer(x);
  } else if constexpr (requires { V::is_in_log_order; }) {
    const auto packed = pack_service_peer(x);
    v.value(packed);
  } else {
    v.field("Service", service, blank::shown);
    v.field("Peer", peer, blank::left_out);
  }
  v.field("Failover", failover, blank::shown);
  v.field("OnlyPassing", only_passing, blank::shown);
  v.field("IgnoreCheckIDs", ignored, blank::shown);
  v.field("Near", near, blank::shown);
  v.field("Tags", tags, blank::shown);
  v.field("NodeMeta", node_meta, blank::shown);
  v.field("ServiceMeta", service_meta, blank::shown);
  v.field("Connect", connect, blank::shown);
}

/// The settings of a query for DNS, an object of their own outside the log.
template <class T>
struct dns_options {
  T& ttl;
};

template <class V, class T>
void describe(V& v, const dns_options<T>& x) {
  v.field("TTL", x.ttl, blank::shown);
}

template <class V, is_a<prepared_query> T>
void describe(V& v, T& x) {
  auto& [id, name, session, token, pattern, wanted, ttl, created, modified] = x;
  v.field("ID", id, blank::shown);
  v.field("Name", name, blank::shown);
  v.field("Session", session, blank::shown);
  v.field("Token", token, blank::shown);
  v.field("Template", pattern, blank::shown);
  v.field("Service", wanted, blank::shown);
  v.field("DNS", dns_options{ttl}, blank::shown);
  v.field("CreateIndex", created, blank::shown);
  v.field("ModifyIndex", modified, blank::shown);
}

} // namespace praetor::model

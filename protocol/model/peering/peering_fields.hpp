#pragma once

// The binary format of peering records and commands.

#include "protocol/model/peering/peering_change.hpp"
#include "protocol/model/record_fields.hpp"

namespace praetor::model {

template <class V, is_a<peering> T>
void describe(V& v, T& x) {
  auto& [id, name, meta, state, secrets, datacenter, last_contact, peer_id,
         roots, server_name, addresses, manual, created, modified] = x;
  auto& [establishment, pending, active] = secrets;
  v.a.small(state, peering_state_last);
  in_order(v.a, id, name, meta, establishment, pending, active, datacenter,
           last_contact, peer_id, roots, server_name, addresses, manual,
           created, modified);
}

template <class V, is_a<trust_bundle> T>
void describe(V& v, T& x) {
  auto& [trust_domain, roots] = x;
  in_order(v.a, trust_domain, roots);
}

template <class V, is_a<peering_put> T>
void describe(V& v, T& x) {
  auto& [record] = x;
  v.value(record);
}

template <class V, is_a<peering_remove> T>
void describe(V& v, T& x) {
  auto& [id] = x;
  v.value(id);
}

template <class V, is_a<imported_instance> T>
void describe(V& v, T& x) {
  auto& [node, service, check] = x;
  in_order(v.a, node, service, check);
}

template <class V, is_a<imported_instance_key> T>
void describe(V& v, T& x) {
  auto& [node, service_id] = x;
  in_order(v.a, node, service_id);
}

template <class V, is_a<peering_import> T>
void describe(V& v, T& x) {
  auto& [peering_id, upserts, removals, bundle, service_names] = x;
  in_order(v.a, peering_id, upserts, removals, bundle, service_names);
}

} // namespace praetor::model

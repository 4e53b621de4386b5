#pragma once

// The binary format of peering records and commands.

#include "protocol/model/peering/peering_change.hpp"
#include "protocol/model/record_fields.hpp"

namespace praetor::model {

/// Set in the byte of the state if the dialer's generation follows it.
inline constexpr unsigned peering_generation_bit = 0x40;

inline void peering_head(archive::writer& a, const peering_state& state,
                         const std::uint64_t& generation) {
  a.number(static_cast<unsigned>(state) |
           (generation != 0 ? peering_generation_bit : 0));
  if (generation != 0)
    a.number(generation);
}

inline void peering_head(archive::reader& a, peering_state& state,
                         std::uint64_t& generation) {
  const unsigned head = a.in.u8();
  state = static_cast<peering_state>(head & ~peering_generation_bit);
  a.bad = a.bad || state > peering_state_last;
  if ((head & peering_generation_bit) != 0)
    a.number(generation);
}

template <class V, is_a<peering> T>
void describe(V& v, T& x) {
  auto& [id, name, meta, state, secrets, datacenter, last_contact, peer_id,
         roots, server_name, addresses, manual, created, modified, generation] =
      x;
  auto& [establishment, pending, active] = secrets;
  peering_head(v.a, state, generation);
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

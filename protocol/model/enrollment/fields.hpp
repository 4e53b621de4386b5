#pragma once

// The stored form of the enrollment records. See archive.hpp.

#include "protocol/model/archive.hpp"
#include "protocol/model/enrollment/records.hpp"

namespace praetor::model::archive {

void fields(auto& a, is_a<agent_ca> auto& x) {
  auto& [pin, certificate, key] = x;
  a.text(pin);
  a.text(certificate);
  a.text(key);
}

void fields(auto& a, is_a<cluster_trust> auto& x) {
  auto& [cluster_id, generation, authorities, lineage, gossip_keys, ttl,
         rotation] = x;
  a.text(cluster_id);
  a.number(generation);
  a.list(authorities, as_fields);
  a.list(lineage, as_text);
  a.list(gossip_keys, as_text);
  a.time(ttl);
  a.text(rotation);
}

void fields(auto& a, is_a<join_token_record> auto& x) {
  auto& [id, secret_hash, role, description, created_at, expires_at, uses_max,
         uses, is_revoked, trailing_forget_after] = x;
  a.text(id);
  a.text(secret_hash);
  a.small(role, host_role::server);
  a.text(description);
  a.wide(created_at);
  a.wide(expires_at);
  a.number(uses_max);
  a.number(uses);
  a.flag(is_revoked);
}

void fields(auto& a, is_a<host_record> auto& x) {
  auto& [id, node, datacenter, role, join_token_id, agent, dns, admin,
         generation, enrolled_at, revoked_at, is_replaced,
         trailing_forget_after, trailing_forgotten_at] = x;
  a.text(id);
  a.text(node);
  a.text(datacenter);
  a.small(role, host_role::server);
  a.text(join_token_id);
  for (auto* token : {&agent, &dns, &admin}) {
    a.text(token->accessor);
    a.text(token->secret);
  }
  a.number(generation);
  a.wide(enrolled_at);
  a.wide(revoked_at);
  a.flag(is_replaced);
}

/// Ends a stored token or host. It is omitted unless the record is ephemeral.
template <class Archive, class Record>
void ephemeral_fields(Archive& a, Record& x) {
  if constexpr (is_a<Archive, reader>) {
    if (a.in.at_end())
      return;
  } else if (x.forget_after == span{}) {
    return;
  }
  a.time(x.forget_after);
  if constexpr (is_a<Record, host_record>)
    a.wide(x.forgotten_at);
}

} // namespace praetor::model::archive

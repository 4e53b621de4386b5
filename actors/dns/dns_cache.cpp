#include "actors/dns/dns_cache.hpp"

#include "dns/recursion.hpp"
#include "protocol/base/assert.hpp"
#include "protocol/base/bytes.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

// What a reply depends on: not the query's ID or its EDNS cookie, which differ
// each time, but the transport, which limits the size.
std::string key_of(const std::string& query, dns::transport via) {
  PRAETOR_ASSERT(query.size() >= dns::header_size);
  dns::query_message decoded;
  dns::decode_query(query, decoded);
  auto key = query.substr(2, 2); // the flags
  byte_writer fields(key);
  fields.bytes(decoded.name.view());
  fields.varint(decoded.type);
  fields.varint(decoded.dns_class);
  if (auto& edns = decoded.extension) {
    fields.varint(edns->udp_size);
    if (auto& subnet = edns->subnet) {
      fields.varint(subnet->family);
      fields.u8(subnet->source_prefix);
      for (auto byte : subnet->address)
        fields.u8(byte);
    }
  }
  key += via == dns::transport::udp ? 'u' : 't';
  return key;
}

} // namespace

void dns_cache::keep(const std::string& scope, const std::string& query,
                     dns::transport via, const std::string& reply, instant now,
                     client_id client, bool is_weighted) {
  if (!dns::is_settled(reply))
    return;
  constexpr std::size_t entry_overhead = 512;
  auto key = scope + '\0' + key_of(query, via);
  kept entry{reply, now};
  auto& samples = entry.first_addresses;
  if (is_weighted) {
    if (auto* previous = replies_.find(key))
      samples = std::move(previous->first_addresses);
    if (samples.size() == dns_weight_samples_max)
      samples.erase(samples.begin());
    if (auto addresses = dns::addresses_in(reply); !addresses.empty())
      samples.push_back(addresses.front());
  }
  auto bytes = entry_overhead + key.size() + reply.size() +
               samples.capacity() * sizeof(ip_address);
  replies_.put(key, client, bytes, std::move(entry));
  replies_.find(key);
  replies_.trim(dns_cache_bytes_max);
}

std::optional<std::string> dns_cache::find(const std::string& scope,
                                           const std::string& query,
                                           dns::transport via, instant now,
                                           span age_max) {
  auto* found = replies_.find(scope + '\0' + key_of(query, via));
  if (!found || (age_max > span{} && now - found->at > age_max))
    return std::nullopt;
  auto reply = found->reply;
  auto& samples = found->first_addresses;
  if (!samples.empty() && found->repeats == 0)
    std::erase_if(samples, [present = dns::addresses_in(reply)](auto& sample) {
      return std::ranges::find(present, sample) == present.end();
    });
  if (!samples.empty())
    dns::move_to_front(reply, samples[found->repeats++ % samples.size()]);
  dns::set_id(reply, dns::id_of(query));
  return reply;
}

} // namespace praetor::actors

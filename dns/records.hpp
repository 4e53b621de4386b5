#pragma once

// Makes DNS records from catalogue entries, and truncates replies to the size
// that the client accepts.

#include "dns/answer.hpp"
#include "dns/message.hpp"

namespace praetor::dns {

/// Most answers over UDP without EDNS, whatever the settings say: a resolver
/// of that age has a buffer of 512 bytes.
inline constexpr int plain_udp_answers_max = 8;

/// The domain and datacenter in the names of records.
struct origin {
  std::string_view datacenter;
  /// Another datacenter than ours: its "wan" addresses may be the ones to use.
  bool use_wan = false;
  std::string_view peer = {}; // of imported records, which have no datacenter
};

/// The address that serves a query of this type best: an address tagged for
/// the family wins over the plain one. Empty when there is none.
std::string_view address_of(const model::node& node, std::uint16_t type,
                            bool use_wan);
std::string_view address_of(const model::service& service, std::uint16_t type,
                            bool use_wan);
/// The port that belongs to the address of an SRV record.
int port_of(const model::service& service, bool use_wan);

/// Whether a query of this type wants an address of this family.
bool wants(std::uint16_t type, const ip_address& address);

record address_record(span_ref owner, const ip_address& address,
                      std::uint32_t ttl);
record name_record(span_ref owner, std::uint16_t type, span_ref target,
                   std::uint32_t ttl);
record srv_record(span_ref owner, int weight, int port, span_ref target,
                  std::uint32_t ttl);

/// "NAME.WORD.DATACENTER.DOMAIN", or null when that is no name.
std::optional<span_ref> keep_our_name(reply& into, std::string_view name,
                                      std::string_view word,
                                      std::string_view datacenter,
                                      std::string_view domain);

/// The metadata of a node as TXT records (RFC 1464), in the order of the keys.
void append_metadata(reply& into, const model::node& node, span_ref owner,
                     std::uint32_t ttl, std::vector<record>& out);

/// The start of authority of our zone.
record soa_record(reply& into, const settings& rules, std::string_view domain,
                  std::uint32_t serial);

/// RFC 2782 weight: by the worst check of the instance.
int weight_of(const model::service_entry& entry);

/// Seconds, as records carry them.
std::uint32_t ttl_seconds(span ttl);

/// Keeps the reply within what the client can take. It drops whole records, the
/// additional ones first, and sets TC if the rest is not a valid answer (RFC
/// 2181, section 9). A sample is valid with its CNAME records and one more, and
/// is also limited in number.
void fit(reply& message, transport via, const settings& rules, bool is_sample);

/// How many answers and bytes fit() will leave at most. What is beyond need
/// not be made.
struct room {
  std::size_t answers = 0;
  std::size_t bytes = 0;
  bool compress = true; // whether sizes are counted with compression
};
room room_of(const reply& message, transport via, const settings& rules);

/// The TTL of another zone's record behind a service's CNAME. Only a configured
/// `service_ttl` limits it, since the CNAME itself expires with the service.
inline std::uint32_t external_ttl(const record& link,
                                  std::uint32_t service_ttl) {
  return service_ttl > 0 && service_ttl < link.ttl ? service_ttl : link.ttl;
}

} // namespace praetor::dns

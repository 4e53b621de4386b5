#pragma once

// Messages between this node and other name servers: our queries, what we read
// of their replies, and the error that a client gets when no server answers.

#include "dns/message.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::dns {

/// A query for the addresses of a host, of type A, AAAA or SRV; empty when that
/// is no name.
std::string make_address_query(std::string_view host,
                               std::uint16_t wanted = type::a);

/// Sets the id of a packet. Queries to other servers have ids that nobody can
/// guess; a reply gets the client's id back before it is passed on.
void set_id(std::string& packet, std::uint16_t id);
std::uint16_t id_of(std::string_view packet);

/// Whether the packet is a reply to this query: it has its id and repeats its
/// question (RFC 5452, section 9.1). A server that could not read the question
/// need not repeat it, and such a reply settles nothing.
bool is_reply_to(std::string_view packet, std::string_view query);

/// Whether a reply settles the question: the server knows the answer, knows
/// that there is none, or truncated it.
bool is_settled(std::string_view reply);
bool is_truncated(std::string_view reply);

/// The A and AAAA records of a reply.
std::vector<ip_address> addresses_in(std::string_view reply);

/// The most bytes that the sender of this query takes over UDP.
std::size_t udp_reply_size_max(std::string_view query);

/// SERVFAIL, for a query that nobody could answer.
std::string server_failure(std::string_view query, bool recursion_available);

} // namespace praetor::dns

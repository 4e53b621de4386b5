#pragma once

// The released messages have no fields for `request_terms` and `reply_facts`.
// They travel in headers, in the DNS settings and in front of the DNS packet;
// see storage/FORMATS.md. A response has only what its request has asked for.

#include "actors/messages/remote.hpp"

namespace praetor::actors {

server_tag tag_of_server(std::string_view node, std::string_view datacenter);
/// A hash; never 0.
std::uint64_t body_tag(std::string_view body);

/// These replace the terms of an earlier attempt.
void seal(remote_request& request, const request_terms& terms);
void seal(remote_question& question, const request_terms& terms);

request_terms terms_of(const remote_request& request, server_tag own = {});
/// Also restores the settings that have no field, and the query's sender.
request_terms unseal(dns::settings& rules, client_id& sender, server_tag own);

/// Moves `facts` into the transmitted fields.
void seal(remote_reply& reply);
void seal(remote_packet& reply);
/// Sets `facts`, and leaves the response as its client is to get it.
void unseal(remote_reply& reply);
void unseal(remote_packet& reply);

/// The sealed response of a server that declines a DNS query.
remote_packet refused_packet();
bool is_refused(const remote_packet& reply);

} // namespace praetor::actors

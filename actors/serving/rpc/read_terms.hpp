// What a client agent asks of the server that executes its read: to refuse it
// unless the server is current, and to state the grant of a DNS query's token.
//
// Servers of earlier releases pass unknown parts of a request on to the leader
// or to another datacenter. So the terms name their server, and any other
// server ignores them.

#pragma once

#include "actors/acl/access.hpp"
#include "actors/messages/remote.hpp"

namespace praetor::actors {

enum class server_tag : std::uint32_t {};

server_tag tag_of_server(std::string_view node, std::string_view datacenter);

struct read_terms {
  server_tag server{};
  bool requires_current = false;
};

void set_terms(remote_request& request, const read_terms& terms);
void set_terms(remote_question& question, const read_terms& terms);
bool requires_current(const remote_request& request, server_tag own);
/// Nothing unless the query has terms for this server.
std::optional<read_terms> take_terms(dns::settings& rules, server_tag own);

/// The grant stands between the state index and the DNS response.
void set_grant(remote_packet& reply, const token_grant& grant);
std::optional<token_grant> take_grant(remote_packet& reply);

} // namespace praetor::actors

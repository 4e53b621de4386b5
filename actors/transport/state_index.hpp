#pragma once

// Keeps a node's reads monotonic across the servers that execute them. A
// request names the highest log index that the sender's responses have come
// from, and the response names the index that its server has applied.
//
// The released messages have no fields for these, so they travel in headers, in
// the DNS settings and in front of the DNS packet. A server of an earlier
// release ignores the first index, and a response has the second one only if
// the request had the first.

#include "actors/messages/remote.hpp"

#include <optional>

namespace praetor::actors {

void set_min_index(remote_request& request, modify_index index);
void set_min_index(remote_question& question, modify_index index);
std::optional<modify_index> min_index_of(const remote_request& request);
/// Also removes it, because it means nothing in another datacenter.
std::optional<modify_index> take_min_index(dns::settings& rules);

/// The sender of a DNS query travels in the same way, so that a server can let
/// the clients of one agent take turns.
void set_dns_client(remote_question& question, client_id client);
/// Without a sender, all queries of the node belong to one client.
client_id take_dns_client(dns::settings& rules);

void set_state_index(remote_reply& reply, modify_index index);
void set_state_index(remote_packet& reply, modify_index index);
/// These leave the response as its client is to get it.
std::optional<modify_index> take_state_index(remote_reply& reply);
std::optional<modify_index> take_state_index(remote_packet& reply);

/// The response of a server that cannot reach a DNS query's minimum index.
remote_packet refused_packet();
bool is_refused(const remote_packet& reply);

/// The minimum index for a node's next request.
class read_floor {
public:
  modify_index index() const { return index_; }
  /// Records the response to a request that was sent with `min_index`.
  void observe(modify_index min_index, std::optional<modify_index> state_index);

private:
  modify_index index_ = 0;
};

} // namespace praetor::actors

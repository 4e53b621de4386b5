#pragma once

// Rejects requests that exceed the configured rate limits or the agent's
// capacity. A rejected request has had no effect.

#include "actors/net/byte_stream.hpp"
#include "actors/serving/serving.hpp"
#include "http/routes/router.hpp"
#include "protocol/base/admission.hpp"
#include "protocol/base/fair/fair_rate.hpp"

namespace praetor::actors {

/// The queues of one loop.
struct admission_gates {
  delay_gate sockets;
  delay_gate forwarded; // the mailbox of `rpc_server`
  backlog_gate writes;
  backlog_gate spared_writes; // of light clients, while `writes` is full
  fair_shedding late_requests;
  fair_shedding excess_writes;
  std::uint64_t socket_requests = 0;
  /// Large transactions to reject without forwarding, until that time.
  int local_rejections = 0;
  instant local_rejections_end;
};

/// Client libraries do not retry these, so the lock would stay held.
bool releases_lock(const model::command& command);

/// Rejects a large transaction before it is decoded, while writes are being
/// rejected. Decoding the excess would starve the admitted writes.
http::rendered_ptr admit_body(const serving_parts& with,
                              const http::request& request, client_id client);

/// If a server has rejected a write for overload, `admit_body` rejects the next
/// few. The rest still reach the server, and so detect the end of the overload.
void note_server_response(const serving_parts& with, const remote_reply& reply);

/// Returns the response that rejects a client's request, or null.
http::rendered_ptr admit_request(const serving_parts& with,
                                 const http::request& request,
                                 const http::routed& routed,
                                 const io::byte_stream& origin,
                                 client_id client);
/// The same for a request that another node has forwarded.
http::rendered_ptr admit_request(const serving_parts& with,
                                 const http::request& request,
                                 const http::routed& routed,
                                 const remote_request& origin,
                                 client_id client);

/// The caller holds the lease until the write has an outcome.
result<backlog_gate::lease> admit_write(const serving_parts& with,
                                        const model::command& command,
                                        client_id client);

} // namespace praetor::actors

#pragma once

// How tokens, handshakes and streams change the record of a peering.

#include "protocol/peering/stream.hpp"
#include "protocol/peering/token.hpp"

namespace praetor::peering {

/// Checks the dialer's secret against the acceptor's record. Returns the record
/// that must be stored before the dialer is welcomed.
result<model::peering> admit(model::peering record, const hello& greeting);

/// A dialer of another generation waits until the stream has been down for this
/// long. The original returns sooner from an election on either side.
inline constexpr span takeover_wait = std::chrono::seconds(15);

/// Whether the dialer has the secret of the latest stream, but is of another
/// generation: a successor of that dialer, or a copy of it.
bool is_takeover(const model::peering& record, const hello& greeting);

/// A new secret that proves, without revealing it, which one the dialer has
/// stored.
std::string next_stream_secret(const std::string& previous,
                               const std::string& random);

/// The dialer's record for a token, without a new secret.
model::peering with_token(model::peering record, const token& source);

/// The record after the peer has deleted the peering.
model::peering terminated(model::peering record);

struct link_observation {
  const stream* open_stream = nullptr;
  const model::trust_bundle* bundle = nullptr; // the stored one
  bool has_failed = false;  // since the stream was last in sync
  wall_ns last_receive = 0; // 0: nothing since this server became the leader
};

/// The record that reflects the leader's observation.
model::peering observed(model::peering record, const link_observation& link);

/// The pause before a dial, after `failures` failed ones at `addresses` places.
span redial_delay(std::size_t failures, std::size_t addresses);

} // namespace praetor::peering

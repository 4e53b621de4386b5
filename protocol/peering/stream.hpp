#pragma once

// One side of an authenticated connection between peers. It has no state that
// must outlive the connection: a new stream starts from the stored imports.

#include "protocol/peering/exporter.hpp"

#include <deque>

namespace praetor::peering {

inline constexpr span heartbeat_interval = std::chrono::seconds(2);
/// A connection without input for this long is closed.
inline constexpr span silence_max = std::chrono::seconds(10);

class stream {
public:
  /// `imported` must include the effect of every import that was proposed.
  stream(std::string peering_id, std::vector<inventory_item> imported);

  exporter exports;

  /// After an error, the connection must be closed.
  status receive(frame message);
  /// The bytes to send now.
  std::string take_output(instant now);

  /// The batch to store next, or null.
  const model::peering_import* next_import() const;
  /// Reports that the result of `next_import` is stored.
  void on_imported();

  /// True once each side has caught up with the other's exports.
  bool is_synced() const { return is_synced_ && exports.is_synced(); }
  /// Where the peer wants to be dialed; empty if it has not said so.
  const std::vector<std::string>& peer_addresses() const { return addresses_; }

private:
  status receive_update(update change);

  std::string peering_id_;
  std::string output_;
  std::deque<update> unstored_;
  std::vector<std::string> addresses_;
  instant next_heartbeat_ = instant::min();
  bool is_synced_ = false;
};

} // namespace praetor::peering

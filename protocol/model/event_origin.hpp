#pragma once

// Marks the events that a server has authorized. The mark is a checksum at the
// end of the event's ID. It is not a signature: the gossip key is what keeps
// forged packets out.

#include "protocol/base/blake2b.hpp"
#include "protocol/base/uuid.hpp"
#include "protocol/model/user_event.hpp"

namespace praetor::model {

/// The same UUID with its last eight digits replaced by the mark.
inline std::string marked_event_id(const user_event& event) {
  constexpr std::size_t mark_digits = 8;
  auto id =
      event.id.substr(0, std::max(event.id.size(), mark_digits) - mark_digits);
  auto checksum = blake2b_256(id + event.name);
  for (std::size_t i = 0; i < mark_digits; ++i)
    id += to_hex(checksum[i]).back();
  return id;
}

inline bool is_fired_by_server(const user_event& event) {
  return event.id == marked_event_id(event);
}

} // namespace praetor::model

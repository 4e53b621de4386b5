#pragma once

// The mesh gateways of federated datacenters. The primary datacenter collects
// them, and each secondary stores a copy of the primary's list.

#include "protocol/base/wall_time.hpp"
#include "protocol/model/query.hpp"

namespace praetor::model {

/// A mesh gateway with "1" under this metadata key exposes the servers.
inline constexpr const char* wan_federation_meta = "consul-wan-federation";

/// Limits of the encoding: of one state, and of the list, which is one command.
inline constexpr std::size_t federation_state_bytes_max = 256U << 10U;
inline constexpr std::size_t federation_bytes_max = 2U << 20U;

struct federation_state {
  std::string datacenter;
  entry_list gateways = {};
  wall_ns updated_at = 0;
  // The indexes are those of the primary datacenter; 0 until it stores them.
  modify_index created = 0;
  modify_index modified = 0;
};
/// Sorted by datacenter.
using federation_state_list = std::vector<federation_state>;

/// Replaces all states, if they last changed at `index`.
struct federation_states_set {
  std::string encoded_states;
  modify_index index = 0;
  friend bool operator==(const federation_states_set&,
                         const federation_states_set&) = default;
};

std::string encode_federation(const federation_state_list& states);
result<federation_state_list> decode_federation(std::string_view bytes);

/// Null if the datacenter has no state.
const federation_state* find_state(const federation_state_list& states,
                                   std::string_view datacenter);
/// Whether the list has the same gateways for the datacenter of `state`.
bool is_up_to_date(const federation_state_list& states,
                   const federation_state& state);
/// Adds the state, or replaces that of its datacenter.
void put_state(federation_state_list& states, federation_state state);

} // namespace praetor::model

#pragma once

// The federation states as a value. Copying it takes a snapshot.

#include "protocol/model/mesh/federation_state.hpp"

namespace praetor::storage {

class federation_table {
public:
  [[nodiscard]] const model::federation_state_list& states() const;
  /// 0 in a cluster that has never federated through mesh gateways.
  [[nodiscard]] modify_index changed() const { return changed_; }
  /// Equal in datacenters that have the same states.
  [[nodiscard]] std::uint64_t checksum() const { return checksum_; }

  /// False if the command's condition did not hold.
  result<bool> apply(modify_index index,
                     const model::federation_states_set& command,
                     model::change_set& changes);

  // For snapshots.
  [[nodiscard]] std::string encode() const;
  status restore(std::string_view bytes, modify_index newest);

private:
  status assign(std::string_view encoded_states, modify_index index);

  std::shared_ptr<const model::federation_state_list> states_;
  modify_index changed_ = 0;
  std::uint64_t checksum_ = 0;
};

} // namespace praetor::storage

#pragma once

// Decides what a server does with a request while the home may change. The
// records must be read after a read index; null means that there is none.

#include "protocol/model/migration/migration.hpp"

namespace praetor::model {

enum class forward_step : std::uint8_t {
  wait, // for the next change of the record
  send,
  execute_locally,
  respond,  // with Consul's response
  in_doubt, // the final snapshot may or may not have the write
};

forward_step step_before_sending(const migration* current, bool is_write);

/// A write is acknowledged only if Consul responded before the seal, or if the
/// cut-over was abandoned. It is therefore in any final snapshot.
forward_step step_after_response(const migration& sent_under,
                                 const migration* current, bool is_write);

/// Whether the home has not changed between the two records.
bool has_same_home(const migration& earlier, const migration* current);

} // namespace praetor::model

#pragma once

#include "actors/migration/mover/replica.hpp"

namespace praetor::actors {

/// Saves the data that only Consul has, before `migrate finish -force`. Returns
/// a text for the operator, which is empty if there is no such data.
result<std::string> rescue_before_finish(mover_round& round,
                                         consul_replica& replica);

} // namespace praetor::actors

#pragma once

#include "actors/serving/execute.hpp"

namespace praetor::actors {

/// Does what a federation requires before an authorized write of ACL records.
/// Then it calls `proceed`, unless it has rejected the request.
void prepare_federated_write(
    const open_request& to, const serving_parts& with,
    const std::shared_ptr<const http::write_action>& write,
    const std::function<void()>& proceed);

} // namespace praetor::actors

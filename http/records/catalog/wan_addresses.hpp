#pragma once

// Answers for another datacenter: addresses there are those tagged "wan",
// where there are any (`translate_wan_addrs`).

#include "protocol/model/query.hpp"

namespace praetor::http {

/// The same with the addresses and ports that can be reached from outside.
model::service_entry with_wan_addresses(model::service_entry entry);
model::read_answer with_wan_addresses(model::read_answer answer);

} // namespace praetor::http

#pragma once

// Reads a server's responses back into records, as far as DNS needs them.

#include "protocol/base/result.hpp"
#include "protocol/model/records.hpp"

namespace praetor::http {

/// Decodes the response of `/v1/health/service/` and its siblings. The response
/// of `/v1/catalog/node/` gives at most one entry, of which the node counts.
result<std::vector<model::service_entry>>
read_dns_entries(std::string_view body);

} // namespace praetor::http

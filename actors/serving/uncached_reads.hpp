#pragma once

// The reads whose responses are not cached: transactions and prepared queries.
// Both use the state that is published here. Large ones run on CAF's pool.

#include "actors/serving/open_request.hpp"
#include "actors/serving/serving.hpp"

namespace praetor::actors {

void serve_transaction(const open_request& call, const serving_parts& with,
                       http::transaction_read read);

void serve_prepared_query(const open_request& call, const serving_parts& with,
                          http::query_action action);

} // namespace praetor::actors

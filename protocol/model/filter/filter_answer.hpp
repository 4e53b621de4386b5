#pragma once

// A query's filter, applied to the records of its answer.

#include "protocol/model/query.hpp"
#include "protocol/model/text_pattern.hpp"

namespace praetor::model {

/// The answer without the records that `query.filter` does not match. The
/// key/value store and sessions know no filters: theirs come back unchanged.
/// A list of services is filtered as instances, and then grouped by name.
result<read_answer> filtered(read_answer answer, const read_query& query,
                             pattern_compiler compile);

} // namespace praetor::model

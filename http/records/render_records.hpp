#pragma once

#include "protocol/model/record_set.hpp"

namespace praetor::http {

/// The body that `render` gives for the same records. Each record stores its
/// JSON, so a later version of the set costs little more than a copy.
std::string render_records(const model::record_set& records);

} // namespace praetor::http

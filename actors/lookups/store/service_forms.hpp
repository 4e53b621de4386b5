#pragma once

// Derives the response to any health or catalog read of a service from all its
// records, with the code that servers use for views.

#include "actors/lookups/views/view_content.hpp"

namespace praetor::actors {

/// Null if the request with this key needs more than the records. The order of
/// `?near` is lost.
view_content_ptr select_form(const view_content& service,
                             const std::string& key,
                             const std::string& datacenter);

/// Whether the response claims that nothing exists.
bool is_empty_result(const http::rendered& response);

} // namespace praetor::actors

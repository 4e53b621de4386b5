#pragma once

// Adds an extension's filter or access log to a listener's filter chain.

#include "http/xds/extensions/extension.hpp"

namespace praetor::http::xds::extensions {

/// Returns the encoded network filters of a chain with the extension in place.
result<std::vector<std::string>>
extend_filters(std::vector<std::string> filters, const extension& added);

} // namespace praetor::http::xds::extensions

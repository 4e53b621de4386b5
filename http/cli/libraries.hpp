#pragma once

// The third-party libraries of this program, for `version -libraries`.

#include <boost/json/object.hpp>

#include <string>

namespace praetor::http::cli {

/// A portable build lists its manifest. A native build lists the shared
/// libraries that report their version, as the loader finds them.
std::string libraries_text();

/// Adds the same list as the fields `Portable` and `Libraries`.
void add_libraries(boost::json::object& about);

} // namespace praetor::http::cli

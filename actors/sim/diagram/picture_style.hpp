#pragma once

// The look of a picture, and what its HTML page adds to it.

#include <string>
#include <string_view>

namespace praetor::actors::sim {

/// Roles differ in shape, messages in their dashes, so that a picture can be
/// read without colours.
std::string picture_style();
extern const std::string_view picture_patterns;
extern const std::string_view page_head;
extern const std::string_view page_script;

} // namespace praetor::actors::sim

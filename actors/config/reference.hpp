#pragma once

// What `help config` and docs/reference/settings.md say about the keys of a
// configuration file. Both are made of the table of settings.

#include "protocol/base/result.hpp"

#include <string>
#include <string_view>

namespace praetor::actors {

/// Explains the settings that the word names, in whatever letter case: a key,
/// a section, or else a part of keys; none: all. The error names the nearest
/// keys.
result<std::string> explain_settings(std::string_view word);

/// All settings as a Markdown page, grouped by topic. A description that begins
/// with "Deprecated " puts its setting among the deprecated ones.
std::string settings_page();

} // namespace praetor::actors

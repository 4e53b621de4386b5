#pragma once

// What a crash leaves behind: the signal and a backtrace with function names,
// on standard error and in the log file.

#include <string>
#include <string_view>

namespace praetor::actors {

/// From now on a fatal signal or a failed assertion is reported before the
/// process ends, still by that signal. `log_file` may be empty. Writes to
/// `stderr` give up on a full pipe, which would keep a failed process alive.
void report_crashes(const std::string& log_file);

/// The qualified name in a mangled one, without parameters and template
/// arguments: "praetor::actors::agent". Allocates nothing; writes at most
/// `size` bytes with a final zero. Names that it does not know are copied.
void short_function_name(const char* mangled, char* out, std::size_t size);

} // namespace praetor::actors

#pragma once

namespace praetor::actors::io {

/// The name of all loops' threads; Linux allows 15 characters.
inline constexpr const char* loop_thread_name = "praetor-loop";

} // namespace praetor::actors::io

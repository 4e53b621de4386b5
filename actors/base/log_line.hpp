#pragma once

// Writes lines to the log. Apart from log.hpp, and without spdlog's headers:
// with them each source would compile the formatting of numbers anew, which
// takes longer than most actors do.

#include <fmt/core.h>

#include <cstdint>
#include <string_view>

namespace praetor::actors::log {

/// In spdlog's order.
enum class level : std::uint8_t { trace, debug, info, warn, error, critical };

/// Whether anybody reads lines of this level.
bool is_read(level of);

/// Secrets in the line are hidden, and its control characters escaped: what
/// users and peers have sent forges no line.
[[gnu::cold]] void write(level of, std::string_view line);
[[gnu::cold]] void write_filled(level of, fmt::string_view format,
                                fmt::format_args values);

template <class... Values>
void write(level of, fmt::format_string<Values...> format,
           const Values&... values) {
  write_filled(of, format, fmt::make_format_args(values...));
}

#define PRAETOR_LOG_LEVEL(name)                                                \
  inline void name(std::string_view line) {                                    \
    write(level::name, line);                                                  \
  }                                                                            \
  template <class... Values>                                                   \
  void name(fmt::format_string<Values...> format, const Values&... values) {   \
    write_filled(level::name, format, fmt::make_format_args(values...));       \
  }
PRAETOR_LOG_LEVEL(debug)
PRAETOR_LOG_LEVEL(info)
PRAETOR_LOG_LEVEL(warn)
PRAETOR_LOG_LEVEL(error)
PRAETOR_LOG_LEVEL(critical)
#undef PRAETOR_LOG_LEVEL

} // namespace praetor::actors::log

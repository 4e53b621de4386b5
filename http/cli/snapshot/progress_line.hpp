#pragma once

// The progress of a long transfer, in one line that is rewritten in place. It
// appears only on a terminal, and is erased at the end.

#include <chrono>
#include <cstdint>
#include <iosfwd>
#include <optional>
#include <string>

namespace praetor::http::cli {

class progress_line {
public:
  progress_line(std::ostream& errors, std::string activity,
                std::optional<std::uint64_t> total_bytes = {});
  progress_line(const progress_line&) = delete;
  progress_line& operator=(const progress_line&) = delete;
  ~progress_line() { erase(); }

  void advance(std::uint64_t bytes);
  void show(const std::string& text);
  void erase();

private:
  std::ostream* terminal_; // null if the stream is not one
  std::string activity_;
  std::optional<std::uint64_t> total_bytes_;
  std::uint64_t done_bytes_ = 0;
  std::size_t width_ = 0;
  std::chrono::steady_clock::time_point next_update_{};
};

} // namespace praetor::http::cli

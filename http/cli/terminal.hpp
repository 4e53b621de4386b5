#pragma once

// Output to a terminal. Files and pipes get values byte for byte, but a
// terminal would execute the control characters in them.

#include <cstddef>
#include <mutex>
#include <ostream>
#include <streambuf>
#include <string>
#include <string_view>

namespace praetor::http::cli {

/// True if the stream is standard output or error, and that is a terminal.
bool is_terminal(const std::ostream& stream);

/// The number of columns, or 0 if the stream is not a terminal.
std::size_t terminal_width(const std::ostream& stream);

/// Like `printable`, but preserves tabs and line endings, and also escapes
/// bytes that are not UTF-8.
std::string terminal_text(std::string_view text);

/// Applies `terminal_text` to all output of a stream until it is destroyed.
class terminal_filter : private std::streambuf {
public:
  explicit terminal_filter(std::ostream& stream);
  ~terminal_filter() override;
  terminal_filter(const terminal_filter&) = delete;
  terminal_filter& operator=(const terminal_filter&) = delete;

private:
  std::streamsize xsputn(const char* bytes, std::streamsize count) override;
  int_type overflow(int_type byte) override;
  int sync() override;
  bool write_pending(std::size_t count);

  std::ostream& stream_;
  std::streambuf* target_;
  std::mutex mutex_;    // threads share the standard streams
  std::string pending_; // a character or CRLF that the next write may complete
};

} // namespace praetor::http::cli

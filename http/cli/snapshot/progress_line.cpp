#include "http/cli/snapshot/progress_line.hpp"

#include "http/cli/terminal.hpp"

#include <iostream>
#include <utility>

namespace praetor::http::cli {

// std::clog has no terminal_filter, which would escape the carriage returns.
progress_line::progress_line(std::ostream& errors, std::string activity,
                             std::optional<std::uint64_t> total_bytes)
    : terminal_(is_terminal(errors) ? &std::clog : nullptr),
      activity_(std::move(activity)), total_bytes_(total_bytes) {}

void progress_line::advance(std::uint64_t bytes) {
  done_bytes_ += bytes;
  auto now = std::chrono::steady_clock::now();
  if (done_bytes_ >> 20 == 0 || now < next_update_)
    return;
  next_update_ = now + std::chrono::milliseconds(100);
  auto text = activity_ + ": " + std::to_string(done_bytes_ >> 20);
  if (auto total = total_bytes_.value_or(0); total > 0)
    text += " of " + std::to_string(total >> 20) + " MiB (" +
            std::to_string(done_bytes_ * 100 / total) + "%)";
  else
    text += " MiB";
  show(text);
}

// Spaces cover the previous text, which also works without escape sequences.
void progress_line::show(const std::string& text) {
  if (terminal_ == nullptr)
    return;
  width_ = std::max(width_, text.size());
  *terminal_ << "\r" + text + std::string(width_ - text.size(), ' ')
             << std::flush;
}

void progress_line::erase() {
  if (width_ > 0)
    *terminal_ << "\r" + std::string(std::exchange(width_, 0), ' ') + "\r"
               << std::flush;
}

} // namespace praetor::http::cli

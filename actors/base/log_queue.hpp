#pragma once

// Each destination of the log has a queue and a thread, so that a full pipe or
// a hung disk stops neither the agent nor the other destinations.

#include "protocol/base/result.hpp"
#include "protocol/base/time.hpp"

#include <functional>
#include <memory>
#include <string_view>

namespace praetor::actors {

class log_queue {
public:
  /// Holds the burst of a reload with thousands of services.
  static constexpr std::size_t bytes_max = 2U << 20;
  /// Writes one line, and may block.
  using writer = std::function<void(std::string_view)>;

  /// `name` is a literal that identifies the destination to the operator.
  static result<std::unique_ptr<log_queue>> start(const char* name,
                                                  writer write);
  /// The thread ends once it has written the remaining lines.
  ~log_queue();

  /// Never waits. A full queue drops all lines until it is half empty.
  bool push(std::string_view line);

  struct shared;
  explicit log_queue(std::shared_ptr<shared> state);
  log_queue(const log_queue&) = delete;
  log_queue& operator=(const log_queue&) = delete;

private:
  std::shared_ptr<shared> state_;
};

void count_dropped_log_line(const char* destination);

/// Fails while a destination is blocked, and for a minute after a dropped line.
status log_output_status();

/// Waits until all queues are empty, or for at most `limit`. Call it before
/// `_exit` or `exec`. It is safe in a signal handler.
void flush_log(span limit = std::chrono::seconds(1));

/// Prints text in order with the log's lines, after `start_log`.
void print_with_log(std::string_view text);

} // namespace praetor::actors

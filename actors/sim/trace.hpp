#pragma once

// The trace of a run: a hash of all events, which is equal for equal runs,
// counts for the summary, and on demand the events as text.

#include "actors/sim/faults/coverage.hpp"
#include "protocol/base/time.hpp"

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace praetor::actors::sim {

struct trace_counts {
  std::uint64_t messages = 0; // sent from one server to another
  std::uint64_t delivered = 0;
  std::uint64_t dropped = 0;
  std::uint64_t doubled = 0;
  std::uint64_t steps = 0; // messages handled by actors
  std::uint64_t elections = 0;
  std::uint64_t snapshots_taken = 0;
  std::uint64_t saves = 0;
  std::map<std::string, std::uint64_t> faults; // by name
  coverage covered;
};

class trace {
public:
  using line_sink = std::function<void(std::string_view)>;

  trace_counts counts;

  /// Sends every line to the sink. Without one no text is made.
  void write_to(line_sink sink) { sink_ = std::move(sink); }
  bool has_text() const { return static_cast<bool>(sink_); }

  std::uint64_t hash() const { return hash_; }

  /// Adds an event that may influence later ones to the hash.
  void note(instant at, std::uint64_t what, std::uint64_t more = 0) {
    mix(static_cast<std::uint64_t>(at.time_since_epoch().count()));
    mix(what);
    mix(more);
  }
  /// Writes a line, which is not part of the hash. `text` is called only if
  /// there is a sink.
  template <class MakeText>
  void line(instant at, MakeText&& text) {
    if (has_text())
      write(at, text());
  }
  void note_bytes(std::string_view bytes);

private:
  // FNV-1a over words instead of bytes, with the high bits mixed into the low
  // ones.
  void mix(std::uint64_t x) {
    hash_ = (hash_ ^ x) * 0x100000001B3ull;
    hash_ ^= hash_ >> 29;
  }
  void write(instant at, const std::string& text);

  std::uint64_t hash_ = 0xCBF29CE484222325ull;
  line_sink sink_;
};

/// Seconds since the run began, such as "12.345678".
std::string seconds_text(instant at);

} // namespace praetor::actors::sim

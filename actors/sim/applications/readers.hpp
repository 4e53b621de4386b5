#pragma once

// The callers that look up services and keys, as programs are written.

#include "actors/sim/applications/judge.hpp"

#include <deque>

namespace praetor::actors::sim::apps {

/// The longest `wait` of a watcher, and Consul's default.
inline constexpr span long_wait = 5min;

class readers {
public:
  readers(site& where, judge& checks) : site_(where), judge_(checks) {}

  /// Draws the callers of each host from the seed.
  void start();
  /// Adds the time to the report, for what each caller now believes.
  void count(span time);
  /// The callers whose picture is not the right one.
  std::vector<finding> compare() const;

private:
  enum class style : std::uint8_t {
    poller,    // repeats its query after a pause
    watcher,   // blocks, and drops a response that repeats its index
    triggered, // reads whenever its watcher gets a new index
  };
  struct reader {
    style kind = style::poller;
    account holder = account::frontend;
    lookup query;
    span period{}; // the pause of a poller, or the `wait` of a watcher
    reader* dependent = nullptr;
    std::optional<answer> believed = {};
    bool has_error = false;
    std::uint64_t attempt = 0; // only the latest one continues
  };

  lookup draw_lookup(std::size_t host, endpoint kind);
  void add_host(std::size_t host);
  void ask(reader& caller);
  void on_answer(reader& caller, std::optional<answer> received);

  site& site_;
  judge& judge_;
  std::deque<reader> readers_;
};

} // namespace praetor::actors::sim::apps

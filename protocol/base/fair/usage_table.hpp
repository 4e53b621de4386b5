#pragma once

// Counts what the busiest clients have used in the last minutes, in bounded
// space and constant time. It is the Space-Saving algorithm (Metwally, Agrawal
// and El Abbadi, 2005) in sets of eight: a new client replaces the lightest one
// of its set and inherits its weight, but not its counts. Counts are therefore
// never too high, and a client with over an eighth of its set's weight stays.

#include "protocol/base/fair/client_id.hpp"
#include "protocol/base/time.hpp"

#include <array>
#include <memory>
#include <string>
#include <vector>

namespace praetor {

/// Counts cover the current minute and the four before it.
inline constexpr std::int64_t usage_minutes = 5;

struct usage_counts {
  std::uint64_t requests = 0;
  std::uint64_t dns_queries = 0;
  std::uint64_t cpu_ns = 0;
  std::uint64_t bytes = 0;
  std::uint64_t watches = 0; // blocking queries that were started
  std::uint64_t rejections = 0;

  usage_counts& operator+=(const usage_counts& other);
  bool operator==(const usage_counts&) const = default;
};

enum class usage_kind : std::uint8_t {
  token,
  address,    // the requests of an address without a verified token
  token_host, // those with one, which also count for their tokens
};

/// Names a client. It never has a secret.
struct usage_label {
  usage_kind kind = usage_kind::address;
  std::string accessor = {};
  std::string user = {};
  std::string address = {}; // empty: the node's own host
  std::string node = {};    // the agent that the client has contacted
  auto operator<=>(const usage_label&) const = default;
};

struct usage_row {
  client_id client{}; // meaningful only on the node that has counted it
  usage_label label;
  usage_counts counts = {};
  std::uint64_t memory_bytes = 0; // that the client holds now
};

class usage_table {
public:
  /// `capacity` is a power of two, at least 8. Memory is allocated on demand.
  explicit usage_table(std::size_t capacity);

  /// Null if the client has no row.
  const usage_label* find(client_id client) const;
  /// Gives the client a row, unless it has one.
  void insert(client_id client, const usage_label& label);
  /// Does nothing if the client has no row.
  void add(client_id client, const usage_counts& counts, instant now);
  /// Inserts and adds a row. Its memory is reported for up to two minutes.
  void add(const usage_row& row, instant now);
  /// Includes the clients that have been idle, because they may hold memory.
  std::vector<usage_row> rows(instant now) const;
  void reset_counts();

private:
  static constexpr std::size_t ways = 8;

  struct history {
    usage_label label;
    std::int64_t minute = 0; // of the latest counts
    std::array<usage_counts, usage_minutes> counts;
    std::uint64_t memory_bytes = 0;
  };
  struct slot {
    client_id client{};
    std::uint64_t weight = 0;
    std::unique_ptr<history> row; // null while the slot is unused
  };

  std::size_t set_of(client_id client) const;
  /// `slots_.size()` if the client has no row.
  std::size_t position_of(client_id client) const;
  void age_weights(std::int64_t minute);

  std::size_t capacity_;
  std::vector<slot> slots_;
  std::int64_t minute_ = 0;
};

/// Adds up the rows that have the same label, and drops empty ones.
std::vector<usage_row> merge_usage(std::vector<usage_row> rows);

} // namespace praetor

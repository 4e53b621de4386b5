#pragma once

// Where a node counts the usage of its clients. Each loop has its own table,
// so a table's lock is contended only while another thread reads it.

#include "actors/runtime/loop.hpp"
#include "protocol/base/fair/usage_table.hpp"

#include <list>
#include <mutex>

namespace praetor::actors {

/// The rows of each kind in a client agent's report.
inline constexpr std::size_t reported_rows_max = 16;

/// The rows to which a request is charged. They are equal without a token.
struct usage_key {
  client_id client{};
  client_id host{};
  bool operator==(const usage_key&) const = default;
};

/// Used on one loop only. It collects the counts of one actor message and adds
/// them together with that message's time, which the loop measures anyway.
class loop_usage final : public io::busy_account {
public:
  loop_usage(io::loop& loop, std::size_t capacity)
      : loop_(loop), table_(capacity) {}

  io::loop& loop() const { return loop_; }
  /// Takes no lock, because only this loop writes the table.
  const usage_label* find(client_id client) const {
    return table_.find(client);
  }
  void insert(client_id client, const usage_label& label);
  /// Charges the current message to the client. The caller may add to the
  /// returned counts.
  usage_counts& charge(const usage_key& key) {
    if (has_pending_ && key != key_)
      add_busy({}, io::steady_now());
    key_ = key;
    has_pending_ = true;
    loop_.bill(*this);
    return pending_;
  }
  void add_busy(span time, instant now) override;

private:
  friend class node_usage;

  io::loop& loop_;
  usage_key key_;
  usage_counts pending_;
  bool has_pending_ = false;
  std::mutex mutex_;
  usage_table table_;
};

/// All tables of a node. Any thread may use it.
class node_usage {
public:
  explicit node_usage(bool is_server);

  loop_usage& add_loop(io::loop& loop);
  /// Adds the CPU time of a job outside the loops.
  void charge_job(client_id client, span cpu);
  /// Adds what a client agent has counted since its last report.
  void add_report(const std::vector<usage_row>& rows);
  /// A client may have several rows. With `resets`, counting starts again.
  std::vector<usage_row> collect(bool resets = false);

private:
  std::size_t capacity_; // of each table
  std::mutex mutex_;     // guards what follows; taken before a loop's
  std::list<loop_usage> loops_;
  usage_table jobs_;
  usage_table reported_; // separate, so that no agent can displace other rows
};

} // namespace praetor::actors

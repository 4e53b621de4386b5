// How recent a server's state is: the latest time at which it already had
// everything that was committed. Unlike the last contact with the leader, this
// also falls behind with a slow disk, a slow applier or a congested link.

#pragma once

#include "protocol/raft/messages.hpp"

#include "protocol/base/time.hpp"

#include <deque>
#include <optional>

namespace praetor::raft {

class freshness {
public:
  /// The commit index was no higher than `commit` at that time.
  void on_commit(log_index commit, instant time);
  /// The same for a follower, less the time that the message spent in queues.
  void on_append(const append_entries& append, instant now);
  /// This server stood still from `began`, and has read by `read_by` what was
  /// sent to it meanwhile.
  void on_standstill(instant began, instant read_by);
  /// Nothing until the state has reached a commit index for the first time.
  std::optional<instant> complete_at(log_index applied);

private:
  struct mark {
    log_index commit;
    instant time;
  };

  std::deque<mark> unapplied_; // in ascending order
  std::optional<instant> complete_at_;
  /// The latest append, by the leader's clock and by this server's.
  term leader_term_;
  log_index inherited_; // the leader's last known entry of an earlier term
  std::int64_t sent_at_ = 0;
  instant received_at_{};
  span queue_time_{};
  instant standstill_began_{};
  instant standstill_read_by_{};
  bool has_term_from_standstill_ = false;
};

} // namespace praetor::raft

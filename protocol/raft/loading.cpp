// Replicates evicted entries, which the shell reads from disk. They are
// committed, so they cannot change while they are being read.

#include "protocol/base/assert.hpp"
#include "protocol/raft/core.hpp"

#include <algorithm>
#include <utility>

namespace praetor::raft {

void core::request_evicted(const node_id& to, progress& follower) {
  PRAETOR_ASSERT(follower.next > log_.base_index());
  if (!follower.has_room(
          std::min(settings_.in_flight_max, loaded_in_flight_max)))
    return;
  // An empty append is the probe, so that a server that is down costs no reads.
  if (follower.how == sending::probe)
    follower.is_asked = follower.heartbeat_due = true;
  else if (follower.next > unreadable_ &&
           !std::exchange(follower.is_loading, true))
    load_.push_back({to, follower.next});
}

void core::loaded(const entry_load& request,
                  const std::vector<entry>& entries) {
  // The disk drops whole segments, and the damaged one may end after the last
  // evicted entry.
  if (entries.empty() && request.first > log_.base_index())
    unreadable_ = applied_;
  auto found = lead_.followers.find(request.follower);
  if (found == lead_.followers.end())
    return;
  auto& follower = found->second;
  follower.is_loading = false;
  if (follower.how != sending::replicate || follower.next != request.first ||
      request.first <= log_.base_index() || lead_.is_quiet)
    return;
  auto stored = entries.begin();
  // The disk may also have returned later entries that were replaced since.
  auto has_next = [&] {
    return stored != entries.end() &&
           log_.term_at(stored->index) == stored->in_term;
  };
  while (has_next() && follower.has_room(settings_.in_flight_max)) {
    PRAETOR_ASSERT(stored->index == follower.next);
    send_append(request.follower, follower, {follower.next.value - 1});
    auto& batch = std::get<append_entries>(send_.back()).entries;
    for (std::size_t bytes = 0; has_next(); ++stored) {
      bytes += stored->bytes().size() + entry_overhead;
      if (!batch.empty() && (bytes > settings_.append_bytes_max ||
                             batch.size() == settings_.append_entries_max))
        break;
      // A configuration that recovery has voided is still on disk.
      const auto& resident = log_.at(stored->index);
      batch.push_back(resident.kind == entry_kind::command ? *stored
                                                           : resident);
    }
    follower.sent(batch.back().index);
  }
}

} // namespace praetor::raft

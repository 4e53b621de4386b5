#pragma once

// Merges subscriptions that differ only in their tokens into one request, and
// splits its reply. Each view sees the reply that its own request would have
// had, or a reset. It does no I/O.

#include "actors/lookups/views/view.hpp"

#include <unordered_map>

namespace praetor::actors {

class subscription_merger {
public:
  using reply_handler = std::function<void(
      const std::string& view_key, std::uint64_t ticket, const remote_reply&)>;

  /// Queues a fetch that has a `merge_key`.
  void add(view_output::fetch fetch) { unsent_.push_back(std::move(fetch)); }
  bool has_unsent() const { return !unsent_.empty(); }
  /// The requests for all queued fetches.
  std::vector<view_output::fetch> take();
  /// For any fetch. Returns the ticket of a request that no view awaits now.
  std::optional<std::uint64_t> cancel(std::uint64_t ticket);
  /// For the reply to any request. Calls `handle` for each view that may await
  /// it.
  void split(const std::string& view_key, std::uint64_t ticket,
             const remote_reply& reply, const reply_handler& handle);

private:
  struct member {
    std::string view_key;
    std::uint64_t ticket = 0;
    std::string stamp;
  };

  void add_member(std::uint64_t request, const view_output::fetch& fetch);

  std::vector<view_output::fetch> unsent_;
  /// By the ticket of a merged request, which is that of its first member.
  std::unordered_map<std::uint64_t, std::vector<member>> members_;
  /// The request of each member that is not canceled.
  std::unordered_map<std::uint64_t, std::uint64_t> requests_;
};

} // namespace praetor::actors

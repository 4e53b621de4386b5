#pragma once

// One view: the clients that wait for one query with one ACL token, and at most
// one fetch from the servers. Each result goes into the `answer_store`. The
// view refers to the version that it has fetched last, as the base of the next
// patch, and the store decides whether that may answer. It does no I/O.
//
// A shared view responds to a client only with the reply to a fetch that was
// sent after the client's request arrived. That fetch is a valid execution of
// the client's own request, so consistency modes and ACLs keep their meaning. A
// cached view also responds from its snapshot, and reports the snapshot's age.
//
// In an outage, the reply to a fetch is the store's copy, if the request
// accepts one; see `store_request::max_age`. If the copy has the index that a
// shared fetch waits on, `server_client` parks the fetch, so a blocking query
// keeps blocking. It gets the copy at the end of its wait, or goes to the first
// server that returns. A fetch without a copy fails; see
// `request_plan::fails_early`.

#include "actors/lookups/store/answer_store.hpp"
#include "actors/lookups/views/view_query.hpp"
#include "protocol/base/prng.hpp"

#include <map>

namespace praetor::actors {

/// A cached view is dropped when it has not been read for this long.
inline constexpr span cached_view_idle_max = std::chrono::hours(1);

/// A shared view without clients is only the base for the next delta.
inline constexpr span shared_view_idle_max = std::chrono::minutes(1);

/// A client that accepts a stale response waits this long for a fresh one.
inline constexpr span stale_fallback_delay = std::chrono::seconds(1);

/// A shared fetch is repeated this long after a client has joined it, so that
/// the client hears of a revoked token or a server without a leader.
inline constexpr span shared_fetch_renewal = std::chrono::seconds(1);

/// A subscribed view has an age once no server has been current for this long.
inline constexpr span view_silence_max = std::chrono::seconds(3);

struct view_settings {
  std::size_t bytes_max = std::size_t{64} << 20;
  /// Each cached view occupies a blocking query on a server.
  std::size_t views_max = 4096;
  std::shared_ptr<answer_store> store =
      std::make_shared<answer_store>(store_settings());
  response_budget budget;
  /// When a server was last known to be current. Empty on a server, which does
  /// not probe other datacenters.
  std::function<instant()> last_contact = {};
};

/// The response for one client.
struct view_result {
  view_content_ptr content;
  std::optional<http::read_source> source;
  http::cache_use cache = http::cache_use::none;
  span age{};
  /// Changes with the permissions of the token.
  std::size_t rights = 0;
};

/// What the owner of the views must do, in this order.
struct view_output {
  struct fetch {
    std::string key;
    std::string datacenter;
    remote_request request;
    /// Equal for subscriptions that one request can serve; otherwise empty.
    std::string merge_key = {};
  };

  std::vector<fetch> fetches;
  std::vector<std::uint64_t> canceled; // tickets of fetches
  std::vector<std::pair<update_listener, view_result>> updates;
  /// By the ticket of the client's request.
  std::vector<std::pair<std::uint64_t, view_result>> results;
};

/// What all views of an agent share.
struct view_context {
  view_settings settings;
  prng chance{1};
  view_output output;
};

class agent_view {
public:
  agent_view(view_context& context, view_query query, instant now);

  /// The response, if the query needs neither a server nor a wait.
  std::optional<view_result> find(const view_query& query, instant now);
  /// The response will appear in the output under the query's ticket.
  void add_client(const view_query& query, instant now);
  void remove_client(std::uint64_t ticket, instant now);
  void on_reply(std::uint64_t ticket, const remote_reply& reply, instant now);
  /// Does everything that is due. Call it at `next_deadline`.
  void advance(instant now);
  /// Frees the snapshot. Clients keep waiting.
  void evict() { snapshot_.content = nullptr; }
  void cancel_fetch(instant now);

  instant next_deadline() const { return next_deadline_; }
  bool has_clients() const { return !clients_.empty(); }
  bool has_snapshot() const { return snapshot_.content != nullptr; }
  /// True if the view is idle or has nothing to offer.
  bool is_obsolete(instant now) const;
  std::size_t bytes() const;
  model::record_set_ptr records() const { return snapshot_.records(); }
  /// Null if the store does not keep the response, as for lists of tokens.
  const stored_read* stored() const { return stored_ ? &*stored_ : nullptr; }

private:
  struct client {
    modify_index index = 0;
    http::cache_limits limits;
    instant arrived_at;
    instant deadline; // of a blocking query
    /// The snapshot of a cached view is not good enough for this client.
    bool needs_refresh = false;
    /// The current fetch was sent after the client arrived.
    bool is_covered = false;
    update_listener on_update = {};
  };
  struct pending_fetch {
    std::uint64_t ticket = 0;
    modify_index index = 0; // 0: it does not block
    instant sent_at;
    instant ends_at;
  };

  answer_store& store() const { return *context_.settings.store; }
  bool is_cached() const { return query_.mode != view_mode::shared; }
  bool is_subscribed() const;
  instant idle_deadline() const;
  span age(instant now) const;
  span poll_interval() const;
  bool is_readable(instant now) const;
  bool is_fresh_for(const http::cache_limits& limits, instant now) const;
  bool is_fallback_for(const http::cache_limits& limits, instant now) const;
  view_result hit(instant now) const;
  view_result miss(const view_snapshot& snapshot) const;

  /// Removes the clients for which `result_for` returns a result.
  void
  respond(const std::function<std::optional<view_result>(client&)>& result_for);
  void wake_at(instant time) {
    next_deadline_ = std::min(next_deadline_, time);
  }
  void start_fetch(modify_index index, span wait, const std::string& wait_text,
                   instant now);
  void end_fetch(instant now);
  request_plan plan_fetch(std::uint64_t ticket, modify_index index, span wait,
                          instant now);
  void advance_shared(instant now);
  void advance_cached(instant now);
  std::optional<view_result> fall_back(client& waiting, instant now);
  void on_shared_reply(const pending_fetch& fetch, view_snapshot reply,
                       instant now);
  void on_cached_reply(const pending_fetch& fetch, view_snapshot reply,
                       instant now);
  void on_cached_failure(const pending_fetch& fetch, const view_snapshot& reply,
                         instant now);
  void store_cached(const pending_fetch& fetch, view_snapshot reply,
                    instant now);

  view_context& context_;
  view_query query_;
  std::optional<stored_read> stored_;
  view_snapshot snapshot_;
  std::map<std::uint64_t, client> clients_; // by ticket
  std::optional<pending_fetch> fetch_;
  bool is_renewed_ = false; // the fetch of a shared view has replaced another
  instant last_used_;
  instant next_deadline_ = instant::max();

  // -- of a cached view
  instant confirmed_at_{}; // when the snapshot was last known to be current
  instant next_fetch_at_{};
  /// Two results had this index, so a client that names it may have the older.
  modify_index ambiguous_index_ = 0;
  bool can_subscribe_ = false; // the next fetch may block
  bool is_failing_ = false;    // the last refresh has failed
  int failures_ = 0;           // since a subscription last worked
};

} // namespace praetor::actors

#pragma once

// Catalog proxies with equal registrations and permissions form a group, which
// has one set of queries and one plan. Part of the actor `catalog_proxies`.

#include "actors/proxies/feeds.hpp"
#include "http/xds/configure.hpp"

#include <deque>

namespace praetor::actors {

struct shared_plan {
  explicit shared_plan(http::xds::configuration planned)
      : content(std::move(planned)) {}

  http::xds::configuration content;
  /// Lets a session that has fallen behind skip to the latest plan.
  mutable std::atomic<bool> is_replaced{false};
};
using shared_plan_ptr = std::shared_ptr<const shared_plan>;

/// A session and one of its calls.
using stream_key = std::pair<caf::actor_id, std::int32_t>;

struct plan_group {
  std::int32_t id = 0;
  std::string key;
  std::string scope;
  bool reads_catalog = false;
  http::xds::proxy_registration registration;
  http::xds::proxy_site site;
  std::set<stream_key> members = {};
  http::xds::inquiry known = {};
  shared_plan_ptr plan = {};
  bool is_current = false; // `plan` reflects all of `known`
  bool is_queued = false;
  http::xds::answer_ptr refusal = {}; // why there can be no plan
};

class plan_groups {
public:
  /// Starts or stops following one query for a group.
  using subscriber =
      std::function<void(std::int32_t group, const std::string& scope,
                         const std::string& query, bool follows)>;

  explicit plan_groups(subscriber subscribe = {})
      : subscribe_(std::move(subscribe)) {}

  /// `proxy_key` identifies `proxy` and the address in `site`.
  plan_group& join(stream_key member, const scoped_token& token,
                   const std::string& proxy_key, const model::service& proxy,
                   const http::xds::proxy_site& site);
  /// The group is destroyed with its last member.
  void leave(stream_key member, plan_group& group);

  /// Returns the group if it has a new plan already; otherwise it may be
  /// queued.
  plan_group* learn(const feed_news& news);
  bool has_queued() const { return !queue_.empty(); }
  /// Plans one queued group, and returns it if it still exists.
  plan_group* plan_next();

  std::size_t size() const { return by_key_.size(); }

private:
  void follow(const plan_group& group, const std::vector<std::string>& queries,
              bool follows);
  void enqueue(plan_group& group);

  subscriber subscribe_;
  std::map<std::string, plan_group> by_key_;
  std::map<std::int32_t, plan_group*> by_id_;
  std::deque<std::int32_t> queue_;
  std::uint32_t last_id_ = 0;
};

} // namespace praetor::actors

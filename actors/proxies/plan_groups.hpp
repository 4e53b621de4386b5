#pragma once

// Catalog proxies with equal registrations and permissions form a group, which
// has one set of queries and one plan. Part of the actor `catalog_proxies`.

#include "actors/proxies/feeds.hpp"
#include "http/xds/configure.hpp"
#include "protocol/base/fair/fair_queue.hpp"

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
  client_id client{};                 // of its first member
  memory_charge charge = {};
};

class plan_groups {
public:
  /// Starts or stops following one query for a group.
  using subscriber =
      std::function<void(const plan_group& group, const std::string& scope,
                         const std::string& query, bool follows)>;
  /// The eviction of that charge must lead to `learn`.
  using charge_opener = std::function<memory_charge(std::int32_t group)>;

  explicit plan_groups(subscriber subscribe = {},
                       charge_opener open_charge = {})
      : subscribe_(std::move(subscribe)), open_charge_(std::move(open_charge)) {
  }

  /// `proxy_key` identifies `proxy` and the address in `site`.
  plan_group& join(stream_key member, const scoped_token& token,
                   const std::string& proxy_key, const model::service& proxy,
                   const http::xds::proxy_site& site, client_id client = {});
  /// The group is destroyed with its last member.
  void leave(stream_key member, plan_group& group);

  /// Returns the group if it has a new plan or a refusal already; otherwise it
  /// may be queued.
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
  charge_opener open_charge_;
  std::map<std::string, plan_group> by_key_;
  std::map<std::int32_t, plan_group*> by_id_;
  fair_queue<std::int32_t> queue_;
  std::uint32_t last_id_ = 0;
};

} // namespace praetor::actors

#pragma once

// The streams of `catalog_proxies`: their authorization, their catalog records
// and their admission. A stream has no query of its own. Instead it is reviewed
// before each update, and in a sweep after the ACLs or the catalog have
// changed.

#include "actors/proxies/catalog_proxies.hpp"
#include "http/xds/stream_balance.hpp"

namespace praetor::actors {

class catalog_streams {
public:
  struct effects {
    std::function<void(const catalog_reader_actor&, catalog_update)> send;
    /// Asks the primary datacenter about a token, then calls `on_resolved`.
    std::function<void(stream_key, const std::string& token)> resolve;
    plan_groups::subscriber subscribe;
    /// The client lacks service:write on the service.
    std::function<void(const catalog_subscription&, const std::string& service)>
        audit;
    plan_groups::charge_opener open_charge;
  };

  catalog_streams(const catalog_proxies_parts& parts, token_pool& tokens,
                  effects act);

  /// Returns false if the stream was closed. Else it waits for `on_resolved`.
  bool add(stream_key key, const catalog_subscription& client);
  // These three ignore an unknown key.
  void on_resolved(stream_key key);
  void close(stream_key key, http::grpc_code code, const std::string& cause);
  void remove(stream_key key);

  void learn(const feed_news& news);
  /// Is due after each `stream_drain_interval` while there are streams.
  void tick();
  bool has_work() const { return sweep_ || groups_.has_queued(); }
  /// Plans one group, and reviews some streams.
  void work();
  bool empty() const { return streams_.empty(); }

private:
  struct stream {
    stream_key key;
    catalog_subscription client;
    std::string name; // NODE/ID
    instant opened_at;
    instant resolve_at = instant::max(); // the earliest next `resolve`
    scoped_token_ptr token = {};         // null until it is resolved
    storage::catalog_table::service_ptr record = {};
    std::shared_ptr<const model::node> node = {}; // of `record`
    plan_group* group = nullptr;                  // null until it is admitted
    bool is_shared = false; // the group's plan lacks its address
    bool needs_own_plan = false;
    shared_plan_ptr sent = {};
  };

  /// Each of these may destroy the stream; those with a result then return
  /// false.
  void review(stream& open);
  bool renew_token(stream& open);
  bool authorize(stream& open);
  bool admit(stream& open);
  void deny(stream& open, http::grpc_code code, const error& cause);
  void deliver(stream& open);
  void sweep(stream& open);

  void regroup(stream& open);
  void notify(const plan_group* group);
  void update_balance();
  void drain();

  const catalog_proxies_parts* parts_;
  const serving_parts* services_;
  job_board* jobs_;
  token_pool* tokens_;
  effects act_;
  plan_groups groups_;
  http::xds::stream_balance balance_;
  std::size_t healthy_servers_ = 0;
  std::map<stream_key, stream> streams_;
  std::multiset<std::string> admitted_; // names
  std::set<stream_key> above_share_;    // admitted, and exempt from draining
  std::set<stream_key> duplicates_;     // of other streams; drained first
  std::optional<stream_key> sweep_;     // where the current sweep continues
  std::array<std::uint64_t, 4> swept_versions_{};
  instant sweep_due_; // even without a change, because tokens expire
};

} // namespace praetor::actors

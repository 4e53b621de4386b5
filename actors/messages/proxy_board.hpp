#pragma once

// How far each connected proxy is with its configuration. Sessions of all loops
// write here, and the agent reads.

#include <map>
#include <mutex>
#include <set>
#include <string>

namespace praetor::actors {

struct proxy_report {
  std::string id; // of its registration; NODE/ID for one in the catalog
  std::string address;
  bool is_up_to_date = false;
  std::string refusal;       // why it cannot use its newest configuration
  bool has_rejected = false; // the proxy itself has rejected a resource
  bool is_anonymous = false; // ACLs are disabled, or it has sent no token
  friend bool operator==(const proxy_report&, const proxy_report&) = default;
};

/// A server's streams for proxies that exist only in the catalog.
struct catalog_proxy_load {
  std::size_t streams = 0;
  std::size_t waiting = 0; // for their registration; not among `streams`
  std::size_t plans = 0;
  std::size_t share = 0; // 0 if this agent serves no such streams
};

class proxy_board {
public:
  void set_catalog_load(catalog_proxy_load load) {
    std::lock_guard guard(mutex_);
    catalog_load_ = load;
  }
  catalog_proxy_load catalog_load() const {
    std::lock_guard guard(mutex_);
    return catalog_load_;
  }

  /// `stream` is any address that stands for one stream while it lasts.
  void set(const void* stream, proxy_report now) {
    std::lock_guard guard(mutex_);
    all_[stream] = std::move(now);
  }
  void erase(const void* stream) {
    std::lock_guard guard(mutex_);
    all_.erase(stream);
  }
  /// Of two streams with one id, the one that has trouble counts.
  std::map<std::string, proxy_report> by_id() const {
    std::lock_guard guard(mutex_);
    std::map<std::string, proxy_report> out;
    for (auto& [stream, one] : all_)
      if (!out.contains(one.id) || !one.refusal.empty())
        out[one.id] = one;
    return out;
  }
  void set_registered(const std::set<std::string>& ids) {
    std::lock_guard guard(mutex_);
    if (registered_ != ids)
      registered_ = ids;
  }
  /// Whether the proxy is registered with this agent and has no stream.
  bool is_disconnected(const std::string& id) const {
    std::lock_guard guard(mutex_);
    for (auto& [stream, report] : all_)
      if (report.id == id)
        return false;
    return registered_.contains(id);
  }
  std::size_t streams() const {
    std::lock_guard guard(mutex_);
    return all_.size();
  }
  /// The streams whose proxy has rejected a part of its configuration.
  std::size_t rejecting() const {
    return count_with(&proxy_report::has_rejected);
  }
  std::size_t anonymous() const {
    return count_with(&proxy_report::is_anonymous);
  }

private:
  std::size_t count_with(bool proxy_report::*flag) const {
    std::lock_guard guard(mutex_);
    std::size_t count = 0;
    for (auto& [stream, report] : all_)
      count += report.*flag ? 1 : 0;
    return count;
  }

  mutable std::mutex mutex_;
  std::map<const void*, proxy_report> all_;
  std::set<std::string> registered_;
  catalog_proxy_load catalog_load_;
};

} // namespace praetor::actors

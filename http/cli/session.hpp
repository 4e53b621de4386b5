#pragma once

// A session of the cluster. A thread renews it, and the destructor destroys it.

#include "http/client/client.hpp"
#include "protocol/base/time.hpp"

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <string>
#include <thread>

namespace praetor::http::cli {

class kept_session {
public:
  struct options {
    std::string name;
    std::string node;     // empty: the agent's own
    std::string behavior; // empty: the cluster's default, "release"
    std::chrono::seconds ttl = std::chrono::seconds(15);
    bool has_node_check = true; // is invalidated when its agent fails
  };

  static result<std::unique_ptr<kept_session>> create(const client::client& api,
                                                      const options& how);
  ~kept_session();

  kept_session(const kept_session&) = delete;
  kept_session& operator=(const kept_session&) = delete;

  const std::string& id() const { return id_; }
  /// The cluster says that the session is no more.
  bool lost() const { return lost_; }
  /// For how long the TTL cannot expire, by the local clock. May be negative.
  span time_left() const;

private:
  kept_session(const client::client& api, std::string id,
               std::chrono::seconds ttl, span requested_at);
  void renew();

  client::client api_;
  std::string id_;
  std::chrono::seconds ttl_;
  std::atomic<span> renewed_at_; // when the last confirmed request was sent
  std::atomic<bool> lost_ = false;
  std::atomic<bool> stopping_ = false;
  std::mutex lock_;
  std::condition_variable wake_;
  std::thread renewer_;
};

} // namespace praetor::http::cli

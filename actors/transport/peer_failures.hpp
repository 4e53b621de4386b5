#pragma once

#include "protocol/base/result.hpp"

#include <map>
#include <mutex>
#include <optional>
#include <string>

namespace praetor::actors::io {

/// The latest connection error of each peer that is down. Any thread.
class peer_failures {
public:
  void set(const std::string& address, const error& cause) {
    const std::lock_guard guard(mutex_);
    causes_[address] = cause;
  }
  void erase(const std::string& address) {
    const std::lock_guard guard(mutex_);
    causes_.erase(address);
  }
  std::optional<error> find(const std::string& address) const {
    const std::lock_guard guard(mutex_);
    auto found = causes_.find(address);
    return found == causes_.end() ? std::nullopt : std::optional(found->second);
  }

private:
  mutable std::mutex mutex_;
  std::map<std::string, error> causes_;
};

} // namespace praetor::actors::io

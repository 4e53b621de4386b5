#pragma once

#include <map>
#include <mutex>
#include <string>

namespace praetor::actors::io {

/// The latest connection error of each peer that is down. Any thread.
class peer_failures {
public:
  void set(const std::string& address, const std::string& cause) {
    const std::lock_guard guard(mutex_);
    causes_[address] = cause;
  }
  void erase(const std::string& address) {
    const std::lock_guard guard(mutex_);
    causes_.erase(address);
  }
  std::string find(const std::string& address) const {
    const std::lock_guard guard(mutex_);
    auto found = causes_.find(address);
    return found == causes_.end() ? std::string() : found->second;
  }

private:
  mutable std::mutex mutex_;
  std::map<std::string, std::string> causes_;
};

} // namespace praetor::actors::io

#pragma once

// Caches the instances of each service, joined with their nodes and checks,
// between DNS queries.

#include "actors/messages/shared_state.hpp"
#include "dns/answer.hpp"

#include <functional>
#include <unordered_map>

namespace praetor::actors {

/// Beyond this number of services, each new one evicts another.
inline constexpr std::size_t dns_services_kept_max = 4096;

class dns_memory {
public:
  dns_memory(const std::shared_ptr<shared_state>& shared,
             std::function<std::uint32_t()> now)
      : shared_(shared), reader_(published_state_of(shared)),
        now_(std::move(now)) {}

  held_state newest() { return reader_.newest(); }
  const shared_state& source() const { return *shared_; }
  std::uint32_t now() const { return now_(); }
  /// All instances that the state has of the service; null when none.
  std::shared_ptr<const dns::service_entries>
  instances(const storage::state& state, std::string_view service,
            std::string_view peer = {});

private:
  struct cached_service {
    std::string service;
    std::string peer;
    modify_index changed = 0;
    std::shared_ptr<const dns::service_entries> entries;
  };
  struct text_hash {
    using is_transparent = void;
    std::size_t operator()(std::string_view text) const {
      return std::hash<std::string_view>{}(text);
    }
  };

  void drop_outdated(const storage::state& state);

  std::shared_ptr<const shared_state> shared_;
  state_reader reader_;
  std::unordered_map<std::string, cached_service, text_hash, std::equal_to<>>
      services_;
  std::size_t next_sweep_size_ = 0;
  std::function<std::uint32_t()> now_;
};

} // namespace praetor::actors

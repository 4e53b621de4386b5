#pragma once

#include "actors/runtime/blocking_worker.hpp"

#include <memory>
#include <string>
#include <vector>

namespace praetor::http::cloud {
class lookup_throttle;
}

namespace praetor::actors {

/// Resolves the cloud auto-join entries of a list such as `retry_join`.
class auto_join {
public:
  using address_list = std::vector<std::string>;

  /// Passes `entries` to `done`, with each "provider=..." entry replaced by the
  /// addresses that it finds. A failed lookup is logged and finds none.
  void resolve(caf::scheduled_actor* self, const address_list& entries,
               const char* pool,
               const std::function<void(const address_list&)>& done);

private:
  blocking_worker worker_;
  /// Only the jobs of `worker_` use the object.
  std::shared_ptr<http::cloud::lookup_throttle> throttle_;
};

/// The blocking form of `auto_join::resolve`, for callers outside an actor.
auto_join::address_list
discover_join_addresses(const auto_join::address_list& entries,
                        const char* pool,
                        http::cloud::lookup_throttle& throttle);

} // namespace praetor::actors

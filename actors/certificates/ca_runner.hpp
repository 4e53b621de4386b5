#pragma once

#include "actors/runtime/blocking_worker.hpp"

namespace praetor::http::ca {
class providers;
}

namespace praetor::actors {

/// Runs an actor's CA operations: at once for the built-in provider, and on a
/// thread of their own if they involve Vault.
class ca_runner {
public:
  /// `local_config_json` is the server's own `connect.ca_config`.
  explicit ca_runner(std::string local_config_json = {});

  /// `operation` must not touch the actor's state. `done` runs in the actor.
  template <class T>
  void run(caf::scheduled_actor* self, bool involves_vault,
           const std::function<result<T>(http::ca::providers&)>& operation,
           const std::function<void(const result<T>&)>& done) {
    if (!involves_vault)
      return done(operation(*providers_));
    worker_.run<T>(
        self,
        [operation, providers = providers_] { return operation(*providers); },
        done);
  }

private:
  std::shared_ptr<http::ca::providers> providers_;
  blocking_worker worker_;
};

} // namespace praetor::actors

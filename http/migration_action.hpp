#pragma once

#include <cstdint>
#include <memory>
#include <string>

namespace praetor::model {
struct consul_connection;
}

namespace praetor::http {

/// A request below /v1/operator/migration, which the leader executes.
struct migration_action {
  enum class verb_of : std::uint8_t {
    status,
    start,
    cutover,
    rollback,
    finish,
    sync_replica,
    sync_catalog,
  };
  verb_of verb = verb_of::status;
  bool force = false;
  bool pretty = false;
  std::shared_ptr<const model::consul_connection> consul; // for `start`
  std::string token;
};

} // namespace praetor::http

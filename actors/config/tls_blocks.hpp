#pragma once

// The blocks inside `tls` as they were written, and how they combine into the
// effective settings of each protocol.

#include "actors/config/config.hpp"

#include <optional>
#include <string>

namespace praetor::actors {

/// An empty or unset value is inherited from tls.defaults.
struct tls_block {
  tls_protocol_settings values{.min_version = ""};
  std::optional<bool> verify_incoming;
};

struct tls_blocks {
  tls_protocol_settings defaults;
  tls_block rpc;
  tls_block https;
  tls_block grpc;
  std::optional<bool> rpc_verify_outgoing;
  std::optional<bool> rpc_verify_server_hostname;
  /// Deprecated top-level keys, which can only turn verification on.
  bool verify_incoming_rpc = false;
  bool verify_incoming_https = false;
};

struct config_draft;

/// Fills in `config.tls`, and adds errors to `bad_values`.
void resolve_tls_blocks(config_draft& draft);

status check_tls_versions(const agent_config& config);
/// Loads the certificates of every protocol.
status check_tls(const agent_config& config);

} // namespace praetor::actors

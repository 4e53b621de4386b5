#pragma once

// Checks whether peers can accept the certificates in an agent's TLS files:
// their chain, name, key usage and dates. Times are Unix times in seconds.

#include "protocol/base/result.hpp"

#include <cstdint>
#include <limits>
#include <string>
#include <vector>

namespace praetor::actors {

struct agent_config;

struct certificate_problem {
  enum class kind : std::uint8_t {
    chain,
    server_name,
    datacenter_name,
    gateway_name,
    server_usage,
    client_usage,
    not_yet_valid,
    expired,
    ca_expired,
  };

  kind type = kind::chain;
  std::string protocol; // "RPC", "HTTPS" or "gRPC"
  std::string text;
  /// False if peers with other TLS settings may accept the certificate.
  bool is_certain = true;
  /// The period in which the problem exists.
  std::int64_t from = std::numeric_limits<std::int64_t>::min();
  std::int64_t until = std::numeric_limits<std::int64_t>::max();
};

struct certificate_check {
  std::vector<certificate_problem> problems; // including future ones
  /// The first CA to expire among those in use. 0 if there is none.
  std::int64_t ca_expiry = 0;
  std::string ca_file;
  /// On a server, the key hashes of its RPC chain and of the CAs that it
  /// trusts.
  std::vector<std::string> chain_pins;
  std::vector<std::string> trusted_pins;

  [[nodiscard]] std::vector<certificate_problem> at(std::int64_t now) const;
  /// Fails for a problem that `previous` does not have. An existing problem
  /// must not block the reload of other settings.
  [[nodiscard]] status may_replace(const certificate_check& previous,
                                   std::int64_t now) const;
};

/// Skips the files that cannot be read, which `check_host` reports.
certificate_check check_certificates(const agent_config& config);

} // namespace praetor::actors

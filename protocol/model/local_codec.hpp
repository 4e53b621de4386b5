#pragma once

// The serialization of services and checks that an agent got through its API,
// for the files that survive a restart: a version byte, a byte for the kind of
// record, then the fields as archive.hpp writes them. The decoders survive any
// bytes.

#include "protocol/base/result.hpp"
#include "protocol/model/definition.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::model {

/// A saved check: its definition and its last state.
struct kept_check {
  check_definition definition;
  std::string type; // as in the record; can say more than `kind_of`
  std::string status;
  std::string output;

  friend bool operator==(const kept_check&, const kept_check&) = default;
};

/// When TTL checks expire unless a client updates them, by check id. The times
/// are in milliseconds since 1970, because time counts while the agent is down.
struct kept_expiries {
  std::map<std::string, std::uint64_t> by_check;

  friend bool operator==(const kept_expiries&, const kept_expiries&) = default;
};

/// The latest result of a check, for the next start of its agent.
struct saved_result {
  /// A hash of the check's definition and of its instance's name and address.
  std::uint64_t definition = 0;
  std::string status;

  bool operator==(const saved_result&) const = default;
};

struct saved_results {
  std::map<std::string, saved_result> by_check;

  bool operator==(const saved_results&) const = default;
};

/// Everything that one agent has saved.
struct kept_local {
  std::vector<service_definition> services;
  std::vector<kept_check> checks;
  kept_expiries expiries;
  /// The agent stopped a short time ago, and the host has not rebooted since.
  bool has_run_recently = false;
  /// Nothing if the previous run did not save them.
  std::optional<saved_results> results = {};
  /// The IDs of the services whose tags no server has acknowledged.
  std::vector<std::string> unsynced_tags = {};
  bool has_rebooted = false; // the host, since the agent last ran
};

std::string encode_local(const service_definition& what);
std::string encode_local(const kept_check& what);
std::string encode_local(const kept_expiries& what);
std::string encode_local(const saved_results& results);

/// `errc::unsupported` for bytes of another version, otherwise `errc::corrupt`.
result<service_definition> decode_local_service(std::string_view bytes);
result<kept_check> decode_local_check(std::string_view bytes);
result<kept_expiries> decode_local_expiries(std::string_view bytes);
result<saved_results> decode_local_results(std::string_view bytes);

} // namespace praetor::model

#pragma once

// Finds what a running Consul cluster uses that praetor rejects or treats
// differently. Records are judged by the functions that validate writes.

#include "http/client/client.hpp"

#include <boost/json/value.hpp>

namespace praetor::http::cli {

enum class finding_kind : std::uint8_t { blocker, unread, warning };

struct migration_finding {
  finding_kind kind = finding_kind::blocker;
  std::string subject;
  std::string detail;
  auto operator<=>(const migration_finding&) const = default;
};

struct assessment {
  std::string version;
  std::string datacenter;
  std::string node; // the agent whose settings were read
  std::map<std::string, std::size_t> counts;
  std::vector<migration_finding> findings; // the most severe first
};

/// Sends a GET request for an encoded path and query.
using consul_getter =
    std::function<result<client::response>(const std::string& target)>;

/// Fails only if the agent's own description cannot be read.
result<assessment> assess_consul(const consul_getter& get);

/// The findings about stored records, without those about the cluster's
/// settings and topology. Endpoints that respond with status 404 are skipped.
std::vector<migration_finding> assess_records(const consul_getter& get);

/// The findings about the `DebugConfig` of /v1/agent/self.
std::vector<migration_finding>
assess_settings(const boost::json::value& settings);

} // namespace praetor::http::cli

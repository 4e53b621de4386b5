#pragma once

// The problems that an agent finds on itself. It sends them to every server
// over a gossip stream, which works without RPC, a leader or an ACL token.

#include "protocol/base/time.hpp"
#include "protocol/health/severity.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::health {

/// The member tag of releases that send and accept reports.
inline constexpr const char* reports_tag = "hr";

/// Stands for the node names in a problem's text, so that the problems of
/// different agents can be equal.
inline constexpr std::string_view hosts_marker = "{hosts}";

inline constexpr std::size_t report_problems_max = 16;
inline constexpr std::size_t problem_check_bytes_max = 48;
inline constexpr std::size_t problem_text_bytes_max = 640;
inline constexpr span report_interval_min = std::chrono::seconds(10);
inline constexpr span report_interval_max = std::chrono::minutes(10);

struct agent_problem {
  severity level = severity::warning;
  std::string check;
  std::string what;
  std::string advice;
  std::uint64_t seconds = 0; // how long it has lasted; 0 if unknown

  /// Ignores the duration.
  bool operator==(const agent_problem& other) const {
    return level == other.level && check == other.check && what == other.what &&
           advice == other.advice;
  }
};

struct agent_report {
  std::string node;
  std::string node_id;
  std::vector<agent_problem> problems;
};

/// A server's response.
struct report_receipt {
  std::uint64_t unix_ms = 0;
  span interval = report_interval_min; // until the next unchanged report
  bool is_leader = false;
};

/// Applies the limits above, preferring one problem of each check and then the
/// worst. Escapes everything but printable ASCII.
std::vector<agent_problem> bound_problems(std::vector<agent_problem> problems);

bool is_agent_report(std::string_view stream);
std::string encode_report(const agent_report& report);
/// The result has passed `bound_problems`.
std::optional<agent_report> decode_report(std::string_view stream);
std::string encode_receipt(const report_receipt& receipt);
std::optional<report_receipt> decode_receipt(std::string_view stream);

} // namespace praetor::health

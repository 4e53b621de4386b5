#pragma once

// The problems that an agent finds on itself. It sends them to every server
// over a gossip stream, which works without RPC, a leader or an ACL token.

#include "protocol/base/time.hpp"
#include "protocol/doctor/severity.hpp"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::health {

/// The tag of a member that sends and accepts reports.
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
  /// The service or the other host that the problem is about, if any.
  std::string subject = {};
  /// Figures and clients, which differ between agents with the same problem.
  std::string detail = {};

  /// Ignores the duration and the detail.
  bool operator==(const agent_problem& other) const {
    return level == other.level && check == other.check && what == other.what &&
           advice == other.advice && subject == other.subject;
  }
};

/// Of each list in `observations`, and of each name in it or in a subject.
inline constexpr std::size_t observations_max = 32;
inline constexpr std::size_t observed_name_bytes_max = 128;

enum class link_fault : std::uint8_t { lost, slow, size };

struct link_sample {
  std::string peer;
  link_fault fault = link_fault::lost;
  std::uint8_t age_seconds = 0;
  bool operator==(const link_sample&) const = default;
};

/// Facts that only a server can judge, with its state and the other reports.
struct observations {
  std::vector<link_sample> links;             // the newest first
  std::vector<std::string> expired_instances; // IDs; critical for too long
  std::vector<std::uint64_t> transfer_terms;
  /// Transfers up to this term may be forgotten. 0: all may be.
  std::uint64_t first_term = 0;
  bool operator==(const observations&) const = default;
};

enum class report_size : std::uint8_t {
  natural,
  padded, // needs a packet of Ethernet's full size, as does its receipt
  small,  // omits what does not fit into one packet on any path
};
inline constexpr std::size_t padded_report_bytes = 1500;

struct agent_report {
  std::string node;
  std::string node_id;
  std::vector<agent_problem> problems;
  observations seen = {};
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
std::string encode_report(agent_report report,
                          report_size size = report_size::natural);
/// The result has passed `bound_problems`.
std::optional<agent_report> decode_report(std::string_view stream);
std::string encode_receipt(const report_receipt& receipt);
std::optional<report_receipt> decode_receipt(std::string_view stream);

} // namespace praetor::health

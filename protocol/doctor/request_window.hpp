#pragma once

// Decides from the outcomes of the last minute whether an agent's clients have
// a problem, whatever its cause.

#include "protocol/doctor/agent_report.hpp"

#include <array>
#include <map>

namespace praetor::health {

enum class request_channel : std::uint8_t { http, dns, grpc, forwarded };
inline constexpr std::size_t request_channels = 4;

enum class request_outcome : std::uint8_t {
  ok,
  slow,
  rejected,
  failed,
  vanished, // an empty result for a name that had one
};
inline constexpr std::size_t request_outcomes = 5;

inline constexpr span slow_response = std::chrono::seconds(1);

/// Ends the text of a problem if only forwarded requests fail on that server.
inline constexpr std::string_view forwarded_suffix = ", for other agents";

template <class Count>
using outcome_table =
    std::array<std::array<Count, request_outcomes>, request_channels>;

struct request_sample {
  request_channel channel = request_channel::http;
  request_outcome outcome = request_outcome::failed;
  std::string cause = {}; // the error, or the name that has vanished
  std::string client = {};
  auto operator<=>(const request_sample&) const = default;
};

/// Exact counts, and samples of the requests that were not ok.
struct request_tally {
  outcome_table<std::uint64_t> counts{};
  std::vector<request_sample> samples;
};

/// The first line of an error without quoted names and UUIDs, which may be
/// confidential and would make equal errors differ.
std::string generalize_error(std::string_view text);

class request_window {
public:
  void add(const request_tally& tally, instant now);
  /// One problem for each outcome, and for each of a few vanished names.
  std::vector<agent_problem> problems(const std::string& node,
                                      instant now) const;

private:
  struct period {
    outcome_table<std::uint64_t> counts{};
    std::map<request_sample, std::uint64_t> samples;
  };
  struct share {
    std::uint64_t affected = 0;
    std::uint64_t total = 0;
  };

  std::optional<share> lasting_share(std::size_t channel,
                                     request_outcome outcome,
                                     instant now) const;
  request_sample commonest(std::size_t channel, request_outcome outcome) const;
  void add_further_names(agent_problem problem, std::size_t channel,
                         instant now, std::vector<agent_problem>& found) const;

  std::map<std::int64_t, period> periods_; // by time
};

} // namespace praetor::health

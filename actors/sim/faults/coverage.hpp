#pragma once

// Which faults of a hunt have met which states of the cluster, and which never
// did. A hunt proves nothing about what never happened in it.

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace praetor::actors::sim {

enum class situation : std::uint8_t {
  any,
  no_leader,
  election,
  two_leaders,
  transfer,
  uncommitted,
  unsaved,
  reads,
  snapshot,
  server_down,
  paused,
  cut,
  disk_full,
};
inline constexpr std::size_t situations =
    static_cast<std::size_t>(situation::disk_full) + 1;

class coverage {
public:
  void count(const std::string& fault, situation met) {
    ++met_[fault][static_cast<std::size_t>(met)];
  }
  void add(const coverage& more);

  /// For another process: a line for each fault.
  std::string encode() const;
  static coverage decode(const std::string& lines);

  /// Markdown. `possible` are the faults that could have happened.
  std::string page(const std::string& title,
                   const std::vector<std::string>& possible) const;

private:
  std::map<std::string, std::array<std::uint64_t, situations>> met_;
};

} // namespace praetor::actors::sim

#pragma once

// Retains an agent's observations for as long as its reports repeat them.

#include "protocol/doctor/agent_report.hpp"

#include <set>

namespace praetor::health {

class observer {
public:
  void add_link(link_sample sample, instant now);
  void add_expired_instance(std::string id, instant now);
  /// Takes Raft's current term, and the latest that a transfer has started.
  void on_terms(std::uint64_t current, std::uint64_t transfer);
  /// Servers learn these from each other, because a restart erases them.
  void add_transfer_term(std::uint64_t term);
  /// Takes a term since which this server or another has seen all transfers.
  void add_first_term(std::uint64_t term);

  std::uint64_t first_term() const { return first_term_; }
  const std::set<std::uint64_t>& transfer_terms() const { return transfers_; }
  observations current(instant now) const;

private:
  std::vector<std::pair<instant, link_sample>> links_;
  std::vector<std::pair<instant, std::string>> expired_;
  std::set<std::uint64_t> transfers_;
  std::uint64_t term_ = 0;
  std::uint64_t first_term_ = 0;
};

} // namespace praetor::health

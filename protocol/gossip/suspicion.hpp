#pragma once

// How long a suspect may refute before it counts as failed (Lifeguard, section
// 4.2). The time starts long, because the accuser itself may be slow, and
// shrinks with every member that suspects the same on its own.

#include "protocol/base/time.hpp"

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace praetor::gossip {

/// The minimum time of suspicion in a pool of that many members.
span suspicion_timeout(int mult, std::size_t members, span interval);

struct suspicion_rules {
  span least{};
  span most{};
  /// Confirmations that shorten the time to `least`; 0: it starts there.
  int confirmations = 0;
  /// Replaces `least` if the suspect's host refused a connection.
  span refused{};
};

class suspicion {
public:
  suspicion(std::string accuser, bool refused, const suspicion_rules& rules,
            instant now);

  /// Another member suspects the same. True if that is news and has to be
  /// spread.
  bool confirm(const std::string& from, bool refused);
  instant deadline() const { return deadline_; }
  /// The earliest deadline that it could have without a refusal.
  instant ordinary_deadline() const { return start_ + least_; }
  int confirmations() const { return static_cast<int>(doubters_.size()) - 1; }
  bool is_refused() const { return refused_; }

  friend bool operator==(const suspicion&, const suspicion&) = default;

private:
  instant find_deadline() const;

  instant start_;
  span least_;
  span most_;
  span refused_least_;
  int wanted_;
  bool refused_;
  std::set<std::string> doubters_; // the first accuser and all who confirmed
  instant deadline_{};
};

/// All suspicions by name and by deadline. `next_deadline` is called after
/// every packet, and after a partition half of the pool may be suspects.
class suspicions {
public:
  void begin(const std::string& name, suspicion doubt);
  /// Another member suspects a suspect. True if that is news.
  bool confirm(const std::string& name, const std::string& from, bool refused);
  void end(const std::string& name);

  const suspicion* find(const std::string& name) const;
  bool has(const std::string& name) const { return find(name) != nullptr; }
  /// The earliest deadline; `instant::max()` if there are no suspects.
  instant next_deadline() const;
  /// The suspects whose deadline has come, in the order of their deadlines.
  std::vector<std::string> due(instant now) const;
  const std::map<std::string, suspicion>& all() const { return by_name_; }

  friend bool operator==(const suspicions&, const suspicions&) = default;

private:
  std::map<std::string, suspicion> by_name_;
  std::set<std::pair<instant, std::string>> by_deadline_;
};

} // namespace praetor::gossip

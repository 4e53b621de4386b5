#pragma once

// A program that competes for a lock, and keeps confirming it as a database's
// manager does.

#include "actors/sim/applications/judge.hpp"

namespace praetor::actors::sim::apps {

class lock_holder {
public:
  lock_holder(site& where, judge& checks, std::size_t host)
      : site_(where), judge_(checks), host_(host) {}

  void begin_round();
  /// A finding unless the lock has a holder, and this program knows if it is
  /// it.
  std::optional<finding> compare() const;

private:
  void write(const std::string& target, const std::string& body,
             const response_handler& on_success);
  void acquire();
  void end_round(bool holds_lock);

  site& site_;
  judge& judge_;
  std::size_t host_;
  std::string session_;
  bool holds_lock_ = false;
};

} // namespace praetor::actors::sim::apps

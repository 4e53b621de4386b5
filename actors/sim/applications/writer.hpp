#pragma once

// A program that reads one key often with `?stale`, and sometimes writes it.
// Outside an outage, the next read must show the write.

#include "actors/sim/applications/site.hpp"

namespace praetor::actors::sim::apps {

class writer {
public:
  explicit writer(site& where) : site_(where) {}

  void start();

private:
  std::string path() const;
  void write();
  /// `written` is set for the read that follows a write.
  void read(std::optional<std::string> written);
  /// Changes with each restore, and with each restart of the agent.
  std::size_t era() const;

  site& site_;
  std::size_t host_ = 0;
  std::size_t key_number_ = 0;
  std::size_t writes_ = 0;
  std::size_t write_era_ = 0;
};

} // namespace praetor::actors::sim::apps

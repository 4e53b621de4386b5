#pragma once

// A program whose token expires during the run. It goes on reading, and must
// then get no data, even if no server can tell its agent so.

#include "actors/sim/applications/site.hpp"

namespace praetor::actors::sim::apps {

class visitor {
public:
  explicit visitor(site& where) : site_(where) {}

  /// Needs the operator's policies. Lets a part of the token's lifetime pass.
  void start();

private:
  void read(const lookup& query);

  site& site_;
  instant expired_by_{};
};

} // namespace praetor::actors::sim::apps

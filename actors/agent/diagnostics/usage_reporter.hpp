#pragma once

// Sends a server what a client agent has served itself. A report has the counts
// since the previous one, so it does not matter which server gets it.

#include "actors/serving/clients/usage.hpp"

namespace praetor::actors {

struct agent_context;

class usage_reporter {
public:
  /// Sends a report if one is due and the agent has been busy.
  void tick(caf::scheduled_actor* self, const agent_context& agent);

private:
  instant due_;
};

} // namespace praetor::actors

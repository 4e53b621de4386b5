#include "actors/sim/applications/site.hpp"

#include <fmt/core.h>

namespace praetor::actors::sim::apps {

std::string secret_of(account holder, std::size_t serial) {
  return fmt::format("{}{:07}-0000-4000-8000-000000000000",
                     static_cast<int>(holder) + 1, serial);
}

std::string site::token_of(account holder) const {
  auto latest = secret_of(holder);
  for (const auto& [secret, readable] : past.rights.latest())
    if (secret.front() == latest.front())
      latest = secret;
  return latest;
}

void site::note(const char* invariant, const finding& wrong) {
  cluster.checks().violate(
      fmt::format("{}: {}\n  {}", invariant, wrong.rule, wrong.detail));
}

void site::restart_agent(std::size_t host, span delay) {
  auto& agent = cluster.agent_at(host);
  if (agent.is_up() && !agent.is_paused()) {
    agent.own()->prepare_stop();
    cluster.after_event();
    --crashes[host]; // every stop is counted
  }
  cluster.crash_agent(host, {});
  cluster.time.after(delay, [this, host] { cluster.start_agent(host); });
}

} // namespace praetor::actors::sim::apps

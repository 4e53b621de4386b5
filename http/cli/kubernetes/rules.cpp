#include "http/cli/kubernetes/rules.hpp"

#include "http/json/members.hpp"

#include <cstdlib>

namespace praetor::http::cli {

status check_may_found(const server_pod& pod, std::uint64_t volumes,
                       const secret_data& secret) {
  const std::string waiting = "waiting for a join token from the leader";
  if (pod.ordinal != 0 || volumes == 0 || secret.contains(server_token_key))
    return fail(errc::unavailable, waiting);
  for (std::uint64_t other = 1; other < volumes; ++other)
    if (!secret.contains(empty_volume_prefix + std::to_string(other)))
      return fail(errc::unavailable, waiting + ", or for " +
                                         pod.name_of(other) +
                                         " to start with an empty volume");
  return {};
}

status check_caught_up(const boost::json::value& health,
                       const boost::json::value& self) {
  auto applied = client::text_at_path(self, "Stats/raft/applied_index");
  for (const auto& server : items_of(member_of(health, "Servers"))) {
    if (text_of(server, "ID") != client::text_at_path(self, "Config/NodeID"))
      continue;
    if (!truth_of(server, "Healthy"))
      return fail(errc::unavailable,
                  "the leader reports this server as lagging or unreachable");
    if (!truth_of(server, "Voter"))
      return fail(errc::unavailable, "this server is not a voter yet");
    auto last = number_of(server, "LastIndex");
    if (std::strtoull(applied.c_str(), nullptr, 10) < last)
      return fail(errc::timed_out, "this server has applied " + applied +
                                       " of " + std::to_string(last) +
                                       " log entries");
    return {};
  }
  return fail(errc::unavailable, "this agent is not a Raft peer");
}

stop_step next_stop_step(const server_pod& pod, std::uint64_t replicas,
                         const boost::json::value& health) {
  // Scaling to zero pauses the cluster, which must keep its voters.
  if (replicas == 0)
    return stop_step::stop;
  std::size_t voters = 0;
  std::size_t healthy = 0;
  bool counts = false;
  for (const auto& server : items_of(member_of(health, "Servers"))) {
    if (!truth_of(server, "Voter"))
      continue;
    ++voters;
    if (!truth_of(server, "Healthy"))
      continue;
    ++healthy;
    auto ordinal = pod.ordinal_of(text_of(server, "Name"));
    counts = counts || ordinal == pod.ordinal;
    // Kubernetes stops all surplus pods at once. They leave one by one.
    if (ordinal && *ordinal >= replicas && *ordinal > pod.ordinal)
      return stop_step::wait;
  }
  const bool leaves = pod.ordinal >= replicas;
  // Fewer than three voters can never spare one for a restart.
  const bool can_improve = healthy < voters || voters < replicas;
  if (counts && can_improve && healthy - 1 <= (voters - (leaves ? 1 : 0)) / 2)
    return stop_step::wait;
  return leaves ? stop_step::leave : stop_step::stop;
}

} // namespace praetor::http::cli

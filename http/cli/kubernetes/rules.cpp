#include "http/cli/kubernetes/rules.hpp"

#include "http/json/members.hpp"
#include "http/pki/generated_tokens.hpp"

#include <cstdlib>

namespace praetor::http::cli {

result<model::join_token> find_pod_token(const server_pod& pod,
                                         const std::string& service) {
  auto secret = pod.read_secret();
  if (!secret)
    return secret.failure();
  if (secret->contains(server_token_key))
    return model::parse_join_token(secret->at(server_token_key));
  auto volumes = pod.count_volumes();
  if (!volumes)
    return volumes.failure();
  const model::founding_plan plan{.servers = *volumes,
                                  .ttl = std::chrono::hours(1)};
  auto token = model::parse_join_token((*secret)[founding_token_key]);
  if (*volumes == 0 || (!token && pod.ordinal != 0))
    return fail(errc::unavailable,
                "waiting for a join token from the leader or " +
                    pod.name_of(0));
  if (!token) {
    token = generate_server_token(plan, {});
    auto ok = token ? pod.patch_secret(
                          {{founding_token_key, format_join_token(*token)}})
                    : token.failure();
    if (!ok)
      return ok.failure();
  }
  // The number of replicas may have changed since the token was stored.
  token->founding = plan;
  for (std::uint64_t ordinal = 0; ordinal < *volumes; ++ordinal)
    token->addresses.push_back(pod.name_of(ordinal) + "." + service);
  return token;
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

#include "actors/gossip/auto_join.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/random.hpp"
#include "actors/gossip/prober.hpp"
#include "actors/messages/job_board.hpp"
#include "http/cloud/discover.hpp"
#include "http/cloud/throttle.hpp"

#include <algorithm>
#include <random>

namespace praetor::actors {

constexpr job_kind cloud_discovery_job{
    .name = "auto-join",
    .problem = "Cloud auto-join failed",
    .advice =
        "Check the provider's settings in retry_join, and its credentials.",
    .expiry = std::chrono::minutes(2),
    .must_recur = true};

auto_join::address_list
discover_join_addresses(const auto_join::address_list& entries,
                        const char* pool,
                        http::cloud::lookup_throttle& throttle) {
  if (std::ranges::none_of(entries, http::cloud::is_auto_join))
    return entries;
  auto_join::address_list addresses;
  auto_join::address_list discovered;
  status outcome;
  for (auto& entry : entries) {
    if (!http::cloud::is_auto_join(entry)) {
      addresses.push_back(entry);
    } else if (auto found =
                   throttle.discover(entry, http::client::system_io())) {
      discovered.insert(discovered.end(), found->begin(), found->end());
    } else {
      outcome = found.failure();
      log::error("agent: failed to discover servers: cluster={}: {}", pool,
                 found.failure().text);
    }
  }
  process_jobs().report(cloud_discovery_job, outcome, pool);
  log::info("agent: Discovered servers: cluster={} count={}", pool,
            discovered.size());
  // A tag may match more instances than one attempt can join.
  auto room =
      join_addresses_max - std::min(join_addresses_max, addresses.size());
  std::sample(discovered.begin(), discovered.end(),
              std::back_inserter(addresses), room,
              std::minstd_rand(random_seed()));
  return addresses;
}

void auto_join::resolve(caf::scheduled_actor* self, const address_list& entries,
                        const char* pool,
                        const std::function<void(const address_list&)>& done) {
  if (std::ranges::none_of(entries, http::cloud::is_auto_join))
    return done(entries);
  if (!throttle_)
    throttle_ = std::make_shared<http::cloud::lookup_throttle>();
  worker_.run<address_list>(
      self,
      [entries, pool, throttle = throttle_] {
        return discover_join_addresses(entries, pool, *throttle);
      },
      [done](auto& addresses) {
        done(addresses ? *addresses : address_list());
      });
}

} // namespace praetor::actors

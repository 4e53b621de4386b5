#include "actors/sim/check/session_holders.hpp"

#include "actors/leader/session_expirer.hpp"
#include "protocol/base/duration.hpp"

#include <spdlog/fmt/fmt.h>

namespace praetor::actors::sim {
namespace {

using namespace std::chrono_literals;

constexpr span holder_ttl = 500ms;
// The servers' clocks run at slightly different rates.
constexpr span holder_ttl_margin = 10ms;
constexpr span holder_timeout = 2s;
constexpr span session_audit_interval = 10ms;
// Renewals that aim at the expiry are spread over this time around it.
constexpr span expiry_race_window = 20ms;

span random_span(prng& rng, span limit) {
  return span{static_cast<span::rep>(
      rng.below(static_cast<std::uint64_t>(limit.count())))};
}

} // namespace

session_holders::session_holders(world& cluster, std::uint64_t seed)
    : cluster_(cluster), rng_(seed) {
  for (auto agent = cluster.size(); agent < cluster.stations(); ++agent)
    for (bool has_exact_ttl : {false, true})
      holders_.push_back({cluster.name_of(agent), has_exact_ttl, {}});
}

void session_holders::start() {
  for (auto& client : holders_)
    act_later(client);
  audit();
}

// Half of the renewals race with the commit of the session's expiry.
void session_holders::act_later(holder& client) {
  auto lifetime = holder_ttl * (client.has_exact_ttl ? 1 : session_ttl_factor);
  auto delay = client.session.empty() || rng_.below(2) == 0
                   ? random_span(rng_, holder_ttl / 2)
                   : lifetime - expiry_race_window / 2 +
                         random_span(rng_, expiry_race_window);
  cluster_.time.after(delay, [this, &client] { act(client); });
}

void session_holders::act(holder& client) {
  if (!is_active_)
    return;
  if (client.session.empty())
    create(client);
  else
    renew(client);
}

// Without health checks, only its TTL or the removal of its node ends a
// session.
void session_holders::create(holder& client) {
  model::session_create command;
  command.session.id =
      fmt::format("ffffffff-0000-4000-8000-{:012x}", ++sessions_created_);
  command.session.node = client.node;
  command.session.ttl = format_duration(holder_ttl);
  if (client.has_exact_ttl)
    command.ttl = holder_ttl;
  asked request;
  request.is = asked::write;
  request.command = command;
  cluster_.users().ask(rng_.below(cluster_.size()), std::move(request),
                       holder_timeout,
                       [this, &client, id = command.session.id,
                        sent_at = cluster_.time.now()](const told& response) {
                         if (response.is == told::done &&
                             response.outcome.failure.code == errc::ok) {
                           client.session = id;
                           extend(client, sent_at);
                         }
                         act_later(client);
                       });
}

void session_holders::renew(holder& client) {
  asked request;
  request.is = asked::renew;
  request.session = client.session;
  cluster_.users().ask(
      rng_.below(cluster_.size()), std::move(request), holder_timeout,
      [this, &client, sent_at = cluster_.time.now()](const told& response) {
        if (response.is == told::done) {
          ++renewals_;
          extend(client, sent_at);
        } else if (response.why.code == errc::not_found) {
          client.session.clear();
        }
        act_later(client);
      });
}

void session_holders::extend(const holder& client, instant sent_at) {
  auto& promised = guarantees_[client.session];
  promised.has_exact_ttl = client.has_exact_ttl;
  promised.valid_until = sent_at + holder_ttl - holder_ttl_margin;
}

void session_holders::audit() {
  for (std::size_t server = 0; server < cluster_.size(); ++server)
    has_server_crashed_ =
        has_server_crashed_ || cluster_.net().at(server).life > 1;
  auto now = cluster_.time.now();
  auto& catalog = cluster_.checks().reference().catalog;
  for (auto& [id, promised] : guarantees_) {
    if (!promised.ended_at && !catalog.session(id))
      promised.ended_at = now;
    // A simulated server has no `ttl_clock_file`, so after a crash it must
    // trust its wall clock for exact TTLs.
    bool is_excused = promised.has_exact_ttl && has_server_crashed_;
    if (promised.ended_at && *promised.ended_at < promised.valid_until &&
        !is_excused)
      cluster_.checks().violate(
          "session " + id + " of a live node ended " +
          format_duration(promised.valid_until - *promised.ended_at) +
          " before its TTL");
  }
  // No response arrives later than this.
  std::erase_if(guarantees_, [&](auto& entry) {
    auto& ended_at = entry.second.ended_at;
    return ended_at && now > *ended_at + 2 * holder_timeout;
  });
  if (is_active_ || !guarantees_.empty())
    cluster_.time.after(session_audit_interval, [this] { audit(); });
}

} // namespace praetor::actors::sim

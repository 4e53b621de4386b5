#include "actors/dns/dns_service.hpp"

#include "actors/base/random.hpp"
#include "actors/config/node_settings.hpp"

#include <caf/send.hpp>

namespace praetor::actors {
namespace {

std::shared_ptr<const dns::settings> rules_of(const agent_config& config) {
  return std::make_shared<const dns::settings>(
      make_dns_settings(config, config.node_name));
}

std::shared_ptr<const dns_freshness> freshness_of(const agent_config& config) {
  auto& dns = config.dns;
  return std::make_shared<const dns_freshness>(dns_freshness{
      dns.allow_stale, dns.max_stale, dns.use_cache.value_or(false),
      dns.cache_max_age, config.outage.serve_stale, dns.use_cache == false});
}

} // namespace

dns_responder_actor spawn_dns_responder(caf::actor_system& system,
                                        io::loop_ref where,
                                        const agent_config& config,
                                        std::shared_ptr<shared_state> readers,
                                        dns_helpers help) {
  help.time = where.time;
  help.freshness = freshness_of(config);
  return io::spawn_main(system, where.loop, dns_responder, rules_of(config),
                        std::move(readers), random_seed(), std::move(help));
}

void dns_service::spawn(caf::actor_system& system, io::loop_ref where,
                        const agent_config& config,
                        std::shared_ptr<shared_state> readers,
                        dns_helpers help) {
  on = where.loop;
  if (on)
    recursors = std::make_shared<io::dns_upstream>(*on);
  help.recursors = recursors;
  responder = spawn_dns_responder(system, where, config, std::move(readers),
                                  std::move(help));
}

void dns_service::configure(const agent_config& config) {
  PRAETOR_ASSERT(responder);
  caf::anon_send(responder, at::reload::value, rules_of(config));
  caf::anon_send(responder, at::reload::value, freshness_of(config));
  for (auto& one : of_other_nodes)
    caf::anon_send(one, at::reload::value, freshness_of(config));
  if (!on)
    return;
  on->post([upstream = recursors, all = config.recursors,
            timeout = config.dns.recursor_timeout,
            is_random = config.dns.recursor_strategy == "random"] {
    upstream->set(all, timeout);
    upstream->set_random_order(is_random);
  });
}

} // namespace praetor::actors

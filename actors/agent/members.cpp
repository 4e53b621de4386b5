// Members are the prober's to know: the agent only puts its answers into
// words. A server without a WAN pool is the only member of it.

#include "actors/agent/agent.hpp"

#include "actors/base/log_line.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "http/replies.hpp"

namespace praetor::actors {
namespace {

using http::error_reply;

// What the prober's answer tells.
template <class What, class F, class... Ts>
agent_reply ask_prober(agent_ptr self, const gossip_prober_actor& pool, F tell,
                       Ts&&... what) {
  auto promise = answer_later(self);
  request(self, pool, std::forward<Ts>(what)...)
      .then([=](const What& given) mutable { promise.deliver(tell(given)); },
            [=](caf::error& why) mutable {
              promise.deliver(error_reply(500, self->system().render(why)));
            });
  return promise;
}

} // namespace

agent_reply show_self(agent_ptr self, bool pretty) {
  auto& parts = *self->state.parts;
  auto promise = answer_later(self);
  auto pools = std::make_shared<known_pools>();
  auto tell = [=]() mutable {
    promise.deliver(render_self(self->state, *pools, pretty));
  };
  auto take_lan = [=](const gossip_members_ptr& lan) mutable {
    pools->lan = lan;
    auto& wan = self->state.parts->wan;
    if (!wan)
      return tell();
    request(self, wan, at::read::value)
        .then(
            [=](const gossip_members_ptr& found) mutable {
              pools->wan = found;
              tell();
            },
            [=](caf::error&) mutable { tell(); });
  };
  request(self, parts.lan, at::read::value)
      .then(take_lan, [=](caf::error&) mutable { tell(); });
  return promise;
}

agent_reply show_members(agent_ptr self, const http::agent::members& asked,
                         bool pretty, const model::rights& who) {
  auto& parts = *self->state.parts;
  auto& pool = asked.wan ? parts.wan : parts.lan;
  if (!pool)
    return answer_now(self, render_members(self->state, asked.filter, pretty));
  return ask_prober<gossip_members_ptr>(
      self, pool,
      [pretty, who, filter = asked.filter](const gossip_members_ptr& all) {
        return render_members(*all, filter, pretty, who);
      },
      at::read::value);
}

agent_reply force_leave(agent_ptr self, const http::agent::force_leave& asked) {
  log::info("agent: Force leaving node: node={}", asked.name);
  auto& parts = *self->state.parts;
  auto unknown = "agent: No node found with name '" + asked.name + "'";
  // In the WAN members are named after their datacenter, too.
  if (parts.wan) {
    auto suffix = "." + parts.facts->config.datacenter;
    auto there =
        asked.name.ends_with(suffix) ? asked.name : asked.name + suffix;
    request(self, parts.wan, at::remove::value,
            gossip_force_leave{there, asked.prune})
        .then([](const error&) {},
              [](caf::error&) {
                // What the LAN says of it counts.
              });
  }
  return ask_prober<error>(
      self, parts.lan,
      [unknown](const error& why) {
        if (why.code == errc::ok)
          return http::empty_reply(200);
        return error_reply(500,
                           why.code == errc::not_found ? unknown : why.text);
      },
      at::remove::value, gossip_force_leave{asked.name, asked.prune});
}

agent_reply join_members(agent_ptr self, const http::agent::join& asked) {
  auto& parts = *self->state.parts;
  auto& config = parts.facts->config;
  if (asked.wan && !config.server)
    return answer_now(self,
                      error_reply(500, "Must be a server to join WAN cluster"));
  auto port = asked.wan ? config.ports.serf_wan : config.ports.serf_lan;
  auto address = asked.address;
  if (address.find(':') == std::string::npos)
    address += ":" + std::to_string(port);
  auto& host =
      asked.wan ? config.addresses.advertise_wan : config.addresses.advertise;
  if (address == host + ":" + std::to_string(port))
    return answer_now(self, http::empty_reply(200)); // ourselves
  auto& pool = asked.wan ? parts.wan : parts.lan;
  if (!pool)
    return answer_now(
        self,
        error_reply(500, "failed to join the WAN pool: WAN gossip is disabled "
                         "on this server (ports.serf_wan is -1)"));
  return ask_prober<gossip_joined>(
      self, pool,
      [](const gossip_joined& done) {
        if (done.reached > 0)
          return http::empty_reply(200);
        return error_reply(500, model::joined_faults(done.failures));
      },
      at::join::value, gossip_join{{address}});
}

} // namespace praetor::actors

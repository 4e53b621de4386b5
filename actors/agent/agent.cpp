// The agent answers what only it can. Its core decides what becomes of its
// services and checks; here that is carried out.

#include "actors/agent/agent.hpp"

#include "actors/acl/agent_access.hpp"
#include "actors/agent/mesh.hpp"
#include "actors/agent/orders.hpp"
#include "actors/agent/sidecar.hpp"
#include "actors/base/log_line.hpp"
#include "actors/config/runnable.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "http/records/proxies.hpp"
#include "http/replies.hpp"

namespace praetor::actors {
namespace {

using http::error_reply;

constexpr int by_code = 0; // the error's code says the status

// Calls `done` when the disk and the catalogue have what begins now.
agent::waiter wait_for(agent_ptr self,
                       std::function<void(const std::string&)> done) {
  auto whose = self->state.next_ticket++;
  self->state.waiters.emplace(whose, std::move(done));
  return whose;
}

void end_wait(agent_ptr self, agent::waiter whose, const std::string& fault) {
  auto found = self->state.waiters.extract(whose);
  PRAETOR_ASSERT(!found.empty());
  found.mapped()(fault);
}

void retire(agent_ptr self, const std::string& service) {
  if (self->state.core.remove_service(service))
    log::info("agent: deregistered service: service={}", service);
}

struct call_handler {
  agent_ptr self;
  bool pretty;
  model::rights who; // null: everybody may do everything
  const std::string& token;

  agent_state& state() const { return self->state; }

  // Answers when the change is settled: until then nothing was promised.
  agent::waiter answer_when_settled(agent_reply promise) {
    return wait_for(self, [promise](const std::string& fault) mutable {
      promise.deliver(fault.empty() ? http::empty_reply(200)
                                    : error_reply(500, fault));
    });
  }
  // `change` gets the waiter, and may fail.
  template <class Change>
  agent_reply settle(const Change& change, int failed = 500) {
    auto promise = answer_later(self);
    auto whose = answer_when_settled(promise);
    status made = change(whose);
    if (!made) {
      state().waiters.erase(whose);
      promise.deliver(error_reply(
          failed != 0 ? failed : http::status_of(made.failure().code),
          made.failure().text));
    }
    on_change(self);
    return promise;
  }

  agent_reply operator()(const http::agent::register_service& asked) {
    auto& definition = asked.definition;
    if (auto fault = model::fault_of(definition); !fault.empty())
      return answer_now(self, error_reply(400, fault));
    if (auto fault = http::proxy_fault(definition.service); !fault.empty())
      return answer_now(self, error_reply(400, fault));
    for (auto& check : definition.checks)
      if (auto fault = check_fault(check); !fault.empty())
        return answer_now(self, error_reply(400, fault));
    // The core checks this as well, but the sidecar would be registered by
    // then.
    if (auto ok = state().local.scripts.check(definition, false); !ok)
      return answer_now(self, error_reply(500, ok.failure().text));
    auto sidecar = sidecar_of(state(), definition);
    if (!sidecar)
      return answer_now(
          self,
          error_reply(sidecar.failure().code == errc::bad_input ? 400 : 500,
                      sidecar.failure().text));
    if (*sidecar) {
      if (auto no = refused(http::agent::register_service{**sidecar, false}))
        return answer_now(self, no);
      // Kept and synced on its own; the client waits for its service alone.
      if (auto made = state().core.add_service(with_token(**sidecar), true);
          !made)
        return answer_now(self, error_reply(500, made.failure().text));
    }
    return settle(
        [&](auto whose) {
          return state().core.add_service(with_token(definition),
                                          asked.replace_checks, whose);
        },
        by_code);
  }

  // Why it may not be; null: it may.
  http::rendered_ptr refused(const http::agent::request& asked) {
    return who ? refuse(*who, asked, state().local) : nullptr;
  }

  // The catalogue hears of it on behalf of who has registered it.
  template <class Wish>
  Wish with_token(Wish definition) {
    if (!token.empty())
      definition.token = token;
    return definition;
  }

  agent_reply operator()(const http::agent::deregister_service& asked) {
    if (!state().local.services.contains(asked.id)) {
      log::warn("agent: Failed to deregister service: service={} "
                "error=\"Service does not exist\"",
                asked.id);
      return answer_now(self, http::empty_reply(200));
    }
    auto sidecar = registered_sidecar(state().local, asked.id);
    return settle([&](auto whose) {
      if (!sidecar.empty())
        retire(self, sidecar);
      state().core.remove_service(asked.id, whose);
      return status();
    });
  }

  agent_reply operator()(const http::agent::register_check& asked) {
    auto& definition = asked.definition;
    if (definition.name.empty())
      return answer_now(self, error_reply(400, "Missing check name"));
    if (!definition.status.empty() &&
        !model::check_status::is_known(definition.status))
      return answer_now(self, error_reply(400, "Bad check status"));
    if (auto fault = check_fault(definition); !fault.empty())
      return answer_now(self, error_reply(400, fault));
    return put_check(with_token(definition));
  }

  agent_reply put_check(const model::check_definition& definition,
                        const char* type = "") {
    return settle([&](auto whose) {
      return state().core.add_check(definition, type, whose);
    });
  }

  agent_reply operator()(const http::agent::deregister_check& asked) {
    if (!state().local.checks.contains(asked.id))
      return answer_now(self, http::empty_reply(200));
    return settle([&](auto whose) {
      state().core.remove_check(asked.id, whose);
      return status();
    });
  }

  agent_reply operator()(const http::agent::update_check& asked) {
    auto found = state().local.checks.find(asked.id);
    if (found == state().local.checks.end() ||
        found->second.definition.ttl() <= span{})
      return answer_now(
          self, error_reply(500, "CheckID \"" + asked.id +
                                     "\" does not have associated TTL"));
    // A connection may be open for longer than the checkers are there.
    if (state().is_stopping)
      return answer_now(self, error_reply(503, "the agent is shutting down"));
    auto checker = state().checkers.find(asked.id);
    PRAETOR_ASSERT(checker != state().checkers.end());
    state().core.on_renewal(asked.id, state().parts->wall_ms());
    carry_out(self);
    auto promise = answer_later(self);
    auto whose = answer_when_settled(promise);
    request(self, checker->second, at::update::value, asked.status,
            asked.output)
        .then(
            [self = self, whose, id = asked.id](const std::string& status,
                                                const std::string& output) {
              self->state.core.on_status(id, status, output, whose);
              carry_out(self);
            },
            // The check went meanwhile, and nobody misses its state.
            [self = self, whose](caf::error&) { end_wait(self, whose, {}); });
    return promise;
  }

  agent_reply maintain(const std::string& service, bool enable,
                       const std::string& reason) {
    auto definition = model::maintenance_check(service, reason);
    if (!enable)
      return (*this)(http::agent::deregister_check{definition.id});
    if (state().local.checks.contains(definition.id))
      return answer_now(self, http::empty_reply(200));
    return put_check(with_token(definition), "maintenance");
  }

  agent_reply operator()(const http::agent::service_maintenance& asked) {
    if (!state().local.services.contains(asked.id))
      return answer_now(self,
                        error_reply(404, "No service registered with ID \"" +
                                             asked.id + "\""));
    return maintain(asked.id, asked.enable, asked.reason);
  }

  agent_reply operator()(const http::agent::node_maintenance& asked) {
    return maintain({}, asked.enable, asked.reason);
  }
  agent_reply operator()(const http::agent::set_weights& asked) {
    return settle([&](auto whose) {
      return state().core.set_weights(asked.id, asked.weights, whose);
    });
  }

  agent_reply operator()(const http::agent::list_services& asked) {
    return answer_now(self,
                      render_services(state(), asked.filter, pretty, who));
  }
  agent_reply operator()(const http::agent::list_checks& asked) {
    return answer_now(self, render_checks(state(), asked.filter, pretty, who));
  }

  agent_reply operator()(const http::agent::get_service& asked) {
    auto& parts = *state().parts;
    if (asked.hash.empty() || content_hash(state(), asked.id) != asked.hash)
      return answer_now(self, render_service(state(), asked.id, pretty));
    auto promise = answer_later(self);
    auto ticket = state().next_ticket++;
    auto timer =
        parts.time->remind(self, asked.wait, at::expire::value, ticket);
    state().watchers.emplace(
        ticket, agent_state::hash_watcher{promise, asked, pretty, timer});
    return promise;
  }

  agent_reply operator()(const http::agent::health_by_id& asked) {
    return answer_now(self, render_health(state(), asked, pretty));
  }
  agent_reply operator()(const http::agent::health_by_name& asked) {
    return answer_now(self, render_health(state(), asked, pretty));
  }
  agent_reply operator()(const http::agent::self&) {
    return show_self(self, pretty);
  }
  agent_reply operator()(const http::agent::members& asked) {
    return show_members(self, asked, pretty, who);
  }
  agent_reply operator()(const http::agent::force_leave& asked) {
    return force_leave(self, asked);
  }
  agent_reply operator()(const http::agent::metrics& asked) {
    return answer_now(self, render_metrics(state(), asked, pretty));
  }
  agent_reply operator()(const http::agent::profile& asked) {
    return show_profile(self, asked);
  }
  agent_reply operator()(const http::agent::host&) {
    return answer_now(self, render_host(pretty));
  }

  agent_reply operator()(const http::agent::reload&) {
    auto ok = state().parts->on_reload();
    return answer_now(self, ok ? http::empty_reply(200)
                               : error_reply(500, ok.failure().text));
  }
  agent_reply operator()(const http::agent::leave&) {
    auto promise = answer_later(self);
    state().leavers.push_back(promise);
    state().parts->on_leave();
    return promise;
  }
  agent_reply operator()(const http::agent::join& asked) {
    return join_members(self, asked);
  }
  agent_reply operator()(const http::agent::keyring& asked) {
    return change_keyring(self, asked, pretty, token);
  }
  agent_reply operator()(const http::agent::fire_event& asked) {
    return fire_event(self, asked, pretty);
  }
  agent_reply operator()(const http::agent::list_events& asked) {
    return list_events(self, asked, pretty, who);
  }
  agent_reply operator()(const http::agent::set_token& asked) {
    return set_token(self, asked);
  }
  agent_reply operator()(const http::agent::told& asked) {
    return answer_now(self, asked.answer);
  }
  agent_reply operator()(const http::agent::datacenter_coordinates&) {
    return show_datacenters(self, pretty);
  }
  agent_reply operator()(const http::agent::leaf_certificate& asked) {
    return give_leaf(self, asked, pretty);
  }
  agent_reply operator()(const http::agent::authorize& asked) {
    return authorize(self, asked, pretty);
  }
  agent_reply operator()(const http::agent::set_authority& asked) {
    return set_authority(self, asked);
  }
  agent_reply operator()(const http::agent::sign_intermediate& asked) {
    return sign_intermediate(self, asked);
  }
  agent_reply operator()(const http::agent::server_health& asked) {
    return report_servers(self, asked.form, pretty, token);
  }
  agent_reply operator()(const http::agent::list_watchers& asked) {
    return report_watchers(self, asked, pretty, token);
  }
  agent_reply operator()(const http::agent::list_proxies& asked) {
    return report_proxies(self, asked, pretty);
  }
  agent_reply operator()(const http::agent::order& asked) {
    return give_order(self, asked);
  }
  agent_reply operator()(const http::agent::order_step& asked) {
    return answer_now(self, take_step(self, asked));
  }
  // The session carries out the others itself.
  template <class Other>
  agent_reply operator()(const Other&) {
    return answer_now(
        self, error_reply(
                  500, "internal error: the agent cannot handle this request"));
  }
};

void on_retire(agent_ptr self, const std::string& service) {
  retire(self, service);
  on_change(self);
}

void on_expire(agent_ptr self, std::uint64_t ticket) {
  if (ticket == self->state.gauges_ticket)
    return send_gauges(self);
  if (self->state.core.on_pause_end(ticket))
    return carry_out(self);
  if (end_event_wait(self, ticket) || end_mesh_wait(self, ticket) ||
      end_order_wait(self, ticket))
    return;
  auto found = self->state.watchers.find(ticket);
  if (found == self->state.watchers.end())
    return;
  auto watcher = std::move(found->second);
  self->state.watchers.erase(found);
  watcher.promise.deliver(
      render_service(self->state, watcher.asked.id, watcher.pretty));
}

// One such timer at a time.
void sync_later(agent_ptr self, span delay) {
  auto& time = *self->state.parts->time;
  time.cancel(self->state.next_sync);
  self->state.next_sync = time.remind(self, delay, at::sync::value);
}

void on_lead(agent_ptr self, bool has_leader) {
  self->state.core.on_leader(has_leader);
  if (has_leader) {
    propose_defaults(self);
    begin_mesh(self);
  }
  carry_out(self);
}

void on_sync(agent_ptr self) {
  follow_defaults(self);
  self->state.core.on_comparison_due();
  carry_out(self);
}

void perform(agent_ptr self, const agent::output& out) {
  auto& state = self->state;
  auto& time = *state.parts->time;
  for (auto& line : out.warnings)
    log::warn("agent: {}", line);
  for (auto& id : out.stop)
    stop_checker(self, id);
  for (auto& id : out.start)
    start_checker(self, id);
  for (auto ticket : out.unlook)
    self->send(state.parts->cluster, at::unwatch::value, ticket);
  for (auto& one : out.looks)
    look(self, one);
  for (auto& one : out.pauses)
    time.remind(self, one.time, at::expire::value, one.ticket);
  for (auto& one : out.files)
    save(self, one);
  for (auto& one : out.proposals)
    propose(self, one);
  for (auto& one : out.answers)
    end_wait(self, one.whose, one.fault);
  if (out.compares)
    compare(self);
  if (out.next_comparison)
    sync_later(self, *out.next_comparison);
  if (out.expiries_due)
    time.remind(self, agent::expiry_interval, at::flush::value);
}

agent::settings settings_of(const agent_parts& parts) {
  agent::settings chosen;
  chosen.node = parts.facts->node;
  chosen.has_access_control = parts.access != nullptr;
  chosen.keeps_files = static_cast<bool>(parts.store);
  chosen.update_interval = parts.facts->config.checks_policy.update_interval;
  chosen.scripts = script_permit_of(parts.facts->config);
  return chosen;
}

} // namespace

void carry_out(agent_ptr self) {
  auto& state = self->state;
  // What is answered at once has its turn in the loop below.
  if (std::exchange(state.is_carrying_out, true))
    return;
  for (auto out = state.core.take_output(); !out.empty();
       out = state.core.take_output())
    perform(self, out);
  state.is_carrying_out = false;
}

void on_change(agent_ptr self) {
  follow_defaults(self);
  expose_checks(self);
  answer_hash_watchers(self);
  carry_out(self);
}

agent_actor::behavior_type agent(agent_ptr self,
                                 std::shared_ptr<agent_parts> parts) {
  auto& state = self->state;
  state.parts = std::move(parts);
  state.chance = prng(state.parts->seed);
  state.core = agent::core(settings_of(*state.parts), state.parts->seed + 1);
  state.core.set_tokens(tokens_of(*state.parts));
  state.mesh = std::make_shared<agent_mesh>();
  PRAETOR_ASSERT(state.parts->lan);
  self->send(state.parts->lan, at::subscribe::value,
             caf::actor_cast<gossip_listener_actor>(self));
  if (!state.parts->facts->config.disable_coordinates)
    tell_place_later(self, 0);
  follow_primary(self);
  on_sync(self);
  send_gauges(self);
  return {
      [=](at::call, const http::agent_action& asked) {
        call_handler to{self, asked.pretty, asked.who, asked.token};
        if (auto no = to.refused(asked.request))
          return answer_now(self, no);
        self->state.core.act_for(asked.by);
        auto reply = std::visit(to, asked.request);
        self->state.core.act_for({});
        return reply;
      },
      [=](at::report, const check_report& news) { on_report(self, news); },
      [=](at::retire, const std::string& id) { on_retire(self, id); },
      [=](at::reload, const local_definitions& wanted) {
        return take_definitions(self, wanted);
      },
      [=](at::lead, bool has_leader) { on_lead(self, has_leader); },
      [=](at::report, const pool_event& news) { on_news(self, news); },
      [=](at::tick) { tell_place(self); },
      [=](at::sync) { on_sync(self); },
      [=](at::leave) {
        for (auto& one : std::exchange(self->state.leavers, {}))
          one.deliver(http::empty_reply(200));
        return true;
      },
      [=](at::stop) {
        self->state.is_stopping = true;
        for (auto& [id, checker] : self->state.checkers)
          self->send(checker, at::stop::value);
        self->state.checkers.clear();
        auto done = self->make_response_promise<bool>();
        self->state.core.save_expiries(wait_for(
            self, [=](const std::string&) mutable { done.deliver(true); }));
        carry_out(self);
        return done;
      },
      [=](at::flush) {
        self->state.core.save_expiries();
        carry_out(self);
      },
      [=](at::expire, std::uint64_t ticket) { on_expire(self, ticket); },
  };
}

} // namespace praetor::actors

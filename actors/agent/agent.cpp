#include "actors/agent/agent.hpp"

#include "actors/acl/agent_access.hpp"
#include "actors/agent/copy_limits.hpp"
#include "actors/agent/sidecar.hpp"
#include "actors/base/log_line.hpp"
#include "actors/config/runnable.hpp"
#include "actors/messages/job_board.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/runtime/client_turns.hpp"
#include "http/records/agent/services.hpp"
#include "http/records/mesh/mesh_checks.hpp"
#include "http/records/mesh/proxies.hpp"
#include "http/replies.hpp"
#include "protocol/model/local_tags.hpp"

namespace praetor::actors {
namespace {

constexpr job_kind alias_check_job{
    .name = "alias-check",
    .problem = "An alias check cannot read its target",
    .advice = "Register the check with a token that can read the target.",
    .must_recur = true};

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

struct call_handler {
  agent_ptr self;
  bool pretty;
  model::rights who; // null: everybody may do everything
  const std::string& token;
  const model::author& by;
  bool has_default_token;

  client_id client() const {
    return client_of(who ? token : "", by.address, by.node);
  }
  agent_state& state() const { return self->state; }

  // Answers when the change is settled: until then nothing was promised.
  agent::waiter answer_when_settled(
      agent_reply promise,
      const http::rendered_ptr& success = http::empty_reply(200)) {
    return wait_for(self, [promise, success](const std::string& fault) mutable {
      promise.deliver(fault.empty() ? success : error_reply(500, fault));
    });
  }
  // `change` gets the waiter, and may fail.
  template <class Change>
  agent_reply
  settle(const Change& change, int failed = 500,
         const http::rendered_ptr& success = http::empty_reply(200)) {
    auto promise = answer_later(self);
    auto whose = answer_when_settled(promise, success);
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
    std::optional<model::service_definition> sidecar;
    if (auto refusal =
            refuse_registration(state(), asked, stored_token(), sidecar))
      return answer_now(self, refusal);
    auto& proxy = sidecar ? sidecar->service : definition.service;
    if (auto warning = http::proxy_warning(proxy); !warning.empty())
      log::warn("agent: invalid setting: {}",
                http::warning_line("service " + proxy.name, warning));
    if (sidecar) {
      if (auto no = refused(http::agent::register_service{*sidecar, false}))
        return answer_now(self, no);
      // Kept and synced on its own; the client waits for its service alone.
      if (auto made = add_service(state(), with_token(*sidecar), true); !made)
        return answer_now(self, error_reply(500, made.failure().text));
    }
    return settle(
        [&](auto whose) {
          return add_service(state(), with_token(definition),
                             asked.replace_checks, whose);
        },
        by_code, review_registration(state(), definition));
  }

  // Why it may not be; null: it may.
  http::rendered_ptr refused(const http::agent::request& asked) {
    return who ? refuse(*who, asked, state().local) : nullptr;
  }

  // The catalogue hears of it on behalf of who has registered it. Without a
  // token of its own, it follows the agent's default token as that changes.
  std::optional<std::string> stored_token() const {
    if (token.empty())
      return std::nullopt; // the token in the definition counts
    return has_default_token ? "" : token;
  }
  template <class Wish>
  Wish with_token(Wish definition) {
    definition.token = stored_token().value_or(definition.token);
    return definition;
  }

  agent_reply not_registered(const char* kind, const std::string& id) {
    return answer_now(self, refuse_command(unknown_local_id(kind, id)));
  }

  agent_reply operator()(const http::agent::deregister_service& asked) {
    if (!state().local.services.contains(asked.id))
      return refuse_unknown_service(
          self, asked.id, token,
          refuse_command(unknown_local_id("service", asked.id)));
    auto sidecar = registered_sidecar(state().local, asked.id);
    return settle([&](auto whose) {
      if (!sidecar.empty())
        retire(self, sidecar);
      state().core.remove_service(asked.id, whose);
      state().memory.update_service(asked.id);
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
    if (auto ok = model::require_tagged_service(definition); !ok)
      return answer_now(
          self, error_reply(400, "Invalid check: " + ok.failure().text));
    if (auto ok = check_local_copies(state().local, definition); !ok)
      return answer_now(self, error_reply(413, ok.failure().text));
    if (auto& id = definition.service_id;
        !id.empty() && !state().local.services.contains(id))
      return answer_now(
          self, error_reply(404, "ServiceID \"" + id + "\" does not exist"));
    return put_check(with_token(definition));
  }

  agent_reply put_check(const model::check_definition& definition,
                        const char* type = "") {
    if (auto ok = state().memory.admit(definition); !ok)
      return answer_now(self, error_reply(429, ok.failure().text));
    return settle(
        [&](auto whose) {
          return state().core.add_check(definition, type, whose);
        },
        500, review_registration(state(), definition));
  }

  agent_reply operator()(const http::agent::deregister_check& asked) {
    if (!state().local.checks.contains(asked.id))
      return not_registered("check", asked.id);
    return settle(
        [&](auto whose) {
          state().core.remove_check(asked.id, whose);
          return status();
        },
        500, review_removal(state(), asked.id));
  }

  agent_reply operator()(const http::agent::update_check& asked) {
    auto found = state().local.checks.find(asked.id);
    if (found == state().local.checks.end())
      return not_registered("check", asked.id);
    if (found->second.definition.ttl() <= span{})
      return answer_now(
          self, error_reply(500, "CheckID \"" + asked.id +
                                     "\" does not have associated TTL"));
    // A connection may be open for longer than the checkers are there.
    if (state().is_stopping)
      return answer_now(self, error_reply(503, "the agent is shutting down"));
    auto checker = state().checkers.find(asked.id);
    PRAETOR_ASSERT(checker != state().checkers.end());
    state().core.on_renewal(asked.id, state().context->wall_ms());
    carry_out(self);
    auto promise = answer_later(self);
    auto whose = answer_when_settled(promise);
    request(self, checker->second.actor, at::update::value, asked.status,
            asked.output)
        .then(
            [self = self, whose, id = asked.id](const std::string& status,
                                                const std::string& output) {
              review_heartbeat(self, id, status);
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
    if (state().local.checks.contains(definition.id) == enable)
      return answer_now(self, http::empty_reply(200));
    if (!enable)
      return (*this)(http::agent::deregister_check{definition.id});
    // Even the default token is stored, as the service's own may be deleted.
    definition.token = token;
    return put_check(definition, "maintenance");
  }

  agent_reply operator()(const http::agent::service_maintenance& asked) {
    if (!state().local.services.contains(asked.id))
      return refuse_unknown_service(
          self, asked.id, token,
          error_reply(404,
                      "No service registered with ID \"" + asked.id + "\""));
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
    return answer_now(self, http::render_local_services(
                                state().local, state().node.datacenter,
                                asked.filter, {who, token}, pretty));
  }
  agent_reply operator()(const http::agent::list_checks& asked) {
    return answer_now(self,
                      http::render_local_checks(state().local, asked.filter,
                                                {who, token}, pretty));
  }

  agent_reply operator()(const http::agent::get_service& asked) {
    return get_local_service(self, asked, pretty, client());
  }

  agent_reply operator()(const http::agent::health_by_id& asked) {
    return answer_now(self, http::render_local_health(state().local,
                                                      state().node.datacenter,
                                                      asked, pretty));
  }
  agent_reply operator()(const http::agent::health_by_name& asked) {
    return answer_now(self, http::render_local_health(state().local,
                                                      state().node.datacenter,
                                                      asked, pretty));
  }
  agent_reply operator()(const http::agent::list_proxies&) {
    return answer_now(self, list_local_proxies(state(), pretty));
  }

  agent_reply operator()(const http::agent::reload&) {
    return reload_files(self);
  }
  agent_reply operator()(const http::agent::leave&) {
    auto promise = answer_later(self);
    state().leavers.push_back(promise);
    state().context->on_leave();
    return promise;
  }
  agent_reply operator()(const http::agent::set_token& asked) {
    return set_token(self, asked);
  }
  agent_reply operator()(const http::agent::told& asked) {
    return answer_now(self, asked.answer);
  }
  // The components or the HTTP session serve all other requests.
  template <class Other>
  agent_reply operator()(const Other&) {
    return answer_now(
        self, error_reply(
                  500, "internal error: the agent cannot handle this request"));
  }
};

// Null for other requests.
const std::string* changed_service_id(const http::agent::request& request) {
  if (const auto* removal =
          std::get_if<http::agent::deregister_service>(&request))
    return &removal->id;
  const auto* change = std::get_if<http::agent::service_maintenance>(&request);
  return change ? &change->id : nullptr;
}

// The only entry point of API requests, and thus the only ACL check.
agent_reply on_api_request(agent_ptr self, const http::agent_action& action) {
  auto& state = self->state;
  call_handler handler{self,         action.pretty, action.who,
                       action.token, action.by,     action.has_default_token};
  io::bill_message(handler.client());
  const auto resolved = resolve_shared_check(self, action);
  const auto& call = resolved ? *resolved : action.request;
  if (auto denial = handler.refused(call)) {
    const auto* id = denial->status == 404 ? changed_service_id(call) : nullptr;
    return id ? refuse_unknown_service(self, *id, action.token, denial)
              : answer_now(self, denial);
  }
  if (auto reply = state.components.route(action))
    return *reply;
  state.core.act_for(action.by);
  auto reply = std::visit(handler, call);
  state.core.act_for({});
  return reply;
}

void on_pause_end(agent_ptr self, std::uint64_t ticket) {
  if (self->state.core.on_pause_end(ticket))
    carry_out(self);
}

void on_defaults_poll(agent_ptr self) {
  self->state.defaults.is_poll_scheduled = false;
  follow_defaults(self);
}

// One such timer at a time.
void sync_later(agent_ptr self, span delay) {
  auto& time = *self->state.context->time;
  time.cancel(self->state.next_sync);
  self->state.next_sync = time.remind(self, delay, at::sync::value);
}

void on_sync(agent_ptr self) {
  follow_defaults(self);
  follow_cluster_size(self);
  self->state.core.on_comparison_due();
  carry_out(self);
}

void perform(agent_ptr self, const agent::output& out) {
  auto& state = self->state;
  auto& time = *state.context->time;
  for (auto& line : out.warnings)
    log::warn("agent: {}", line);
  for (auto& id : out.stop)
    stop_checker(self, id);
  for (auto& id : out.start)
    start_checker(self, id, out.start.size());
  for (auto* ids : {&out.stop, &out.start})
    for (auto& id : *ids)
      state.memory.update_check(id);
  if (out.tags_changed)
    wake_service_queries(state);
  for (auto ticket : out.unlook)
    self->send(state.context->cluster, at::unwatch::value, ticket);
  for (auto& one : out.looks)
    look(self, one);
  for (auto& one : out.pauses)
    time.remind(self, one.time, at::expire::value, one.ticket);
  save_files(self, out);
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

agent::settings settings_of(const agent_context& context) {
  agent::settings chosen;
  chosen.node = context.info->node;
  chosen.has_access_control = context.access != nullptr;
  chosen.keeps_files = chosen.saves_results = static_cast<bool>(context.store);
  chosen.update_interval = context.config().checks_policy.update_interval;
  chosen.scripts = script_permit_of(context.config());
  chosen.alias_reporter =
      context.published->jobs.reporter(*context.time, alias_check_job);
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
  self->state.context->proxies->set_registered(self->state.local.proxies);
  follow_defaults(self);
  expose_checks(self);
  report_definitions(self->state);
  wake_service_queries(self->state);
  carry_out(self);
}

timed_agent_actor::behavior_type agent(agent_ptr self,
                                       agent_context_ptr context) {
  PRAETOR_ASSERT(context->lan);
  auto& state = self->state;
  state.context = std::move(context);
  auto seed = state.context->seed;
  state.node = state.context->info->node;
  state.applied_config = state.context->current_config();
  state.rng = prng(seed);
  state.core = agent::core(settings_of(*state.context), seed + 1);
  state.fences = model::fence_issuer(state.context->wall_ms());
  state.holds = agent::failure_holds(!state.context->config().server,
                                     state.context->time->now());
  state.memory = {client_memory(), state.local,
                  state.context->access != nullptr};
  state.core.set_tokens(tokens_of(*state.context));
  state.components = agent_components(self, state.context, state.rng.next());
  on_sync(self);
  return {
      [=](at::call, const http::agent_action& action) {
        return on_api_request(self, action);
      },
      [=](at::report, const check_report& news) { on_report(self, news); },
      [=](at::retire, const std::string& id) { on_retire(self, id); },
      [=](at::reload, const local_definitions& wanted) {
        return take_definitions(self, wanted);
      },
      [=](at::reload, std::uint64_t id) { answer_reload(self->state, id); },
      [=](at::lead, bool has_leader) { on_lead(self, has_leader); },
      [=](at::summary) { return summarize(self->state); },
      [=](at::is_target, const model::user_event& event) {
        return is_event_target(self->state, event);
      },
      [=](at::sync) { on_sync(self); },
      [=](at::leave) {
        for (auto& one : std::exchange(self->state.leavers, {}))
          one.deliver(http::empty_reply(200));
        return true;
      },
      [=](at::stop) {
        self->state.is_stopping = true;
        self->state.components.stop_probes();
        stop_following_containers(self);
        for (auto& [id, checker] : self->state.checkers)
          self->send(checker.actor, at::stop::value);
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
      [=](at::expire, std::uint64_t ticket) { on_pause_end(self, ticket); },
      [=](at::timeout, std::uint64_t ticket) {
        on_service_query_timeout(self->state, ticket);
        on_owner_lookup_timeout(self->state, ticket);
      },
      [=](at::defaults) { on_defaults_poll(self); },
      [=](at::tick) { on_hold_timer(self); },
      [=](at::watch) { self->state.means->listeners->poll(); },
  };
}

} // namespace praetor::actors

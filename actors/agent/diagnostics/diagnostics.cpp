#include "actors/agent/diagnostics/diagnostics.hpp"

#include "actors/agent/diagnostics/host.hpp"
#include "actors/agent/diagnostics/metrics.hpp"
#include "actors/agent/diagnostics/self.hpp"
#include "actors/agent/diagnostics/server_reports.hpp"
#include "actors/agent/diagnostics/watchers.hpp"
#include "actors/profile/profiler.hpp"
#include "http/uri.hpp"

#include <ctime>

namespace praetor::actors {
namespace {

// Queries all sources at once and responds after the last reply. A source that
// fails leaves its defaults in the response.
void get_self(diagnostics_ptr self, const authorized<http::agent::self>& call,
              const reply_callback& respond) {
  struct collection {
    self_inputs inputs;
    int pending = 0;
  };
  auto& state = self->state;
  auto collected = std::make_shared<collection>();
  collected->inputs.local.node = state.context->info->node;
  auto count_reply = [=, pretty = call.pretty] {
    if (--collected->pending == 0)
      respond(http::render_self(
          describe_self(*self->state.context, collected->inputs), pretty));
  };
  auto collect = [&](auto self_inputs::*field, const auto& source, auto query) {
    ++collected->pending;
    request(self, source, query)
        .then(
            [=](const auto& value) {
              collected->inputs.*field = value;
              count_reply();
            },
            [=](caf::error&) { count_reply(); });
  };
  collect(&self_inputs::local, state.sources.agent, at::summary::value);
  collect(&self_inputs::coordinate, state.sources.coordinates,
          at::coordinate::value);
  collect(&self_inputs::event_time, state.sources.events,
          at::event_time::value);
  collect(&self_inputs::lan, state.context->lan, at::read::value);
  if (state.context->wan)
    collect(&self_inputs::wan, state.context->wan, at::read::value);
}

void get_host(diagnostics_ptr, const authorized<http::agent::host>& call,
              const reply_callback& respond) {
  respond(http::render_host(read_host_info(), call.pretty));
}

// -- metrics ------------------------------------------------------------------

void add_incident_gauges(const diagnostics_state& state, gauge_list& gauges) {
  for (const auto& name : state.incidents.lost_servers())
    gauges.push_back({"serf.member.lost", 1, {{"member", name}}});
  auto now = state.context->time->now();
  for (const auto& conflict : state.incidents.name_conflicts(now))
    gauges.push_back({"serf.member.name_conflict",
                      1,
                      {{"member", conflict.name},
                       {"address", to_text(conflict.ours)},
                       {"claimant", to_text(conflict.theirs)}}});
  std::ranges::stable_sort(gauges, {}, &gauge_list::value_type::name);
}

void sample_metrics(diagnostics_state& state) {
  auto& context = *state.context;
  auto now = context.time->now();
  context.metrics->collect_request_counts(now);
  if (context.config().telemetry.enable_host_metrics)
    state.host.update(*context.metrics, context.config().data_dir, now);
}

void with_gauges(diagnostics_ptr self,
                 const std::function<void(gauge_list)>& done,
                 const on_failure& failed) {
  sample_metrics(self->state);
  auto on_members = [=](const gossip_members_ptr& lan) {
    auto on_summary = [=](const local_summary& local) {
      auto gauges = collect_gauges(*self->state.context, local, *lan,
                                   self->state.member_failures);
      add_incident_gauges(self->state, gauges);
      done(std::move(gauges));
    };
    request(self, self->state.sources.agent, at::summary::value)
        .then(on_summary, failed);
  };
  request(self, self->state.context->lan, at::read::value)
      .then(on_members, failed);
}

http::rendered_ptr json_metrics_response(const agent_context& context,
                                         gauge_list gauges, bool pretty) {
  return http::render_metrics(recent_metrics(context, std::move(gauges)),
                              metrics_interval, std::time(nullptr), pretty);
}

void get_metrics(diagnostics_ptr self,
                 const authorized<http::agent::metrics>& call,
                 const reply_callback& respond) {
  with_gauges(
      self,
      [=](gauge_list gauges) {
        auto& context = *self->state.context;
        if (call.request.prometheus)
          return respond(http::render_prometheus(
              cumulative_metrics(context, std::move(gauges)),
              process_values()));
        auto summary = std::make_shared<http::rendered>(
            *json_metrics_response(context, std::move(gauges), call.pretty));
        summary->is_periodic = call.request.is_stream;
        respond(summary);
      },
      respond_with_error(self, respond));
}

void push_gauges(diagnostics_ptr self) {
  with_gauges(
      self,
      [self](const gauge_list& gauges) {
        auto& context = *self->state.context;
        for (auto& gauge : gauges) {
          auto value = static_cast<double>(gauge.value);
          // DogStatsD users rely on the member being part of this name.
          if (gauge.name == member_failures_gauge)
            context.metrics->set(gauge.name + "." + gauge.labels.front().second,
                                 value);
          else
            context.metrics->set(gauge.name, value, gauge.labels);
        }
        context.time->remind(self, gauges_interval, at::tick::value);
      },
      [](caf::error&) {}); // the agent has exited
}

void on_metrics_tick(diagnostics_ptr self) {
  auto& context = *self->state.context;
  if (context.metrics->is_sent())
    return push_gauges(self);
  if (!context.published->metrics)
    return;
  sample_metrics(self->state);
  context.time->remind(self, gauges_interval, at::tick::value);
}

const char* member_change_metric(gossip::change change) {
  switch (change) {
  case gossip::change::joined:
    return "serf.member.join";
  case gossip::change::updated:
    return "serf.member.update";
  case gossip::change::leaving:
    return "serf.member.leaving";
  case gossip::change::left:
    return "serf.member.left";
  case gossip::change::failed:
    return "serf.member.failed";
  case gossip::change::reaped:
    return "serf.member.reap";
  }
  return "serf.member.update";
}

// A member flaps if it returns this soon after a failure (Serf's value).
constexpr span flap_window = std::chrono::minutes(1);

void count_gossip_event(diagnostics_state& state, const pool_event& event) {
  auto& metrics = *state.context->metrics;
  auto now = state.context->time->now();
  state.incidents.on_event(event.what, now);
  if (auto* change = std::get_if<gossip::member_change>(&event.what)) {
    metrics.count(member_change_metric(change->what), now);
    if (change->what == gossip::change::failed)
      state.member_failures.note(change->who.name, now);
    if (change->what == gossip::change::joined &&
        state.member_failures.has_failed_since(change->who.name,
                                               now - flap_window))
      metrics.count("serf.member.flap", now);
  } else if (std::holds_alternative<gossip::user_event>(event.what)) {
    metrics.count("serf.events", now);
  }
}

void get_profile(diagnostics_ptr self,
                 const authorized<http::agent::profile>& call,
                 const reply_callback& respond) {
  auto& context = *self->state.context;
  if (call.request.kind != http::agent::profile::kind_of::actors)
    request(self, spawn_profiler(self->system()), at::call::value, call.request)
        .then(respond, respond_with_error(self, respond));
  else if (call.request.as_text)
    respond(http::render_actor_table(collect_actor_usage(context)));
  else
    respond(http::render_actor_profile(
        collect_actor_usage(context),
        static_cast<wall_ns>(context.wall_ms() * 1'000'000)));
}

// -- reports from all servers -------------------------------------------------

void get_server_metrics(diagnostics_ptr self,
                        const authorized<http::agent::server_health>& call,
                        const reply_callback& respond) {
  if (call.request.form != http::agent::health_form::own_report)
    return collect_server_reports(
        self, self->state.context, self->state.rng,
        {"/v1/operator/servers?local-only=true", call.token,
         http::report_shape::single_element, call.pretty},
        respond);
  with_gauges(
      self,
      [=](gauge_list gauges) {
        auto& context = *self->state.context;
        auto metrics = json_metrics_response(context, std::move(gauges), false);
        respond(http::render_server_metrics(context.config().node_name,
                                            context.wall_ms(), *metrics->body,
                                            call.pretty));
      },
      respond_with_error(self, respond));
}

void get_watchers(diagnostics_ptr self,
                  const authorized<http::agent::list_watchers>& call,
                  const reply_callback& respond) {
  if (call.request.local_only)
    return list_local_watchers(self, self->state.context, call, respond);
  auto target = std::string("/v1/operator/watchers?local-only=true&") +
                (call.request.is_service ? "service=" : "key=") +
                http::encode_query(call.request.name);
  collect_server_reports(
      self, self->state.context, self->state.rng,
      {target, call.token, http::report_shape::whole_body, call.pretty},
      respond);
}

} // namespace

diagnostics_actor::behavior_type diagnostics(diagnostics_ptr self,
                                             agent_context_ptr context,
                                             diagnostics_sources sources,
                                             std::uint64_t seed) {
  auto& state = self->state;
  state.context = std::move(context);
  state.sources = std::move(sources);
  state.rng = prng(seed);
  self->send(state.context->lan, at::subscribe::value,
             caf::actor_cast<gossip_listener_actor>(self));
  on_metrics_tick(self);
  return {
      api_handler(self, get_self),
      api_handler(self, get_host),
      api_handler(self, get_metrics),
      api_handler(self, get_profile),
      api_handler(self, get_server_metrics),
      api_handler(self, get_watchers),
      [=](at::report, const pool_event& event) {
        count_gossip_event(self->state, event);
      },
      [=](at::tick) { on_metrics_tick(self); },
  };
}

} // namespace praetor::actors

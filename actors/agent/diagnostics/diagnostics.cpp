#include "actors/agent/diagnostics/diagnostics.hpp"

#include "actors/agent/authorized.hpp"
#include "actors/agent/context.hpp"
#include "actors/agent/diagnostics/cluster_review.hpp"
#include "actors/agent/diagnostics/health_responses.hpp"
#include "actors/agent/diagnostics/host.hpp"
#include "actors/agent/diagnostics/metrics.hpp"
#include "actors/agent/diagnostics/self.hpp"
#include "actors/profile/profiler.hpp"
#include "actors/runtime/api_client.hpp"
#include "http/agent_action.hpp"
#include "http/read_action.hpp"
#include "http/records/agent/reports.hpp"
#include "http/uri.hpp"
#include "protocol/doctor/diagnosis.hpp"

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
  std::set<std::pair<std::string, std::string>> problems;
  for (const auto& problem : state.monitor->problems())
    problems.emplace(problem.check, to_text(problem.level));
  for (const auto& [name, level] : problems)
    gauges.push_back(
        {"agent.job.problem", 1, {{"name", name}, {"severity", level}}});
  if (state.context->config().server)
    gauges.push_back(
        {"members.with_problems", state.monitor->fleet().count_troubled(now)});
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

void start_profiler(diagnostics_ptr self,
                    const authorized<http::agent::profile>& call,
                    const reply_callback& respond) {
  auto lease = self->state.profilers.acquire(call.client());
  if (!lease)
    return respond(http::error_reply(
        429,
        std::to_string(profilers_max) +
            " profiles are being collected, which is the limit; retry later"));
  request(self, spawn_profiler(self->system()), at::call::value, call.request)
      .then([respond,
             lease](const http::rendered_ptr& profile) { respond(profile); },
            respond_with_error(self, respond));
}

void get_profile(diagnostics_ptr self,
                 const authorized<http::agent::profile>& call,
                 const reply_callback& respond) {
  auto& context = *self->state.context;
  if (call.request.kind != http::agent::profile::kind_of::actors)
    start_profiler(self, call, respond);
  else if (call.request.as_text)
    respond(http::render_actor_table(collect_actor_usage(context)));
  else
    respond(http::render_actor_profile(
        collect_actor_usage(context),
        static_cast<wall_ns>(context.wall_ms() * 1'000'000)));
}

// -- reports from all servers -------------------------------------------------

struct report_query {
  std::string target; // the path and query to GET from each server
  std::string token;
  http::report_shape shape = http::report_shape::whole_body;
  bool pretty = false;
};

struct report_collection {
  agent_context_ptr context;
  report_query query;
  reply_callback respond;
  std::vector<http::server_report> reports;
  std::size_t pending = 0;

  void record(std::size_t slot, int status, const std::string& body) {
    auto& report = reports[slot];
    report.responded_unix_ms = context->wall_ms();
    report.status = status;
    report.body = body;
    if (auto cause = context->carrier->last_failure(report.address);
        status == 0 && cause)
      report.body += ": " + cause->text;
    if (--pending == 0)
      respond(http::render_server_reports(reports, query.shape, query.pretty));
  }
};

// Sends the query to all servers of the datacenter, including this one, and
// responds with their responses. Monitoring thus needs to reach only one
// server.
void collect_server_reports(diagnostics_ptr self, const report_query& query,
                            const reply_callback& respond) {
  const auto& context = self->state.context;
  auto leadership = context->published->raft.current_leadership();
  auto& addresses = leadership->peer_addresses;
  if (!context->carrier || addresses.empty())
    return respond(http::render_server_reports({}, query.shape, query.pretty));
  auto collection = std::make_shared<report_collection>(report_collection{
      context, query, respond,
      std::vector<http::server_report>(addresses.size()), addresses.size()});
  for (std::size_t slot = 0; slot < addresses.size(); ++slot) {
    collection->reports[slot].address = addresses[slot];
    collection->reports[slot].requested_unix_ms = context->wall_ms();
    // For this server's own address, the carrier returns the local actor.
    auto server = caf::actor_cast<rpc_server_actor>(context->carrier->reach(
        addresses[slot], rpc_server_name, io::priority::control));
    call_api(self,
             {.receiver = server,
              .unreachable_text = "failed to connect to the server"},
             {.target = query.target,
              .token = query.token,
              .node = context->config().node_name,
              .ticket = self->state.rng.next() | 1},
             [collection, slot](const http::api_response& response) {
               collection->record(slot, response.status, response.body);
             });
  }
}

void get_server_metrics(diagnostics_ptr self,
                        const authorized<http::agent::server_health>& call,
                        const reply_callback& respond) {
  if (call.request.form != http::agent::health_form::own_report)
    return collect_server_reports(
        self,
        {"/v1/operator/servers?local-only=true", call.token,
         http::report_shape::single_element, call.pretty},
        respond);
  with_gauges(
      self,
      [=](gauge_list gauges) {
        auto& context = *self->state.context;
        auto metrics = json_metrics_response(context, std::move(gauges), false);
        respond(http::render_server_metrics(
            context.config().node_name, context.wall_ms(),
            self->state.monitor->uptime(), *metrics->body, call.pretty));
      },
      respond_with_error(self, respond));
}

// A client that has sent no query for this long is no longer listed.
constexpr span watcher_retention = std::chrono::minutes(5);

struct watcher_group {
  /// The lowest index among the blocked queries. If none blocks, the highest
  /// index among the completed queries.
  modify_index index = 0;
  std::uint64_t blocked_queries = 0;
  instant last_completed{};
};

// Groups the queries by client and path.
auto group_watchers(const std::vector<seen_watcher>& queries, instant now) {
  std::map<std::pair<waiting_client, std::string>, watcher_group> groups;
  for (auto& query : queries) {
    if (!query.client || (query.left && now - *query.left > watcher_retention))
      continue;
    // The query string is dropped because it may contain a token.
    auto& url = query.asked->cache_key;
    auto path = http::percent_decode(url.substr(0, url.find('?')));
    auto& group = groups[{*query.client, path.value_or("")}];
    if (!query.left)
      group.index = group.blocked_queries++ == 0
                        ? query.index
                        : std::min(group.index, query.index);
    else if (group.blocked_queries == 0)
      group = {std::max(group.index, query.index), 0,
               std::max(group.last_completed, *query.left)};
  }
  return groups;
}

std::vector<http::watcher_status>
describe_watchers(const agent_context& context,
                  const http::agent::list_watchers& watched,
                  const std::vector<seen_watcher>& queries) {
  auto kind = watched.is_service ? model::query_kind::health_service
                                 : model::query_kind::kv_get;
  auto snapshot = context.published->state.newest();
  auto current_index = storage::index_of(*snapshot, {kind, watched.name});
  auto now = context.time->now();
  std::vector<http::watcher_status> watchers;
  for (auto& [key, group] : group_watchers(queries, now)) {
    auto& [client, path] = key;
    // A query blocks only while its client has seen the current data.
    bool is_blocked = group.blocked_queries > 0;
    watchers.push_back(
        {client.node, client.address, client.name, path, group.blocked_queries,
         is_blocked ? span{} : now - group.last_completed, group.index,
         is_blocked || group.index >= current_index});
  }
  return watchers;
}

// Lists the clients with blocking queries on a key or a service at this
// server, including the queries that client agents have forwarded.
void list_local_watchers(diagnostics_ptr self,
                         const authorized<http::agent::list_watchers>& call,
                         const reply_callback& respond) {
  auto context = self->state.context;
  auto query_actors = context->query_actors();
  PRAETOR_ASSERT(!query_actors.empty());
  auto queries = std::make_shared<std::vector<seen_watcher>>();
  auto pending = std::make_shared<std::size_t>(query_actors.size());
  auto add = [=](const watcher_list& list) {
    queries->insert(queries->end(), list.all.begin(), list.all.end());
    if (--*pending == 0)
      respond(http::render_watchers(
          describe_watchers(*context, call.request, *queries), call.pretty));
  };
  for (auto& actor : query_actors)
    request(self, actor, at::report::value, call.request)
        .then(add, [add](caf::error&) { add({}); });
}

void get_watchers(diagnostics_ptr self,
                  const authorized<http::agent::list_watchers>& call,
                  const reply_callback& respond) {
  if (call.request.local_only)
    return list_local_watchers(self, call, respond);
  auto target = std::string("/v1/operator/watchers?local-only=true&") +
                (call.request.is_service ? "service=" : "key=") +
                http::encode_query(call.request.name);
  collect_server_reports(
      self, {target, call.token, http::report_shape::whole_body, call.pretty},
      respond);
}

void get_problems(diagnostics_ptr self,
                  const authorized<http::agent::problems>& call,
                  const reply_callback& respond) {
  auto& monitor = *self->state.monitor;
  const auto& context = *self->state.context;
  monitor.refresh();
  if (!call.request.of_all)
    return respond(render_own_jobs(context, monitor, call.rights, call.pretty));
  auto lease = self->state.reviews.acquire(call.client());
  if (!lease)
    return respond(
        http::error_reply(429, "failed to review the cluster: the limit of " +
                                   std::to_string(reviews_max) +
                                   " pending reviews is reached; retry later"));
  auto fleet = monitor.fleet().summarize(
      context.time->now(), std::bind_front(may_examine, call.rights));
  for (auto& group : fleet.groups)
    redact(group.problem, call.rights);
  auto finish = [fleet = std::move(fleet), lease, respond,
                 pretty = call.pretty](const auto& findings) {
    respond(findings ? render_fleet(fleet, *findings, pretty)
                     : http::error_reply(500, findings.failure().text));
  };
  auto review = prepare_review(context, monitor, call.rights);
  if (context.loop == nullptr) // a simulated node has no threads
    return finish(review());
  self->state.reviewer.run<std::vector<health::finding>>(
      self, std::move(review), std::move(finish));
}

void schedule_monitor(diagnostics_ptr self) {
  self->state.context->time->remind(self, health_monitor::tick_interval,
                                    at::probe::value);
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
  state.monitor = std::make_unique<health_monitor>(self, state.context,
                                                   state.sources.agent);
  if (state.context->open_api_session) { // without an API, there is no doctor
    state.monitor->start();
    schedule_monitor(self);
  }
  on_metrics_tick(self);
  return {
      api_handler(self, get_self),
      api_handler(self, get_host),
      api_handler(self, get_metrics),
      api_handler(self, get_profile),
      api_handler(self, get_server_metrics),
      api_handler(self, get_watchers),
      api_handler(self, get_problems),
      [=](at::received, const gossip_datagram& report) {
        return gossip_datagram{{},
                               self->state.monitor->on_report(report.bytes)};
      },
      [=](at::probe) {
        self->state.monitor->tick();
        self->state.usage.tick(self, *self->state.context);
        schedule_monitor(self);
      },
      [=](at::report, const pool_event& event) {
        self->state.monitor->on_event(event);
        if (event.pool != wan_pool)
          count_gossip_event(self->state, event);
      },
      [=](at::tick) { on_metrics_tick(self); },
  };
}

} // namespace praetor::actors

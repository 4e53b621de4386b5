// /v1/agent/metrics: what is counted, in Consul's JSON and in the text that
// Prometheus reads. The names are Consul's where it has the same number.

#include "actors/agent/agent.hpp"

#include "actors/base/descriptors.hpp"
#include "actors/base/host_limits.hpp"
#include "actors/runtime/loop_name.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "actors/metrics/process.hpp"
#include "actors/profile/profiler.hpp"
#include "http/json/write.hpp"
#include "http/records/profile.hpp"
#include "http/replies.hpp"
#include "storage/state/member_catalog.hpp"

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <fstream>
#include <map>
#include <unistd.h>
#include <utility>

namespace praetor::actors {
namespace {

using http::json_writer;
using http::rendered_ptr;

struct gauge {
  std::string name; // without the prefix
  std::uint64_t value = 0;
  std::string member = {}; // a label: whom it is about; empty: this agent
};

// For each loop, the time that its thread was on a processor, as the kernel
// counts it, in the order in which they were started. Two answers tell how
// busy a loop was between them.
std::vector<std::uint64_t> read_loop_milliseconds() {
  namespace fs = std::filesystem;
  std::map<unsigned long, std::uint64_t> found;
  std::error_code failed;
  for (fs::directory_iterator at("/proc/self/task", failed), end;
       !failed && at != end; at.increment(failed)) {
    std::string name;
    std::ifstream(at->path() / "comm") >> name;
    std::uint64_t nanoseconds = 0;
    std::ifstream spent(at->path() / "schedstat");
    if (name == io::loop_thread_name && spent >> nanoseconds)
      found[std::strtoul(at->path().filename().c_str(), nullptr, 10)] =
          nanoseconds / 1'000'000;
  }
  std::vector<std::uint64_t> all;
  for (auto& [thread, milliseconds] : found)
    all.push_back(milliseconds);
  return all;
}

std::uint64_t count_checks(const model::local_state& local,
                           std::string_view status) {
  auto all =
      std::count_if(local.checks.begin(), local.checks.end(), [&](auto& one) {
        return one.second.record.status == status;
      });
  return static_cast<std::uint64_t>(all);
}

// Of the main actors on all loops; those with the same name are added up.
std::map<std::string, io::actor_load> all_loads(const agent_state& state) {
  std::map<std::string, io::actor_load> all;
  for (auto* on : state.parts->loops)
    for (auto& [name, load] :
         on == state.parts->where ? on->loads() : on->recent_loads()) {
      all[name].busy += load.busy;
      all[name].waiting += load.waiting;
      all[name].actors += load.actors;
    }
  return all;
}

// What they cost. Two answers tell how busy an actor was between them.
void add_actors(const agent_state& state, std::vector<gauge>& into) {
  for (auto& [name, load] : all_loads(state)) {
    auto busy =
        std::chrono::duration_cast<std::chrono::milliseconds>(load.busy);
    into.push_back({"runtime.actor." + name + ".busy_ms",
                    static_cast<std::uint64_t>(busy.count())});
    into.push_back({"runtime.actor." + name + ".mailbox", load.waiting});
  }
}

// What may run out, or end.
void add_limits(const agent_state& state, std::vector<gauge>& into) {
  auto files = open_descriptors();
  into.push_back({"runtime.descriptors.open", files});
  into.push_back({"runtime.descriptors.max", descriptors_max()});
  if (auto memory = container_memory_max(); memory > 0)
    into.push_back({"runtime.memory_max_bytes", memory});
  auto now = static_cast<std::int64_t>(state.parts->wall_ms() / 1000);
  if (auto end = state.parts->certificate_end(); end > 0)
    into.push_back(
        {"agent.tls.cert.expiry",
         static_cast<std::uint64_t>(std::max<std::int64_t>(0, end - now))});
}

// In the order of their names.
std::vector<gauge> all_gauges(const agent_state& state) {
  using namespace model::check_status;
  auto newest = state.parts->readers->newest();
  auto leads = state.parts->readers->who_leads();
  auto used = storage::evaluate(*newest, {.kind = model::query_kind::usage});
  auto& usage = std::get<model::usage_counts>(used.records);
  auto memory = read_own_memory();
  auto& local = state.local;
  std::uint64_t keys = 0;
  for (auto& shard : newest->shards)
    keys += shard.size();
  std::vector<gauge> all = {
      {"acl.blocked_records", state.blocked.size()},
      {"agent.checks", local.checks.size()},
      {"agent.checks.critical", count_checks(local, critical)},
      {"agent.checks.passing", count_checks(local, passing)},
      {"agent.checks.warning", count_checks(local, warning)},
      {"agent.services", local.services.size()},
      {"raft.applied_index", newest->applied},
      {"raft.is_leader", leads->is_leader ? 1u : 0u},
      {"raft.leader_known", leads->leader_known ? 1u : 0u},
      {"runtime.alloc_bytes", memory.resident_bytes},
      {"runtime.sys_bytes", memory.virtual_bytes},
      {"state.kv_entries", keys},
      {"state.nodes", usage.nodes},
      {"state.service_instances", usage.instances},
      {"state.services", usage.names},
      {"state.sessions", newest->catalog.sessions().size()},
      {"xds.server.streams_rejecting", state.parts->proxies->rejecting()},
  };
  auto disk = state.parts->readers->disk_space();
  if (disk.total > 0) {
    all.push_back({"raft.disk.free_bytes", disk.free});
    all.push_back({"raft.disk.total_bytes", disk.total});
  }
  add_limits(state, all);
  for (auto& [name, count] : state.failures.counts(state.parts->time->now()))
    all.push_back({"serf.member.failures", count, name});
  for (auto& [name, value] : state.parts->measured->held())
    all.push_back({name, value});
  // Raft does not know the members that belong to another cluster.
  if (storage::has_strangers(newest->catalog))
    for (auto& one : all)
      if (one.name == "autopilot.healthy")
        one.value = 0;
  // Of the leader alone: nobody else knows, and an alert takes the maximum.
  if (auto backups = state.parts->backups->load(); backups->last) {
    auto now = static_cast<wall_ns>(state.parts->wall_ms() * 1'000'000);
    all.push_back(
        {"snapshot.backup.age_seconds", age_in_seconds(*backups->last, now)});
    all.push_back({"snapshot.backup.bytes", backups->last->bytes});
  }
  auto busy = read_loop_milliseconds();
  for (std::size_t i = 0; i < busy.size(); ++i)
    all.push_back({"runtime.loop." + std::to_string(i) + ".cpu_ms", busy[i]});
  auto& loops = state.parts->loops;
  for (std::size_t i = 0; i < loops.size(); ++i) {
    auto longest = std::chrono::duration_cast<std::chrono::microseconds>(
        loops[i]->longest_turn());
    all.push_back({"runtime.loop." + std::to_string(i) + ".longest_turn_us",
                   static_cast<std::uint64_t>(longest.count())});
  }
  add_actors(state, all);
  std::sort(all.begin(), all.end(),
            [](auto& a, auto& b) { return a.name < b.name; });
  return all;
}

// The gauges that the rules of the configuration let pass, by their full
// names.
std::vector<gauge> shown_gauges(const agent_state& state) {
  auto& rules = state.parts->facts->config.telemetry;
  std::vector<gauge> shown;
  for (auto& one : all_gauges(state)) {
    auto name = rules.metrics_prefix + "." + one.name;
    if (is_shown(rules, name))
      shown.push_back({name, one.value, one.member});
  }
  return shown;
}

std::vector<metrics_registry::summary>
shown_summaries(const agent_state& state, metric_kind kind, bool ever) {
  auto& rules = state.parts->facts->config.telemetry;
  std::vector<metrics_registry::summary> shown;
  for (auto& one :
       state.parts->measured->all(kind, state.parts->time->now(), ever)) {
    one.name = rules.metrics_prefix + "." + one.name;
    if (is_shown(rules, one.name))
      shown.push_back(std::move(one));
  }
  return shown;
}

// The text format 0.0.4: names have letters, digits and underscores.
std::string begin_prometheus(std::string name, const char* type,
                             std::string& text) {
  for (auto& letter : name)
    if (!std::isalnum(static_cast<unsigned char>(letter)))
      letter = '_';
  text +=
      "# HELP " + name + " " + name + "\n# TYPE " + name + " " + type + "\n";
  return name;
}

std::string escaped_label(const std::string& value) {
  std::string text;
  for (char letter : value) {
    if (letter == '"' || letter == '\\')
      text += '\\';
    text += letter == '\n' ? ' ' : letter;
  }
  return text;
}

void add_process_metrics(std::string& text) {
  for (auto& one : read_process_metrics()) {
    char value[40];
    std::snprintf(value, sizeof value, "%.15g", one.value);
    text += begin_prometheus(one.name, one.type, text) + " " + value + "\n";
  }
}

// `labels` is empty, or like `a="b",c="d"`.
void add_summary(const std::string& name, const std::string& labels,
                 const metrics_registry::summary& timer, std::string& text) {
  for (auto* share : {"0.5", "0.9", "0.99"}) {
    auto value = timer.latest.quantile(std::strtod(share, nullptr));
    text += name + "{" + labels + (labels.empty() ? "" : ",") + "quantile=\"" +
            share + "\"} " + (value ? std::to_string(*value) : "NaN") + "\n";
  }
  auto braced = labels.empty() ? " " : "{" + labels + "} ";
  text += name + "_sum" + braced + std::to_string(timer.total.sum) + "\n" +
          name + "_count" + braced + std::to_string(timer.total.count) + "\n";
}

// The labels of consul.api.http: "GET.v1.kv._" has the path "v1_kv_".
std::string request_labels(std::string route) {
  if (route.ends_with("._"))
    route.pop_back();
  auto method = route.substr(0, route.find('.'));
  route.erase(0, method.size() + 1);
  std::replace(route.begin(), route.end(), '.', '_');
  return "method=\"" + escaped_label(method) + "\",path=\"" + route + "\"";
}

// The timers of all HTTP routes form one metric with labels.
void add_timers(const agent_state& state, std::string& text) {
  constexpr std::string_view route_prefix = "http.";
  auto& rules = state.parts->facts->config.telemetry;
  auto now = state.parts->time->now();
  std::string previous, name;
  for (auto& timer :
       state.parts->measured->all(metric_kind::timer, now, true)) {
    bool is_route = timer.name.starts_with(route_prefix);
    auto full =
        rules.metrics_prefix + "." + (is_route ? "api.http" : timer.name);
    if (!is_shown(rules, full))
      continue;
    if (std::exchange(previous, full) != full)
      name = begin_prometheus(full, "summary", text);
    auto labels =
        is_route ? request_labels(timer.name.substr(route_prefix.size())) : "";
    add_summary(name, labels, timer, text);
  }
}

rendered_ptr render_prometheus(const agent_state& state) {
  std::string text;
  std::string before, name;
  for (auto& one : shown_gauges(state)) {
    // Several members have one name, which is introduced once.
    if (std::exchange(before, one.name) != one.name)
      name = begin_prometheus(one.name, "gauge", text);
    text += name;
    if (!one.member.empty())
      text += "{member=\"" + escaped_label(one.member) + "\"}";
    text += " " + std::to_string(one.value) + "\n";
  }
  for (auto& one : shown_summaries(state, metric_kind::counter, true)) {
    auto name = begin_prometheus(one.name, "counter", text);
    text += name + " " +
            std::to_string(static_cast<std::uint64_t>(one.total.sum)) + "\n";
  }
  add_timers(state, text);
  add_process_metrics(text);
  auto answer = std::make_shared<http::rendered>(*http::text_reply(text));
  answer->content_type = "text/plain; version=0.0.4; charset=utf-8";
  return answer;
}

template <std::size_t N>
void write_real(json_writer& json, const char (&name)[N], double value) {
  json.key(name);
  json.number(value);
}

void write_summaries(json_writer& json,
                     const std::vector<metrics_registry::summary>& all) {
  using seconds = std::chrono::duration<double>;
  json.begin_array();
  for (auto& one : all) {
    auto& recent = one.recent;
    json.begin_object();
    json.field("Name", one.name);
    json.field("Count", recent.count);
    write_real(json, "Rate", recent.sum / seconds(metrics_interval).count());
    write_real(json, "Sum", recent.sum);
    write_real(json, "Min", recent.least);
    write_real(json, "Max", recent.most);
    write_real(json, "Mean", recent.mean());
    write_real(json, "Stddev", recent.deviation());
    json.key("Labels");
    json.raw("{}");
    json.end_object();
  }
  json.end_array();
}

} // namespace

void send_gauges(agent_ptr self) {
  auto& state = self->state;
  auto& parts = *state.parts;
  if (!parts.measured->is_sent())
    return;
  for (auto& one : all_gauges(state))
    parts.measured->set(one.member.empty() ? one.name
                                           : one.name + "." + one.member,
                        static_cast<double>(one.value));
  state.gauges_ticket = state.next_ticket++;
  parts.time->remind(self, gauges_interval, at::expire::value,
                     state.gauges_ticket);
}

namespace {

// For people, the busiest first.
rendered_ptr list_actors(const agent_state& state) {
  using milliseconds = std::chrono::duration<double, std::milli>;
  auto loads = all_loads(state);
  std::vector<std::pair<std::string, io::actor_load>> all(loads.begin(),
                                                          loads.end());
  std::stable_sort(all.begin(), all.end(), [](auto& a, auto& b) {
    return a.second.busy > b.second.busy;
  });
  auto text = "actors: total " + std::to_string(all.size()) + "\n";
  for (auto& [name, load] : all) {
    char line[160];
    std::snprintf(line, sizeof line, "%12.3f ms busy %8zu waiting  %s\n",
                  milliseconds(load.busy).count(), load.waiting, name.c_str());
    text += line;
  }
  auto answer = std::make_shared<http::rendered>(
      *http::error_reply(200, std::move(text)));
  answer->headers = {{"X-Content-Type-Options", "nosniff"}};
  return answer;
}

rendered_ptr render_actors(const agent_state& state, bool as_text) {
  if (as_text)
    return list_actors(state);
  http::profile made;
  made.units = {{"messages_waiting", "count"},
                {"work", "nanoseconds"},
                {"goroutine", "count"}};
  made.began_ns = static_cast<std::int64_t>(state.parts->wall_ms() * 1'000'000);
  made.comments = {"praetor reports its actors in place of goroutines. Client "
                   "connections and health checks are not included."};
  for (auto& [name, load] : all_loads(state)) {
    made.samples.push_back(
        {{made.places.size()},
         {static_cast<std::int64_t>(load.waiting), load.busy.count(),
          static_cast<std::int64_t>(load.actors)}});
    made.places.push_back({0, {{name, name}}});
  }
  return http::profile_reply(made, "goroutine", false);
}

} // namespace

agent_reply show_profile(agent_ptr self, const http::agent::profile& asked) {
  if (asked.kind == http::agent::profile::kind_of::actors)
    return answer_now(self, render_actors(self->state, asked.as_text));
  auto promise = answer_later(self);
  auto done = [promise](const rendered_ptr& answer) mutable {
    promise.deliver(answer);
  };
  auto failed = [promise](caf::error& why) mutable {
    promise.deliver(std::move(why));
  };
  request(self, spawn_profiler(self->system()), at::call::value, asked)
      .then(done, failed);
  return promise;
}

rendered_ptr render_metrics(const agent_state& state,
                            const http::agent::metrics& asked, bool pretty) {
  if (asked.prometheus)
    return render_prometheus(state);
  auto second = std::time(nullptr);
  second -= second % 10; // the intervals of Consul's aggregates
  std::tm parts{};
  gmtime_r(&second, &parts);
  char stamp[40];
  std::strftime(stamp, sizeof stamp, "%Y-%m-%d %H:%M:%S +0000 UTC", &parts);
  std::string body;
  json_writer json(body, pretty);
  json.begin_object();
  json.field("Timestamp", stamp);
  json.key("Gauges");
  json.begin_array();
  for (auto& one : shown_gauges(state)) {
    json.begin_object();
    json.field("Name", one.name);
    json.field("Value", one.value);
    json.key("Labels");
    json.begin_object();
    if (!one.member.empty())
      json.field("member", one.member);
    json.end_object();
    json.end_object();
  }
  json.end_array();
  json.key("Points");
  json.raw("[]");
  json.key("Counters");
  write_summaries(json, shown_summaries(state, metric_kind::counter, false));
  json.key("Samples");
  write_summaries(json, shown_summaries(state, metric_kind::timer, false));
  json.end_object();
  return http::json_reply(std::move(body), pretty);
}

} // namespace praetor::actors

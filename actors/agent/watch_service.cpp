#include "actors/agent/watch_service.hpp"

#include "actors/base/log_line.hpp"
#include "actors/probes/process.hpp"

#include <caf/scoped_actor.hpp>
#include <caf/send.hpp>

#include <algorithm>

namespace praetor::actors {
namespace {

/// A handler may do slow work, but one that hangs holds its watch up; nobody
/// would wait longer for it.
constexpr span handler_time_max = std::chrono::hours(24);

/// What the log shows of a handler's output.
constexpr int handler_output_max = 4096; // as Consul

// Handlers are the operator's own, so they may call where checks may not.
praetor::io::probe_rules_ptr handler_rules() {
  auto rules =
      std::make_shared<praetor::io::probe_rules>(*make_probe_rules({}));
  rules->redirect_other_hosts = true;
  return rules;
}

} // namespace

void watch_service::start(caf::actor_system& system, io::loop& on,
                          const http_services& services) {
  system_ = &system;
  on_ = &on;
  services_ = &services;
  callers_ = std::make_unique<loop_probes>(on, handler_rules());
}

praetor::io::probe
watch_service::start_handler(const watch_definition& watch,
                             const watch_result& news,
                             praetor::io::probe_callback done) {
  if (!watch.callee) {
    praetor::io::process_options how;
    how.args = watch.args;
    how.timeout = handler_time_max;
    how.output_max_size = handler_output_max;
    how.input = news.data + "\n";
    how.variables = {"CONSUL_INDEX=" + news.index};
    return praetor::io::start_process(
        on_->raw(), std::move(how),
        [on = on_, done = std::move(done)](health::probe_result found) {
          done(std::move(found));
          on->drain();
        });
  }
  auto& callee = *watch.callee;
  model::check_definition definition;
  definition.http = callee.path;
  definition.method = callee.method;
  definition.header = callee.header;
  definition.header["Content-Type"] = {"application/json"};
  definition.header["X-Consul-Index"] = {news.index};
  definition.body = news.data + "\n";
  definition.tls_skip_verify = callee.tls_skip_verify;
  health::settings rules;
  rules.timeout = callee.timeout;
  rules.may_call_metadata = true;
  rules.output_max_size = handler_output_max;
  return callers_->start(definition, rules, std::move(done));
}

watch_runner_actor watch_service::spawn(const watch_definition& watch) {
  auto made = std::make_shared<watch_runner_parts>();
  made->watch = watch;
  made->time = on_;
  made->jobs = &services_->readers->source().jobs;
  made->open_session = [this] {
    return io::spawn_on(*system_, on_, http_session, services_);
  };
  made->start_handler = std::bind_front(&watch_service::start_handler, this);
  return io::spawn_on(*system_, on_, watch_runner, std::move(made));
}

void watch_service::configure(const agent_config& config) {
  PRAETOR_ASSERT(system_);
  std::vector<running> now;
  for (auto& text : config.watches) {
    auto watch = parse_watch(text);
    if (!watch) { // which the reading of the configuration would have told
      log::error("agent: failed to start a watch: {}", watch.failure().text);
      continue;
    }
    if (watch->is_old_handler)
      log::warn("agent: The 'handler' field in watches has been deprecated "
                "and replaced with the 'args' field.");
    auto before =
        std::find_if(running_.begin(), running_.end(), [&](auto& one) {
          return one.actor && one.watch == *watch;
        });
    if (before == running_.end())
      now.push_back({*watch, spawn(*watch)});
    else
      now.push_back({*watch, std::exchange(before->actor, nullptr)});
  }
  for (auto& one : running_)
    if (one.actor)
      caf::anon_send(one.actor, at::stop::value);
  running_ = std::move(now);
}

void watch_service::stop(span at_most) {
  for (auto& one : std::exchange(running_, {})) {
    caf::scoped_actor self(*system_);
    self->request(one.actor, at_most, at::stop::value)
        .receive([] {}, [](caf::error&) {});
  }
}

} // namespace praetor::actors

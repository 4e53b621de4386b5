// watch: prints data once, or runs a command on every change of it.

#include "http/records/watch.hpp"
#include "http/cli/child.hpp"
#include "http/cli/commands.hpp"
#include "http/cli/text.hpp"
#include "http/options.hpp"
#include "http/records/watch_changes.hpp"
#include "protocol/base/query_watch.hpp"
#include "protocol/model/records.hpp"

#include <boost/json.hpp>

#include <chrono>
#include <cstdlib>
#include <ostream>
#include <thread>

namespace praetor::http::cli {
namespace {

constexpr watch_timing cli_watch_timing{.retry = std::chrono::seconds(5)};

struct watch_options : watch_query {
  std::string passing;

  void declare(flag_set& to) {
    to.text("type", type,
            "Watch type: key, keyprefix, services, nodes, service, checks or "
            "event. Required.");
    to.text("key", key, "Key to watch, for -type=key.");
    to.text("prefix", prefix, "Key prefix to watch, for -type=keyprefix.");
    to.text("service", service,
            "Service to watch, for -type=service and -type=checks.");
    to.text("state", state, "Check state to watch, for -type=checks.");
    to.text("name", name, "Event name to watch, for -type=event.");
    to.text("passingonly", passing,
            "Set to true to include only instances whose checks are passing, "
            "for -type=service.");
    to.text("filter", filter,
            "Filter expression, for the types services, nodes, service and "
            "checks.");
    to.texts("tag", tags, "Service tag to filter by, for -type=service.");
  }
};

/// The flags that say nothing to a watch of this type, as "[prefix tag]".
std::string strangers(const watch_options& w) {
  struct given {
    const char* name;
    bool is_set;
    std::string_view type;
    std::string_view other = type;
  };
  std::string out = w.filter.empty() || supports_filter(w) ? "" : "filter";
  for (auto& one : {given{"key", !w.key.empty(), "key"},
                    given{"name", !w.name.empty(), "event"},
                    given{"passingonly", !w.passing.empty(), "service"},
                    given{"prefix", !w.prefix.empty(), "keyprefix"},
                    given{"service", !w.service.empty(), "service", "checks"},
                    given{"state", !w.state.empty(), "checks"},
                    given{"tag", !w.tags.empty(), "service"}})
    if (one.is_set && w.type != one.type && w.type != one.other)
      out += (out.empty() ? "" : " ") + std::string(one.name);
  return out.empty() ? out : "[" + out + "]";
}

std::string fault_of(const watch_options& w) {
  // Only configuration files may name these.
  for (auto type : {"connect_roots", "connect_leaf", "agent_service"})
    if (w.type == type)
      return "Type " + w.type + " is not supported in the CLI tool";
  if (auto problem = problem_of(w); !problem.empty())
    return problem;
  if (w.type == "checks" && !w.state.empty() && w.state != "any" &&
      !model::check_status::is_known(w.state))
    return "Unsupported state: " + w.state;
  auto others = strangers(w);
  return others.empty() ? "" : "Invalid parameters: " + others;
}

/// Blocks until the data is newer than `index`, unless that is 0.
api_response query_watched(const client::client& api, const watch_options& w,
                           watch_target& target, modify_index index) {
  while (true) {
    auto question = target.question(w);
    auto asked = api.read(std::move(question.path));
    for (auto& one : question.query)
      asked.query.push_back(std::move(one));
    asked.stop = &stop_requested();
    asked.add_if(index != 0, "index", std::to_string(index));
    auto response = client::to_api_response(api.call(asked));
    if (!target.must_repeat(w, response))
      return response;
  }
}

int run_child(call& c, const child_options& how, const std::string& input,
              modify_index index) {
  auto options = how;
  options.input = input + "\n";
  options.environment = {{"CONSUL_INDEX", std::to_string(index)}};
  auto started = child::start(options);
  if (!started)
    return c.refuse("Error starting handler", started);
  auto ending = started->wait();
  if (!ending.empty())
    return c.refuse("Error executing handler: " + ending);
  return 0;
}

int follow(call& c, client::client& api, const watch_options& w,
           const child_options& how) {
  query_watch watch("watch", cli_watch_timing, [&](const job_status& job) {
    if (job.failures > 0)
      c.refuse(job.name + ": " + job.last_error.text);
  });
  watch_target target;
  watch_changes changes;
  while (!stop_requested()) {
    auto response = query_watched(api, w, target, watch.index());
    if (stop_requested())
      return 0;
    auto data = read_watch_data(w, response);
    std::this_thread::sleep_for(data ? watch.on_success(response.index)
                                     : watch.on_failure(data.failure()));
    auto input = data ? changes.next(w, *data) : std::nullopt;
    if (!input)
      continue;
    if (auto code = run_child(c, how, *input, response.index); code != 0)
      return code;
  }
  return 0;
}

} // namespace

int watch(call& c) {
  watch_options w;
  child_options how;
  w.declare(c.flags);
  c.flags.boolean("shell", how.shell,
                  "Run the command with $SHELL, or /bin/sh if it is unset. "
                  "Defaults to true.");
  if (auto code = c.parse())
    return *code;
  if (w.type.empty())
    return c.misuse("Watch type must be specified");
  auto passing = parse_bool(w.passing);
  if (!w.passing.empty() && !passing)
    return c.refuse(
        "Failed to parse passingonly flag: expected true or false, got \"" +
        w.passing + "\"");
  w.passing_only = passing.value_or(false);
  if (auto problem = fault_of(w); !problem.empty())
    return c.refuse(problem);
  auto* api = c.connect();
  if (api == nullptr)
    return 1;
  if (auto there = api->call_ok({.path = "/v1/agent/self"}); !there)
    return c.refuse("Error querying Consul agent", there);
  if (c.arguments().empty()) {
    watch_target target;
    auto now = read_watch_data(w, query_watched(*api, w, target, 0));
    if (!now)
      return c.refuse("Error querying Consul agent", now);
    return c.say(indented(*now, "    "));
  }
  how.words = c.arguments();
  return follow(c, *api, w, how);
}

} // namespace praetor::http::cli

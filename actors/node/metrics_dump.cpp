// The metrics as SIGUSR1 prints them: one line each, in Consul's format.

#include "actors/node/parts.hpp"

#include "actors/base/log_line.hpp"
#include "http/json/hcl.hpp"

#include <caf/scoped_actor.hpp>
#include <fmt/format.h>

namespace praetor::actors {
namespace {

constexpr span metrics_dump_timeout = std::chrono::seconds(2);

std::string dumped_name(const boost::json::value& metric) {
  std::string name(metric.at("Name").as_string());
  for (auto& label : metric.at("Labels").as_object())
    name += "." + std::string(label.value().as_string());
  return name;
}

// `metrics` is the agent's own response to /v1/agent/metrics.
std::string format_metrics_dump(const boost::json::object& metrics) {
  std::string time(metrics.at("Timestamp").as_string());
  std::string text;
  for (auto& gauge : metrics.at("Gauges").as_array())
    text += fmt::format("[{}][G] '{}': {:.3f}\n", time, dumped_name(gauge),
                        gauge.at("Value").to_number<double>());
  for (auto* kind : {"Counters", "Samples"})
    for (auto& summary : metrics.at(kind).as_array()) {
      text += fmt::format("[{}][{}] '{}': Count: {}", time, kind[0],
                          dumped_name(summary),
                          summary.at("Count").to_number<std::uint64_t>());
      for (auto* field : {"Min", "Mean", "Max", "Stddev", "Sum"})
        if (auto& value = summary.at(field); value.is_number())
          text += fmt::format(" {}: {:.3f}", field, value.to_number<double>());
      text += '\n';
    }
  return text;
}

} // namespace

std::string node::dump_metrics() {
  std::string body;
  caf::scoped_actor self(parts_->system);
  self->request(parts_->serving.own, metrics_dump_timeout, at::call::value,
                http::agent_action{http::agent::metrics{}})
      .receive(
          [&](const http::rendered_ptr& response) {
            if (response->status == 200 && response->body)
              body = *response->body;
          },
          [](caf::error&) {});
  if (auto metrics = http::parse_json_object(body))
    return format_metrics_dump(*metrics);
  log::warn("agent: failed to dump the metrics: the agent did not respond");
  return {};
}

} // namespace praetor::actors

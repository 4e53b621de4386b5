#include "http/records/agent/metrics.hpp"

#include "http/json/write.hpp"
#include "http/records/operator/profile.hpp"
#include "http/replies.hpp"

#include <algorithm>
#include <cctype>
#include <cstdio>
#include <cstdlib>
#include <ctime>

namespace praetor::http {
namespace {

std::string escape_label(const std::string& value) {
  std::string escaped;
  for (char letter : value) {
    if (letter == '"' || letter == '\\')
      escaped += '\\';
    escaped += letter == '\n' ? ' ' : letter;
  }
  return escaped;
}

std::string prometheus_labels(const metric_labels& labels) {
  std::string text;
  for (auto& [name, value] : labels) {
    text += text.empty() ? "" : ",";
    text += name + "=\"" + escape_label(value) + '"';
  }
  return text;
}

void write_labels(json_writer& json, const metric_labels& labels) {
  json.key("Labels");
  json.begin_object();
  for (auto& [name, value] : labels) {
    json.key_text(name);
    json.string(value);
  }
  json.end_object();
}

class prometheus_writer {
public:
  // Starts a metric family, unless the previous sample belongs to it already.
  void family(const std::string& name, const char* type) {
    if (name == family_ && type == type_)
      return;
    family_ = exported_name_ = name;
    type_ = type;
    for (auto& letter : exported_name_)
      if (!std::isalnum(static_cast<unsigned char>(letter)))
        letter = '_';
    text_ += "# HELP " + exported_name_ + " " + exported_name_ + "\n# TYPE " +
             exported_name_ + " " + type + "\n";
  }

  // Adds a sample to the current family. `labels` is empty or like `a="b"`.
  void sample(const std::string& labels, const std::string& value,
              const char* name_suffix = "") {
    text_ += exported_name_ + name_suffix;
    if (!labels.empty())
      text_ += "{" + labels + "}";
    text_ += " " + value + "\n";
  }

  void summary(const metric_series& timer) {
    family(timer.name, "summary");
    auto labels = prometheus_labels(timer.labels);
    for (auto* quantile : {"0.5", "0.9", "0.99"}) {
      auto value = timer.latest.quantile(std::strtod(quantile, nullptr));
      sample(labels + (labels.empty() ? "" : ",") + "quantile=\"" + quantile +
                 "\"",
             value ? std::to_string(*value) : "NaN");
    }
    sample(labels, std::to_string(timer.total.sum), "_sum");
    sample(labels, std::to_string(timer.total.count), "_count");
  }

  const std::string& text() const { return text_; }

private:
  std::string text_;
  std::string family_;
  std::string type_;
  std::string exported_name_; // `family_` with only letters, digits and '_'
};

void write_series(json_writer& json, const std::vector<metric_series>& metrics,
                  span interval) {
  auto write_double = [&](const char* name, double value) {
    json.key_text(name);
    json.number(value);
  };
  auto interval_seconds = std::chrono::duration<double>(interval).count();
  json.begin_array();
  for (auto& series : metrics) {
    auto& recent = series.recent;
    json.begin_object();
    json.field("Name", series.name);
    json.field("Count", recent.count);
    write_double("Rate", recent.sum / interval_seconds);
    write_double("Sum", recent.sum);
    write_double("Min", recent.least);
    write_double("Max", recent.most);
    write_double("Mean", recent.mean());
    write_double("Stddev", recent.deviation());
    write_labels(json, series.labels);
    json.end_object();
  }
  json.end_array();
}

// Consul's timestamp is the start of the current aggregation interval.
std::string format_interval_start(std::int64_t unix_seconds, span interval) {
  std::time_t start =
      unix_seconds - unix_seconds % (interval / std::chrono::seconds(1));
  std::tm calendar{};
  gmtime_r(&start, &calendar);
  char text[40];
  auto size = std::strftime(text, sizeof text, "%Y-%m-%d %H:%M:%S +0000 UTC",
                            &calendar);
  return {text, size};
}

} // namespace

rendered_ptr render_metrics(const metrics_snapshot& metrics, span interval,
                            std::int64_t unix_seconds, bool pretty) {
  std::string body;
  json_writer json(body, pretty);
  json.begin_object();
  json.field("Timestamp", format_interval_start(unix_seconds, interval));
  json.key("Gauges");
  json.begin_array();
  for (auto& gauge : metrics.gauges) {
    json.begin_object();
    json.field("Name", gauge.name);
    json.field("Value", gauge.value);
    write_labels(json, gauge.labels);
    json.end_object();
  }
  json.end_array();
  json.key("Points");
  json.raw("[]");
  json.key("Counters");
  write_series(json, metrics.counters, interval);
  json.key("Samples");
  write_series(json, metrics.timers, interval);
  json.end_object();
  return json_reply(std::move(body), pretty);
}

rendered_ptr render_prometheus(const metrics_snapshot& metrics,
                               const std::vector<process_value>& process) {
  prometheus_writer writer;
  for (auto& gauge : metrics.gauges) {
    writer.family(gauge.name, "gauge");
    writer.sample(prometheus_labels(gauge.labels), std::to_string(gauge.value));
  }
  for (auto& counter : metrics.counters) {
    writer.family(counter.name, "counter");
    writer.sample(
        {}, std::to_string(static_cast<std::uint64_t>(counter.total.sum)));
  }
  for (auto& timer : metrics.timers)
    writer.summary(timer);
  for (auto& metric : process) {
    char value[40];
    std::snprintf(value, sizeof value, "%.15g", metric.value);
    writer.family(metric.name, metric.type.c_str());
    writer.sample({}, value);
  }
  auto response = std::make_shared<rendered>(*text_reply(writer.text()));
  response->content_type = "text/plain; version=0.0.4; charset=utf-8";
  return response;
}

rendered_ptr render_actor_table(std::vector<actor_usage> actors) {
  using milliseconds = std::chrono::duration<double, std::milli>;
  std::stable_sort(actors.begin(), actors.end(),
                   [](auto& a, auto& b) { return a.busy > b.busy; });
  auto text = "actors: total " + std::to_string(actors.size()) + "\n";
  for (auto& actor : actors) {
    char line[160];
    std::snprintf(line, sizeof line, "%12.3f ms busy %8zu waiting  %s\n",
                  milliseconds(actor.busy).count(), actor.queued_messages,
                  actor.name.c_str());
    text += line;
  }
  auto response =
      std::make_shared<rendered>(*error_reply(200, std::move(text)));
  response->headers = {{"X-Content-Type-Options", "nosniff"}};
  return response;
}

rendered_ptr render_actor_profile(const std::vector<actor_usage>& actors,
                                  wall_ns now) {
  profile pprof;
  pprof.units = {{"messages_waiting", "count"},
                 {"work", "nanoseconds"},
                 {"goroutine", "count"}};
  pprof.began_ns = now;
  pprof.comments = {"praetor reports its actors in place of goroutines. Client "
                    "connections and health checks are not included."};
  for (auto& actor : actors) {
    pprof.samples.push_back(
        {{pprof.places.size()},
         {static_cast<std::int64_t>(actor.queued_messages), actor.busy.count(),
          static_cast<std::int64_t>(actor.instances)}});
    pprof.places.push_back({0, {{actor.name, actor.name}}});
  }
  return profile_reply(pprof, "goroutine", false);
}

} // namespace praetor::http

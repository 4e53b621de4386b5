#include "http/records/agent/reports.hpp"

#include "http/json/write.hpp"
#include "http/replies.hpp"

namespace praetor::http {
namespace {

std::string_view report_json(const server_report& report, report_shape shape) {
  std::string_view body = report.body;
  if (report.status != 200)
    return "null";
  if (shape == report_shape::whole_body)
    return body;
  auto open = body.find('[');
  auto close = body.rfind(']');
  bool is_array = close != body.npos && open < close;
  return is_array ? body.substr(open + 1, close - open - 1) : "null";
}

} // namespace

rendered_ptr render_server_reports(const std::vector<server_report>& reports,
                                   report_shape shape, bool pretty) {
  std::string body;
  json_writer json(body, pretty);
  json.begin_array();
  for (auto& report : reports) {
    json.begin_object();
    json.field("Address", report.address);
    json.field("AskedUnixMs", report.requested_unix_ms);
    json.field("AnsweredUnixMs", report.responded_unix_ms);
    json.field("Status", report.status);
    json.field("Error", report.status == 200 ? "" : report.body);
    json.key("Report");
    json.raw(report_json(report, shape));
    json.end_object();
  }
  json.end_array();
  return json_reply(std::move(body), pretty);
}

rendered_ptr render_server_metrics(const std::string& node_name,
                                   std::uint64_t unix_ms, span uptime,
                                   const std::string& metrics_json,
                                   bool pretty) {
  std::string body;
  json_writer json(body, pretty);
  json.begin_array();
  json.begin_object();
  json.field("Name", node_name);
  json.field("UnixMs", unix_ms);
  json.field("UptimeSeconds",
             static_cast<std::uint64_t>(uptime / std::chrono::seconds(1)));
  json.key("Metrics");
  json.raw(metrics_json);
  json.end_object();
  json.end_array();
  return json_reply(std::move(body), pretty);
}

rendered_ptr render_watchers(const std::vector<watcher_status>& watchers,
                             bool pretty) {
  std::string body;
  json_writer json(body, pretty);
  json.begin_array();
  for (auto& watcher : watchers) {
    json.begin_object();
    json.field("Node", watcher.node);
    json.field("Address", watcher.address);
    json.field("Client", watcher.client_name);
    json.field("Path", watcher.path);
    json.field("Waiting", watcher.blocked_queries);
    json.field("AwaySeconds", watcher.idle_for / std::chrono::seconds(1));
    json.field("Index", watcher.index);
    json.field("UpToDate", watcher.is_up_to_date);
    json.end_object();
  }
  json.end_array();
  return json_reply(std::move(body), pretty);
}

} // namespace praetor::http

#include "actors/agent/diagnostics/health_responses.hpp"

#include "actors/agent/diagnostics/cluster_review.hpp"
#include "http/json/write.hpp"
#include "http/replies.hpp"
#include "protocol/base/wall_time.hpp"
#include "protocol/doctor/diagnosis.hpp"

namespace praetor::actors {
namespace {

void write_name_list(http::json_writer& json,
                     const std::vector<std::string>& names) {
  json.begin_array();
  for (const auto& name : names)
    json.string(name);
  json.end_array();
}

void write_problem_group(http::json_writer& json,
                         const health::problem_group& group) {
  json.begin_object();
  json.field("Level", std::string_view(to_text(group.problem.level)));
  json.field("Check", group.problem.check);
  json.field("What", group.problem.what);
  json.field("Advice", group.problem.advice);
  json.field("Seconds", group.problem.seconds);
  json.field("Subject", group.problem.subject);
  json.field("Detail", group.problem.detail);
  json.key("Nodes");
  write_name_list(json, group.nodes);
  json.end_object();
}

} // namespace

http::rendered_ptr render_own_jobs(const agent_context& context,
                                   const health_monitor& monitor,
                                   const model::rights& rights, bool pretty) {
  auto timestamp = [&](const std::optional<instant>& time) {
    if (!time)
      return std::string();
    auto age = (context.time->now() - *time) / std::chrono::seconds(1);
    return format_time(context.unix_seconds() - age);
  };
  std::string body;
  http::json_writer json(body, pretty);
  json.begin_object();
  json.field("Node", context.node_name());
  json.field("ReportedLeader", monitor.reported_leader());
  const auto& config = context.config();
  json.field("Enrolled", monitor.is_enrolled());
  json.field("RemotePrimary", config.primary_datacenter == config.datacenter
                                  ? ""
                                  : config.primary_datacenter);
  json.key("Jobs");
  json.begin_array();
  for (const auto& job : current_jobs(context)) {
    json.begin_object();
    json.field("Name", job.name);
    json.field("LastSuccess", timestamp(job.last_success));
    json.field("FailingSince", timestamp(job.failing_since));
    json.field("LastError", job.last_error);
    json.end_object();
  }
  json.end_array();
  json.key("Problems");
  json.begin_array();
  for (auto problem : monitor.problems()) {
    redact(problem, rights);
    write_problem_group(json, {problem, {context.node_name()}});
  }
  json.end_array();
  json.end_object();
  return http::json_reply(std::move(body), pretty);
}

http::rendered_ptr render_fleet(const health::fleet_summary& fleet,
                                const std::vector<health::finding>& findings,
                                bool pretty) {
  std::string body;
  http::json_writer json(body, pretty);
  json.begin_object();
  json.field("Examined", fleet.examined);
  json.field("FilteredByACLs", fleet.is_filtered);
  json.key("Older");
  write_name_list(json, fleet.older);
  json.key("Pending");
  write_name_list(json, fleet.pending);
  json.key("Silent");
  write_name_list(json, fleet.silent);
  json.key("Problems");
  json.begin_array();
  for (const auto& group : fleet.groups)
    write_problem_group(json, group);
  json.end_array();
  json.key("Findings");
  json.begin_array();
  for (const auto& finding : findings) {
    json.begin_object();
    json.field("Level", std::string_view(to_text(finding.level)));
    json.field("Check", finding.check);
    json.field("What", finding.what);
    json.field("Advice", finding.advice);
    json.key("Nodes");
    write_name_list(json, finding.hosts);
    json.key("Services");
    write_name_list(json, finding.services);
    json.end_object();
  }
  json.end_array();
  json.end_object();
  return http::json_reply(std::move(body), pretty);
}

} // namespace praetor::actors

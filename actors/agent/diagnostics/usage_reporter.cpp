#include "actors/agent/diagnostics/usage_reporter.hpp"

#include "actors/agent/context.hpp"
#include "actors/runtime/api_client.hpp"
#include "http/records/operator/client_usage.hpp"
#include "protocol/base/stagger.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

// It grows to 70 s for 5,000 agents.
constexpr span usage_report_interval = std::chrono::seconds(10);

constexpr job_kind usage_report_job{
    .name = "usage-report",
    .problem = "Failed to report the busiest clients to a server",
    .advice = "Check that the agent token has node:write for its node.",
    .level = health::severity::note};

bool is_worth_reporting(const usage_row& row) {
  constexpr std::uint64_t requests_min = 100;
  constexpr std::uint64_t cpu_ns_min = 1'000'000'000;
  constexpr std::uint64_t bytes_min = 16U << 20U;
  return row.counts.requests + row.counts.dns_queries >= requests_min ||
         row.counts.cpu_ns >= cpu_ns_min ||
         row.counts.bytes + row.memory_bytes >= bytes_min;
}

} // namespace

void usage_reporter::tick(caf::scheduled_actor* self,
                          const agent_context& agent) {
  auto now = agent.time->now();
  if (!agent.usage || agent.config().server || now < due_)
    return;
  due_ = now + scaled_period(usage_report_interval,
                             agent.published->gossip.lan_members.load());
  if (std::ranges::none_of(merge_usage(agent.usage->collect()),
                           is_worth_reporting)) {
    agent.published->jobs.forget(usage_report_job);
    return;
  }
  call_api(self, {agent.cluster},
           {.method = "PUT",
            .target = http::node_usage_path,
            .token = agent.agent_token(),
            .node = agent.node_name(),
            .body = http::write_node_usage(agent.usage->collect(true), "cpu",
                                           reported_rows_max)},
           [shared = agent.published](const http::api_response& response) {
             if (response.is_ok())
               shared->jobs.succeed(usage_report_job);
             else
               shared->jobs.fail(usage_report_job, response.body);
           });
}

} // namespace praetor::actors

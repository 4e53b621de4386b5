#include "actors/agent/diagnostics/self_checks.hpp"

#include "actors/agent/diagnostics/floor_check.hpp"
#include "actors/agent/mesh/authority.hpp"
#include "actors/base/descriptors.hpp"
#include "actors/base/host_limits.hpp"
#include "actors/base/lab_machine.hpp"
#include "actors/base/log_file.hpp"
#include "actors/base/log_queue.hpp"
#include "actors/messages/common_jobs.hpp"
#include "actors/metrics/process.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/doctor/diagnosis.hpp"
#include "storage/state/clients/limits.hpp"
#include "storage/state/peering/table.hpp"

#include <fcntl.h>

namespace praetor::actors {
namespace {

constexpr job_kind log_file_job{
    .name = "log-file",
    .problem = "Failed to write the log file",
    .advice = "Check the free space and the disk of log_file.",
    .grace = {}};
constexpr job_kind log_output_job{
    .name = "log-output",
    .problem = "Failed to write the log",
    .advice = "Check the program or the disk that receives the log.",
    .grace = {}};
constexpr job_kind raft_log_job{
    .name = "raft-log",
    .problem = "Failed to write the Raft log",
    .advice = "Free up space on the disk of data_dir, or check that disk for "
              "errors. Do not delete files in data_dir.",
    .level = health::severity::error,
    .grace = std::chrono::seconds(3)};
constexpr job_kind raft_snapshot_job{
    .name = "raft-snapshot",
    .problem = "Failed to write a Raft snapshot",
    .advice =
        "Check the log. The disk needs space for another copy of the state.",
    .grace = {}};
constexpr job_kind peering_stream_job{
    .name = "peering",
    .problem = "A peering is down",
    .advice = "For the cause, run: praetor peering read -name=NAME",
    .level = health::severity::error,
    .is_leader_only = true};

void report_job_state(job_board& jobs, const job_kind& kind, bool is_failing,
                      const std::string& cause) {
  if (is_failing)
    jobs.fail(kind, cause);
  else
    jobs.succeed(kind);
}

void poll_peerings(const shared_state& shared) {
  auto state = shared.state.newest();
  if (!state->peerings || !shared.raft.is_leader())
    return shared.jobs.forget(peering_stream_job);
  std::string names;
  for (const auto& peer : storage::all_peers(*state))
    if (peer->peering->state == model::peering_state::failing)
      names += (names.empty() ? "" : ", ") + peer->peering->name;
  report_job_state(shared.jobs, peering_stream_job, !names.empty(), names);
}

// Counting takes long with many connections, so a sample decides whether the
// limit can be near.
health::usage descriptor_usage() {
  constexpr std::uint64_t samples = 16;
  auto limit = std::min<std::uint64_t>(descriptors_max(), INT32_MAX);
  std::uint64_t open = 0;
  for (std::uint64_t i = 0; i < samples; ++i)
    if (::fcntl(static_cast<int>(limit * i / samples), F_GETFD) >= 0)
      ++open;
  if (open <= samples / 2)
    return {};
  auto count = open_descriptors(); // which needs a descriptor itself
  return {count == 0 ? limit : count, limit};
}

const char* raft_log_shortage() {
  // Counting needs a descriptor itself.
  return open_descriptors() == 0 ? "no file descriptor is left"
                                 : "the disk is full";
}

} // namespace

std::vector<job_record> current_jobs(const agent_context& context) {
  std::vector<job_record> records;
  auto collect = [&](job_board& board) {
    if (!context.published->raft.is_leader())
      board.forget_leader_jobs();
    board.advance(context.time->now());
    std::ranges::move(board.records(), std::back_inserter(records));
  };
  collect(context.published->jobs);
  // Simulated nodes share their process.
  if (context.open_api_session && own_lab_machine == nullptr)
    collect(process_jobs());
  return records;
}

health::agent_problem problem_of(const job_record& job, instant now) {
  std::string what = job.kind.problem;
  std::string advice = job.kind.advice;
  if (what.empty())
    what = "The background job " + job.name + " is failing";
  if (advice.empty())
    advice = "Check that agent's log.";
  auto seconds =
      (now - job.failing_since.value_or(now)) / std::chrono::seconds(1);
  return {job.kind.level, job.name, what + " on {hosts}: " + job.last_error,
          advice, static_cast<std::uint64_t>(std::max<span::rep>(seconds, 1))};
}

void poll_job_states(const agent_context& context) {
  auto& jobs = context.published->jobs;
  jobs.report(log_file_job, last_log_file_write());
  jobs.report(log_output_job, log_output_status());
  if (!context.config().server)
    return;
  const auto& disk = context.published->disk;
  report_job_state(jobs, raft_log_job, disk.is_full() || disk.is_stalled(),
                   disk.is_full() ? raft_log_shortage() : "a write is stalled");
  report_job_state(jobs, raft_snapshot_job, disk.is_snapshot_failing(),
                   "the Raft log keeps growing");
  poll_peerings(*context.published);
  poll_floors(*context.published);
  for (const auto& job : jobs.records())
    if (job.failing_since && job.name == bootstrap_entries_job.name &&
        !lacks_bootstrap_entry(context, job.instance))
      jobs.succeed(bootstrap_entries_job, job.instance);
}

agent_problems find_host_problems(const agent_context& context,
                                  std::int64_t clock_ahead_ms) {
  health::agent_facts facts;
  facts.name = health::hosts_marker;
  if (own_lab_machine == nullptr) {
    facts.descriptors = descriptor_usage();
    if (auto limit = container_memory_max(); limit > 0)
      facts.memory = {read_own_memory().resident_bytes, limit};
  }
  if (auto expiry = context.certificate_expiry(); expiry > 0)
    facts.certificate_seconds = expiry - context.unix_seconds();
  std::vector<health::finding> findings;
  health::judge_host(facts, findings);
  if (!context.config().server) // doctor compares the servers' clocks itself
    health::judge_clock(facts.name, clock_ahead_ms, findings);
  agent_problems problems;
  for (const auto& found : findings)
    problems.push_back({found.level, found.check, found.what, found.advice});
  return problems;
}

agent_problems find_proxy_problems(const agent_context& context) {
  // One setting may concern many proxies.
  std::map<std::string, std::vector<std::string>> by_reason;
  for (const auto& [id, proxy] : context.proxies->by_id())
    if (!proxy.refusal.empty())
      by_reason[without_secrets(proxy.refusal)].push_back(
          id + " on " + std::string(health::hosts_marker));
  agent_problems problems;
  for (const auto& [reason, names] : by_reason)
    problems.push_back({health::severity::error, "proxies",
                        "The proxy configuration of " + health::listed(names) +
                            " could not be fully applied: " + reason,
                        "Correct or remove that setting."});
  return problems;
}

// It names no client, because agent:read is enough to see it.
agent_problems find_client_limits(const agent_context& context) {
  auto state = context.published->state.newest();
  auto count = storage::client_limits_of(*state).records.size();
  if (count == 0)
    return {};
  return {{health::severity::note, "client-limits",
           "An operator has limited the rate of " + std::to_string(count) +
               (count == 1 ? " client" : " clients") + " on {hosts}.",
           "To see the limits and when they expire, run: praetor operator "
           "clients"}};
}

// The servers' settings decide what the cluster accepts.
agent_problems find_security_gaps(const agent_config& config,
                                  bool encrypts_gossip) {
  const auto& address = config.addresses.advertise;
  if (!config.server || address.starts_with("127.") || address == "::1")
    return {};
  agent_problems gaps;
  auto note = [&](const std::string& gap, const char* advice) {
    gaps.push_back({health::severity::note, "security",
                    gap + " on {hosts}, on a non-loopback address.", advice});
  };
  const char* use_tls =
      "Give the agents certificates, then set verify_outgoing and "
      "verify_incoming. Follow the order in docs/by-hand.md.";
  if (config.acl.enabled && !config.tls.rpc.verify_incoming)
    gaps.push_back({health::severity::error, "security",
                    "ACLs are enabled, but RPC does not require TLS on "
                    "{hosts}: any host can join as a server and receive all "
                    "data.",
                    use_tls});
  else if (!config.tls.rpc.verify_incoming || !config.tls.verify_outgoing)
    note("RPC does not require TLS", use_tls);
  else if (!config.tls.verify_server_hostname)
    note("Any agent's certificate is accepted as a server's",
         "Set verify_server_hostname on all agents.");
  if (!encrypts_gossip || !config.encryption.verify_incoming)
    note("Gossip encryption is not enforced",
         "Create a key with 'praetor keygen', and roll it out as described in "
         "docs/by-hand.md.");
  if (!config.acl.enabled)
    note("ACLs are disabled", "Enable them as described in docs/by-hand.md.");
  else if (config.acl.default_policy == "allow")
    note("ACLs allow requests without a token",
         "Give all clients tokens, then set acl.default_policy to deny.");
  return gaps;
}

} // namespace praetor::actors

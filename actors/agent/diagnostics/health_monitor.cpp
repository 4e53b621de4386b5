#include "actors/agent/diagnostics/health_monitor.hpp"

#include "actors/agent/diagnostics/token_checks.hpp"
#include "actors/base/symptoms.hpp"
#include "actors/gossip/member_tags.hpp"
#include "actors/messages/common_jobs.hpp"
#include "actors/runtime/cached_time.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/doctor/diagnosis.hpp"
#include "protocol/doctor/empty_lookups.hpp"

#include <caf/send.hpp>

namespace praetor::actors {
namespace {

constexpr span host_check_interval = std::chrono::seconds(5);

// `fit_advice` supplies the advice of these two.
constexpr job_kind client_rpc_job{
    .name = "rpc",
    .problem = "RPCs fail, so the catalog has outdated health for the services",
    .level = health::severity::error,
    .grace = std::chrono::seconds(2)};
constexpr job_kind server_rpc_job{.name = "server-rpc",
                                  .problem = "RPCs to a live server fail"};
constexpr job_kind wan_members_job{
    .name = "wan",
    .problem = "Servers of other datacenters are unreachable",
    .advice = "Start them, or check the WAN gossip port, advertise_addr_wan "
              "and advertise_ports_wan. If one is permanently gone, run: "
              "praetor force-leave -wan NODE.DC",
    .grace = {}};
constexpr job_kind health_report_job{
    .name = "health-report",
    .problem = "Failed to send the health report to a server",
    .advice =
        "Allow TCP to the servers' gossip port, and check the gossip key.",
    .grace = std::chrono::seconds(30),
    .must_recur = true};

bool is_live_after(const gossip::member_change& change) {
  return change.what != gossip::change::reaped &&
         change.who.status == gossip::member_status::alive;
}

// A job puts what has failed in front of the cause.
bool is_caused_by_no_server(std::string_view text) {
  constexpr std::string_view separator = ": ";
  for (std::size_t at = 0; !is_no_server(text);
       text.remove_prefix(at + separator.size()))
    if (at = text.find(separator); at == std::string_view::npos)
      return false;
  return true;
}

} // namespace

health_monitor::health_monitor(caf::scheduled_actor* self,
                               agent_context_ptr context, agent_actor agent)
    : self_(self), context_(std::move(context)), agent_(std::move(agent)),
      schedule_(context_->seed), started_(context_->time->now()) {}

void health_monitor::start() {
  if (!context_->config().server)
    return;
  caf::anon_send(context_->lan, at::publish::value,
                 caf::actor_cast<report_receiver_actor>(self_->ctrl()));
  if (context_->wan)
    caf::anon_send(context_->wan, at::subscribe::value,
                   caf::actor_cast<gossip_listener_actor>(self_->ctrl()));
  request(self_, context_->lan, at::read::value)
      .then(
          [this](const gossip_members_ptr& pool) {
            encrypts_gossip_ = pool->encrypted;
          },
          [](caf::error&) {}); // the node is stopping
}

void health_monitor::on_event(const pool_event& event) {
  const auto* change = std::get_if<gossip::member_change>(&event.what);
  if (change == nullptr)
    return;
  if (event.pool == wan_pool)
    return on_wan_change(*change);
  const auto& member = change->who;
  auto now = context_->time->now();
  const bool is_live = is_live_after(*change);
  const bool has_reports = !tag(member, health::reports_tag).empty();
  if (is_live && context_->config().server)
    fleet_.add_member(member.name, tag(member, "id"), has_reports, now);
  else
    fleet_.remove_member(member.name);
  const bool is_peer =
      is_live && is_server(member) && member.name != context_->node_name();
  if (servers_.erase(member.name) > 0 && !(is_peer && has_reports)) {
    schedule_.remove_server(member.name);
    sizes_.remove(member.name);
    context_->published->jobs.succeed(health_report_job, member.name);
  }
  if (is_peer)
    servers_[member.name] = {member.at, record_of(member).address};
  if (is_peer && has_reports)
    schedule_.add_server(member.name, now);
}

void health_monitor::on_wan_change(const gossip::member_change& change) {
  const auto& member = change.who;
  if (tag(member, "dc") == context_->config().datacenter)
    return;
  wan_servers_.erase(member.name);
  failed_wan_servers_.erase(member.name);
  if (is_live_after(change))
    wan_servers_[member.name] = {member.at, record_of(member).address};
  else if (change.what == gossip::change::failed)
    failed_wan_servers_.insert(member.name);
  auto& jobs = context_->published->jobs;
  if (failed_wan_servers_.empty())
    return jobs.succeed(wan_members_job);
  jobs.fail(wan_members_job, health::listed({failed_wan_servers_.begin(),
                                             failed_wan_servers_.end()}));
}

// Returns the first failure, or an empty string.
std::string health_monitor::connection_failure() const {
  if (context_->carrier == nullptr)
    return {};
  for (const auto* pool : {&servers_, &wan_servers_})
    for (const auto& [name, server] : *pool)
      if (auto cause = context_->carrier->last_failure(server.rpc))
        return (name + " at " + server.rpc + ": ").append(cause->text);
  return {};
}

// The transport keeps its connections open, so a healthy agent needs no probes.
void health_monitor::check_server_connections() {
  auto& jobs = context_->published->jobs;
  auto failure = connection_failure();
  if (context_->config().server)
    return failure.empty() ? jobs.succeed(server_rpc_job)
                           : jobs.fail(server_rpc_job, failure);
  if (failure.empty() && !servers_.empty() && !is_cut_off_)
    jobs.succeed(client_rpc_job);
  else if (context_->time->now() >= next_probe_)
    probe_servers();
}

void health_monitor::probe_servers() {
  next_probe_ = instant::max();
  call_api(self_, {context_->cluster},
           {.target = "/v1/status/leader",
            .token = {},
            .node = context_->node_name()},
           [this](const http::api_response& response) {
             auto& jobs = context_->published->jobs;
             auto now = context_->time->now();
             next_probe_ = now + schedule_.interval() / 20;
             const bool was_cut_off =
                 std::exchange(is_cut_off_, is_no_server(response.body));
             if (is_cut_off_)
               return jobs.fail(client_rpc_job, response.body);
             jobs.succeed(client_rpc_job);
             if (was_cut_off && next_sync_)
               next_sync_ = now;
           });
}

void health_monitor::run_periodic_checks() {
  auto now = context_->time->now();
  if (is_cut_off_ || context_->published->shutdown.is_leaving())
    return;
  // Otherwise the catalog would stay outdated for a minute after a repair.
  if (next_sync_ && now >= *next_sync_) {
    next_sync_.reset();
    caf::anon_send(agent_, at::sync::value);
  }
  if (context_->access == nullptr)
    return;
  auto tokens = context_->tokens->now();
  if (tokens == checked_tokens_ && now < next_token_check_)
    return;
  checked_tokens_ = tokens;
  if (context_->access->rules().asks_others)
    next_token_check_ = now + schedule_.staggered_interval();
  check_own_tokens(self_, context_);
}

void health_monitor::collect_symptoms() {
  const auto now = context_->time->now();
  auto collected = symptoms::collect(
      context_->loop ? io::cached_time(*context_->loop) : instant());
  requests_.add(collected.requests, now);
  for (auto& sample : collected.links)
    observer_.add_link(std::move(sample), now);
  for (auto& id : collected.expired_instances) {
    observer_.add_expired_instance(std::move(id), now);
    schedule_.on_change(now);
  }
  const auto raft = context_->published->raft.current_leadership();
  observer_.on_terms(raft->in_term, raft->transfer_term);
  if (raft->leader_known)
    observer_.add_first_term(raft->in_term);
}

void health_monitor::collect_problems() {
  collect_symptoms();
  poll_job_states(*context_);
  auto now = context_->time->now();
  if (now >= next_host_check_) {
    next_host_check_ = now + host_check_interval;
    context_->report_tls_files(context_->unix_seconds());
    host_problems_ = find_host_problems(*context_, schedule_.clock_ahead_ms());
  }
  auto found = find_proxy_problems(*context_);
  found.insert(found.end(), host_problems_.begin(), host_problems_.end());
  auto gaps = find_security_gaps(*context_->current_config(), encrypts_gossip_);
  found.insert(found.end(), gaps.begin(), gaps.end());
  std::ranges::move(find_client_limits(*context_), std::back_inserter(found));
  std::ranges::move(check_client_tokens(self_, context_, schedule_.interval()),
                    std::back_inserter(found));
  std::set<std::string> seen;
  auto jobs = current_jobs(*context_);
  now = context_->time->now(); // not before the time of any record
  for (const auto& job : jobs) {
    if (job.name == anti_entropy_job.name)
      next_sync_ = job.failing_since
                       ? std::optional(next_sync_.value_or(
                             now + schedule_.staggered_interval()))
                       : std::nullopt;
    const bool is_consequence = is_cut_off_ &&
                                job.name != client_rpc_job.name &&
                                is_caused_by_no_server(job.last_error);
    if (job.is_problem(now) && !is_consequence &&
        seen.insert(job.name + job.last_error).second) {
      found.push_back(problem_of(job, now));
      // Both errors begin with the name of the server.
      if (job.name == server_rpc_job.name || job.name == health_report_job.name)
        found.back().subject =
            job.last_error.substr(0, job.last_error.find_first_of(": "));
    }
  }
  std::ranges::move(requests_.problems(context_->node_name(), now),
                    std::back_inserter(found));
  // These cause the host's other problems, whose advice would mislead.
  for (const std::string_view cause : {"revoked", "enrollment-unknown"})
    if (std::ranges::count(found, cause, &health::agent_problem::check) > 0)
      std::erase_if(found,
                    [&](const auto& other) { return other.check != cause; });
  for (auto& problem : found)
    fit_advice(problem, is_enrolled() ? health::host_setup::enrolled
                                      : health::host_setup::manual);
  found = health::bound_problems(std::move(found));
  if (found != problems_)
    schedule_.on_change(now);
  problems_ = std::move(found);
  fleet_.accept(own_report(), now);
}

void health_monitor::refresh() {
  next_host_check_ = {};
  collect_problems();
}

void health_monitor::tick() {
  check_server_connections();
  run_periodic_checks();
  collect_problems();
  schedule_.set_pool_size(context_->published->gossip.lan_members);
  for (const auto& server : schedule_.take_due(context_->time->now()))
    send_report(server);
}

health::agent_report health_monitor::own_report() const {
  auto seen = observer_.current(context_->time->now());
  for (auto& server : sizes_.blocked())
    seen.links.insert(seen.links.begin(),
                      {std::move(server), health::link_fault::size});
  return {context_->node_name(), context_->info->node.id, problems_,
          std::move(seen)};
}

void health_monitor::send_report(const std::string& server) {
  auto on_response = [this, server](const gossip_answer& response) {
    const auto* failure = std::get_if<gossip::exchange_failure>(&response.what);
    auto receipt =
        failure != nullptr
            ? std::nullopt
            : health::decode_receipt(std::get<std::string>(response.what));
    schedule_.on_response(server, receipt, context_->time->now(),
                          context_->wall_ms());
    for (const auto& due : sizes_.on_response(server, receipt.has_value()))
      schedule_.add_server(due, context_->time->now());
    auto& jobs = context_->published->jobs;
    if (receipt || !servers_.contains(server))
      return jobs.succeed(health_report_job, server);
    jobs.fail(health_report_job,
              server + ": " +
                  (failure != nullptr ? failure->text : "invalid receipt"),
              server);
  };
  const auto size =
      sizes_.next(server, context_->time->now(), schedule_.interval());
  request(self_, context_->lan, at::publish::value,
          gossip_datagram{servers_.at(server).gossip,
                          health::encode_report(own_report(), size)})
      .then(on_response, [](caf::error&) {}); // the node is stopping
}

std::string health_monitor::on_report(std::string_view bytes) {
  auto report = health::decode_report(bytes);
  if (report && servers_.contains(report->node)) {
    for (auto term : report->seen.transfer_terms)
      observer_.add_transfer_term(term);
    // A starting server rejects the transfers of terms that it has not reached.
    if (observer_.first_term() > 0)
      observer_.add_first_term(report->seen.first_term);
  }
  if (!report || report->node == context_->node_name() ||
      !fleet_.accept(*std::move(report), context_->time->now()))
    return {};
  auto receipt =
      health::encode_receipt({context_->wall_ms(), fleet_.interval(),
                              context_->published->raft.is_leader()});
  if (bytes.size() >= health::padded_report_bytes)
    receipt.resize(health::padded_report_bytes);
  return receipt;
}

} // namespace praetor::actors

#include "actors/gossip/prober_health.hpp"

#include "actors/base/symptoms.hpp"
#include "actors/gossip/member_tags.hpp"
#include "actors/messages/job_board.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "protocol/base/error_hints.hpp"
#include "protocol/doctor/agent_report.hpp"
#include "protocol/doctor/links.hpp"

namespace praetor::actors {
namespace {

constexpr span health_report_timeout = std::chrono::seconds(10);
// A small report follows a large one that has failed.
constexpr span large_report_timeout = std::chrono::seconds(3);
constexpr std::size_t pending_reports_max = 256;
constexpr std::uint64_t blocked_udp_probes = 3;

constexpr job_kind gossip_udp_job{
    .name = "gossip-udp",
    .problem = "Gossip over UDP is blocked",
    .advice = "Allow UDP in both directions on the gossip port (ports.serf_lan "
              "or ports.serf_wan).",
    .grace = {},
    .expiry = std::chrono::seconds(90)};
constexpr job_kind gossip_inbound_job{
    .name = "gossip-inbound",
    .problem = "Gossip probes do not arrive",
    .advice = "Check the firewall, the CPU load and advertise_addr. Behind NAT "
              "or a port mapping, set advertise_ports.",
    .grace = std::chrono::seconds(25),
    .expiry = std::chrono::seconds(20),
    .must_recur = true};
// A note, because any host can cause it.
constexpr job_kind gossip_key_job{
    .name = "gossip-key",
    .problem = "Failed to decrypt gossip",
    .advice =
        "If that host belongs to this cluster, give it the same datacenter and "
        "gossip key. Its saved keyring overrides the encrypt setting.",
    .level = health::severity::note,
    .grace = std::chrono::seconds(3),
    .expiry = std::chrono::seconds(40),
    .must_recur = true};

void judge_isolation(gossip_prober_state& state,
                     const gossip::probe_result& probe) {
  const auto& pool = *state.core;
  const bool is_answered =
      pool.counted().probes_answered > state.judged.probes_answered;
  if (const auto* target = pool.find(probe.target);
      target && is_server(*target)) {
    if (is_answered)
      state.isolation.on_server_ack(!probe.round_trip);
    else
      state.isolation.on_server_failure();
  }
  auto is_other_client = [&](const auto& entry) {
    return gossip::is_present(entry.second) && !is_server(entry.second) &&
           entry.first != pool.self().name;
  };
  if (!is_answered)
    state.isolation.on_failed_probe(
        std::ranges::any_of(pool.members(), is_other_client),
        state.time->now());
}

} // namespace

caf::typed_response_promise<gossip_answer>
send_health_report(gossip_prober_ptr self, const gossip_datagram& report) {
  auto& state = self->state;
  auto promise = self->make_response_promise<gossip_answer>();
  auto ticket = state.next_key_ticket++;
  state.sent_reports.emplace(ticket, promise);
  state.port->exchange({ticket, report.from, state.seal.seal(report.bytes),
                        report.bytes.size() < health::padded_report_bytes
                            ? health_report_timeout
                            : large_report_timeout});
  return promise;
}

bool finish_health_report(gossip_prober_state& state,
                          const gossip_answer& response) {
  auto sent = state.sent_reports.extract(response.which);
  if (!sent)
    return false;
  auto opened = response;
  if (auto* bytes = std::get_if<std::string>(&opened.what)) {
    auto plain = state.seal.open(*bytes);
    *bytes = plain ? *plain : std::string();
  }
  sent.mapped().deliver(std::move(opened));
  return true;
}

bool receive_health_report(gossip_prober_ptr self, const gossip_call& call,
                           const std::string& plain) {
  auto& state = self->state;
  if (!health::is_agent_report(plain))
    return false;
  if (!state.report_receiver || state.pending_reports >= pending_reports_max) {
    call.reply->send({});
    return true;
  }
  ++state.pending_reports;
  auto respond = [self, port = call.reply](const gossip_datagram& receipt) {
    --self->state.pending_reports;
    port->send(receipt.bytes.empty() ? std::string()
                                     : self->state.seal.seal(receipt.bytes));
  };
  request(self, state.report_receiver, at::received::value,
          gossip_datagram{call.from, plain})
      .then(respond, [respond](caf::error&) { respond({}); });
  return true;
}

void note_stream_result(gossip_prober_state& state,
                        const gossip::exchange_failure* failure) {
  if (failure == nullptr)
    state.isolation.on_contact();
  else if (failure->refused)
    state.isolation.on_refused_connection();
  else if (is_network_unreachable(failure->text))
    state.isolation.on_missing_route(state.time->now());
}

void report_pool_health(gossip_prober_state& state) {
  const auto probe = state.core->take_probe_result();
  if (state.published) {
    if (probe)
      judge_isolation(state, *probe);
    state.published->cut_off_at = state.isolation.cut_off_at();
  }
  if (probe && state.pool == lan_pool &&
      probe->round_trip.value_or(span::max()) > health::slow_round_trip)
    symptoms::note_link(probe->target, probe->round_trip
                                           ? health::link_fault::slow
                                           : health::link_fault::lost);
  const auto& now = state.core->counted();
  auto before = std::exchange(state.judged, now);
  if (now.tcp_only_streak < before.tcp_only_streak)
    process_jobs().succeed(gossip_udp_job, state.pool);
  else if (now.tcp_only_streak > before.tcp_only_streak &&
           now.tcp_only_streak >= blocked_udp_probes)
    process_jobs().fail(gossip_udp_job,
                        "members of the " + state.pool +
                            " pool respond only over TCP",
                        state.pool);
  if (now.refutations > before.refutations)
    process_jobs().fail(gossip_inbound_job,
                        "members of the " + state.pool +
                            " pool keep suspecting that the agent has failed",
                        state.pool);
}

void report_undecryptable(const gossip::endpoint& sender) {
  process_jobs().fail(
      gossip_key_job,
      "no installed key matches the messages from " + sender.host, sender.host);
}

} // namespace praetor::actors

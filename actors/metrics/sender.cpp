#include "actors/metrics/sender.hpp"

#include "actors/base/log_line.hpp"
#include "actors/messages/job_board.hpp"

#include <sys/utsname.h>

namespace praetor::actors {
namespace {

constexpr job_kind metrics_sink_job{
    .name = "metrics-sink",
    .problem = "Failed to send metrics",
    .advice = "Start the collector, or correct its address in the telemetry "
              "block and restart the agent.",
    .grace = std::chrono::seconds(5),
    .expiry = std::chrono::seconds(15),
    .must_recur = true};

using form = metrics_sink::form;

std::vector<std::string> packets_for(const metrics_sink& sink,
                                     const statsd_naming& naming,
                                     const std::vector<measurement>& given) {
  // In DogStatsD's format a line ends with its tags and takes a whole packet.
  if (sink.as == form::dogstatsd)
    return dogstatsd_lines(naming, given);
  return to_packets(statsd_lines(naming, given));
}

void send(metrics_sender_ptr self, std::size_t number,
          const std::vector<measurement>& given) {
  auto& state = self->state;
  auto& sink = state.parts->sinks[number];
  for (auto& one : packets_for(sink, state.parts->naming, given)) {
    auto ok = sink.send(one);
    if (!ok && !state.is_failing[number])
      log::warn("agent: failed to send metrics: {}", ok.failure().text);
    state.is_failing[number] = !ok;
    // With UDP, only every other packet to a closed port fails. A success
    // therefore does not end the failure; its expiry does.
    if (!ok) // the other packets are not worth another wait
      return process_jobs().fail(metrics_sink_job, ok.failure().text,
                                 std::to_string(number));
  }
  process_jobs().succeed(metrics_sink_job);
}

void on_tick(metrics_sender_ptr self) {
  auto& parts = *self->state.parts;
  if (parts.live_config)
    parts.naming.rules = parts.live_config->load()->telemetry;
  auto given = parts.from->take();
  add_labeled_route_timers(parts.naming.rules, given);
  for (std::size_t i = 0; i < parts.sinks.size(); ++i)
    send(self, i, given);
  self->delayed_send(self, metrics_flush, at::tick::value);
}

metrics_sink make_sink(form as, const std::string& address) {
  auto kind = as == form::statsite ? io::datagram_sender::kind::stream
                                   : io::datagram_sender::kind::datagrams;
  auto way = std::make_shared<io::datagram_sender>(kind, address);
  return {as, address,
          [way](const std::string& packet) { return way->send(packet); }};
}

std::vector<metrics_sink> make_sinks(const telemetry_settings& chosen) {
  std::vector<metrics_sink> sinks;
  if (!chosen.statsd_address.empty())
    sinks.push_back(make_sink(form::statsd, chosen.statsd_address));
  if (!chosen.statsite_address.empty())
    sinks.push_back(make_sink(form::statsite, chosen.statsite_address));
  if (!chosen.dogstatsd_address.empty())
    sinks.push_back(make_sink(form::dogstatsd, chosen.dogstatsd_address));
  return sinks;
}

} // namespace

metrics_sender_actor::behavior_type
metrics_sender(metrics_sender_ptr self,
               std::shared_ptr<metrics_sender_parts> parts) {
  self->state.parts = std::move(parts);
  self->state.is_failing.resize(self->state.parts->sinks.size());
  self->delayed_send(self, metrics_flush, at::tick::value);
  return {[=](at::tick) { on_tick(self); }};
}

std::shared_ptr<metrics_registry> spawn_metrics(
    caf::actor_system& system,
    const std::shared_ptr<const shared_cell<agent_config>>& live_config) {
  auto initial = live_config->load();
  auto& config = *initial;
  auto sinks = make_sinks(config.telemetry);
  auto made = std::make_shared<metrics_registry>(!sinks.empty());
  for (auto* rare : {"raft.state.candidate", "raft.state.leader",
                     "serf.member.failed", "serf.member.left",
                     "serf.member.flap", "client.rpc", "client.rpc.exceeded",
                     "client.rpc.failed", "rpc.request", "rpc.request_error"})
    made->expect(rare);
  if (config.server) {
    // Monitors for Consul take the absence of these for a failed scrape.
    for (const auto* counter : {"raft.apply", "rpc.query", "rpc.cross-dc"})
      made->expect(counter);
    for (const auto* timer :
         {"kvs.apply", "txn.apply", "session.apply", "catalog.register",
          "catalog.deregister", "acl.ResolveToken", "raft.commitTime",
          "raft.leader.lastContact", "raft.rpc.installSnapshot",
          "raft.snapshot.persist"})
      made->expect(timer, metric_kind::timer);
  }
  if (sinks.empty())
    return made;
  auto parts = std::make_shared<metrics_sender_parts>();
  parts->from = made;
  parts->live_config = live_config;
  utsname names{};
  ::uname(&names);
  parts->naming = {config.telemetry, names.nodename};
  parts->sinks = std::move(sinks);
  system.spawn<caf::detached>(metrics_sender, std::move(parts));
  return made;
}

} // namespace praetor::actors

#include "actors/raft/telemetry.hpp"

#include "actors/raft/peer.hpp"

namespace praetor::actors {
namespace {

std::uint64_t gauge_milliseconds(span duration) {
  return static_cast<std::uint64_t>(
      std::chrono::ceil<std::chrono::milliseconds>(duration).count());
}

} // namespace

void raft_telemetry::step(raft::core& core, const raft::message& message,
                          instant now) {
  bool is_heartbeat = false;
  if (const auto* append = std::get_if<raft::append_entries>(&message)) {
    is_heartbeat = append->entries.empty();
  } else if (const auto* reply =
                 std::get_if<raft::append_entries_reply>(&message)) {
    if (reply->success && reply->in_term == core.current_term())
      on_reply(*reply);
  }
  auto last_index = core.last_index();
  core.step(message, now);
  if (is_heartbeat) {
    // Consul emits the first spelling, and its manual has the second.
    metrics_.time_since("raft.rpc.processHeartbeat", now);
    metrics_.time_since("raft.rpc.processHeartBeat", now);
  } else if (std::holds_alternative<raft::request_vote>(message)) {
    metrics_.time_since("raft.rpc.requestVote", now);
  }
  if (!core.is_leader() && core.last_index() > last_index && !unsaved_batch_)
    unsaved_batch_ = mark{.upto = core.last_index(), .since = now};
}

void raft_telemetry::on_reply(const raft::append_entries_reply& reply) {
  auto found = followers_.find(reply.from);
  if (found == followers_.end())
    return;
  auto& batch = found->second.timed_batch;
  auto& last_echo = found->second.last_echo;
  const instant sent_at{span{reply.returned.sent_at}};
  if (batch && reply.match >= batch->upto) {
    metrics_.time_since("raft.replication.appendEntries.rpc", batch->since);
    batch.reset();
  } else if (sent_at > last_echo && sent_at <= metrics_.now()) {
    metrics_.time_since("raft.replication.heartbeat", sent_at);
    last_echo = sent_at;
  }
}

void raft_telemetry::on_output(const raft::output& output) {
  if (!output.reports.empty()) { // the role or the leader has changed
    followers_.clear();
    unsaved_batch_.reset();
  }
  if (!output.apply.empty())
    last_applied_count_ = output.apply.size();
  metrics_.count("raft.verify_leader", output.reads.size());
  for (const auto& message : output.send) {
    const auto* append = std::get_if<raft::append_entries>(&message);
    if (append == nullptr)
      continue;
    auto& peer = followers_[append->to];
    if (append->entries.empty())
      continue;
    // A reply that echoes this time does not answer a heartbeat.
    peer.last_echo = metrics_.now();
    if (!peer.timed_batch)
      peer.timed_batch =
          mark{.upto = append->entries.back().index, .since = peer.last_echo};
    metrics_.count("raft.replication.appendEntries.logs",
                   append->entries.size());
  }
}

void raft_telemetry::on_save_begin(const std::vector<raft::entry>& entries) {
  if (entries.empty())
    return;
  last_saved_count_ = entries.size();
  std::size_t bytes = 0;
  for (const auto& entry : entries)
    bytes += entry.bytes().size();
  metrics_.count("raft.wal.log_appends");
  metrics_.count("raft.wal.log_entries_written", entries.size());
  metrics_.count("raft.wal.log_entry_bytes_written", bytes);
}

void raft_telemetry::on_saved(log_index upto) {
  if (!unsaved_batch_ || upto < unsaved_batch_->upto)
    return;
  metrics_.time_since("raft.rpc.appendEntries", unsaved_batch_->since);
  unsaved_batch_.reset();
}

void raft_telemetry::on_restore(span duration) const {
  metrics_.set_gauge("raft.fsm.lastRestoreDuration",
                     gauge_milliseconds(duration));
  if (duration > span{})
    metrics_.time("raft.fsm.restore", duration);
}

void raft_telemetry::sample(const raft::core& core) {
  metrics_.set_gauge("raft.commitNumLogs", last_applied_count_);
  if (core.is_leader())
    metrics_.set_gauge("raft.leader.dispatchNumLogs", last_saved_count_);
  else
    metrics_.drop_gauge("raft.leader.dispatchNumLogs");
  sample_log_age(core);
  sample_saturation();
}

void raft_telemetry::sample_log_age(const raft::core& core) {
  auto now = metrics_.now();
  if (log_ages_.empty() || log_ages_.back().upto < core.last_index())
    log_ages_.push_back({.upto = core.last_index(), .since = now});
  while (!log_ages_.empty() &&
         log_ages_.front().upto <= core.entries().base_index())
    log_ages_.pop_front();
  auto age = log_ages_.empty() ? span{} : now - log_ages_.front().since;
  if (core.is_leader())
    metrics_.set_gauge("raft.leader.oldestLogAge", gauge_milliseconds(age));
  else
    metrics_.drop_gauge("raft.leader.oldestLogAge");
}

void raft_telemetry::sample_saturation() {
  auto now = metrics_.now();
  auto elapsed = now - std::exchange(sampled_at_, now);
  if (loop_ == nullptr || elapsed <= span{})
    return;
  auto busy = loop_->loads()[raft_peer_state::name].busy;
  auto share =
      in_seconds(busy - std::exchange(raft_busy_, busy)) / in_seconds(elapsed);
  metrics_.sample("raft.thread.main.saturation", std::clamp(share, 0.0, 1.0));
}

} // namespace praetor::actors

#include "actors/peering/manager.hpp"

#include "storage/state/peering/addresses.hpp"

namespace praetor::actors {
namespace {

// A new leader waits this long for a stream before it reports FAILING.
constexpr span peering_resume_grace = std::chrono::seconds(3);

} // namespace

model::peering_ptr peering_manager::record_of(const peer& remote) const {
  auto stored = storage::find_peer(*newest(), remote.name);
  return stored ? stored->peering : nullptr;
}

peering_manager::peer& peering_manager::peer_named(const std::string& name) {
  auto& remote = peers_[name];
  remote.name = name;
  return remote;
}

// Empty unless another server leads.
std::string peering_manager::leader_address() const {
  auto leader = shared_.raft.current_leadership()->leader;
  auto state = newest();
  auto node = leader.empty() ? nullptr : state->catalog.node_by_id(leader);
  return node && node->name != config_.node_name
             ? storage::server_peering_address(state->catalog, node->name)
             : "";
}

peering_streams peering_manager::report() const {
  peering_streams streams;
  if (!is_leader_)
    return streams;
  for (auto& [name, remote] : peers_) {
    auto& reported = streams.by_name[name] = remote.status;
    if (auto link = connections_.find(remote.link); link != connections_.end())
      reported.mesh_export_errors = link->second.tracker.mesh_errors();
  }
  return streams;
}

void peering_manager::stop() {
  is_stopped_ = true;
  is_leader_ = false;
  for (auto& [id, link] : std::exchange(connections_, {}))
    io_.close(id);
}

// Another leader may have changed the imports since an earlier term.
void peering_manager::on_leadership() {
  auto current = shared_.raft.current_leadership();
  if (is_stopped_ ||
      (current->is_leader == is_leader_ && current->in_term == term_))
    return;
  is_leader_ = false;
  close_all("the server lost its leadership");
  is_leader_ = current->is_leader;
  term_ = current->in_term;
  leader_since_ = io_.now();
  refresh();
}

void peering_manager::on_state(bool is_restored) {
  if (is_restored)
    close_all("a snapshot was restored");
  refresh();
}

void peering_manager::on_tick() {
  on_leadership();
  std::vector<connection_id> silent;
  for (auto& [id, link] : connections_)
    if (io_.now() > link.deadline)
      silent.push_back(id);
  for (auto id : silent)
    close(id, fail(errc::timed_out, "the peer did not respond in time"));
  std::erase_if(peers_, [&](const auto& entry) {
    auto& remote = entry.second;
    return !remote.is_writing && remote.tasks.empty() && !remote.establishing &&
           remote.link == 0 && (!is_leader_ || !record_of(remote));
  });
  refresh();
}

void peering_manager::refresh() {
  if (is_stopped_)
    return;
  if (is_leader_)
    for (auto& stored : storage::all_peers(*newest()))
      peer_named(stored->peering->name);
  start_requests();
  for (auto& [name, remote] : peers_)
    advance(remote);
}

// The task runs in a later message, so callers need not expect its effects.
void peering_manager::enqueue(const std::string& name,
                              std::function<void(peer&)> task) {
  peer_named(name).tasks.push_back(std::move(task));
  io_.post([this, name] { advance(peer_named(name)); });
}

void peering_manager::advance(peer& remote) {
  while (!remote.is_writing && !remote.tasks.empty()) {
    auto task = std::move(remote.tasks.front());
    remote.tasks.pop_front();
    task(remote);
  }
  auto* exchange = remote.establishing.get();
  if (!is_leader_) {
    if (exchange)
      finish_establishment(
          remote, fail(errc::unavailable, "the server lost its leadership"));
    return;
  }
  send_exports(remote);
  auto stored = storage::find_peer(*newest(), remote.name);
  if (remote.is_writing || !remote.tasks.empty())
    return;
  if (config_.peering_enabled && io_.now() >= remote.next_dial) {
    if (exchange && exchange->attempt == 0)
      exchange->attempt =
          dial(remote, exchange->record, exchange->token_secret);
    else if (!exchange && remote.link == 0 && stored &&
             stored->peering->is_dialer() &&
             !stored->peering->secrets.active.empty())
      remote.link = dial(remote, *stored->peering, {});
  }
  if (stored && !exchange && io_.now() >= remote.next_write)
    store_observation(remote, *stored);
  if (stored && !remote.is_writing)
    store_import(remote, *stored);
}

void peering_manager::store_observation(peer& remote,
                                        const storage::peer_data& stored) {
  auto* link = find(remote.link);
  auto* stream = link ? link->stream.get() : nullptr;
  if (stream && stream->is_synced() && link->step != phase::synced) {
    link->step = phase::synced;
    remote.failures = 0;
    remote.next_dial = io_.now() + peering::redial_delay(0, 1);
    remote.status.last_error.clear();
    log::info("agent.server.peering: the stream is active: peer_name={}",
              remote.name);
  }
  bool is_overdue = !stream &&
                    stored.peering->state == model::peering_state::active &&
                    io_.now() - leader_since_ > peering_resume_grace;
  auto record = peering::observed(
      *stored.peering, {stream, stored.bundle.get(),
                        is_overdue || !remote.status.last_error.empty(),
                        remote.status.last_receive});
  put(remote, std::move(record), [this, &remote](const status& written) {
    if (!written)
      remote.next_write = io_.now() + peering_retry_delay;
    log_failure(remote)(written);
  });
}

void peering_manager::write(peer& remote, const model::peering_change& change,
                            const write_handler& done) {
  PRAETOR_ASSERT(!remote.is_writing);
  remote.is_writing = true;
  remote.on_written = done;
  auto finish = [this, &remote](const status& written) {
    remote.is_writing = false;
    std::exchange(remote.on_written, nullptr)(written);
    advance(remote);
  };
  io_.propose(model::peering_command{model::encode_peering_change(change)},
              finish);
}

void peering_manager::put(peer& remote, model::peering record,
                          const write_handler& done) {
  if (auto stored = record_of(remote); stored && *stored == record)
    return done({});
  write(remote, model::peering_put{std::move(record)}, done);
}

peering_manager::write_handler
peering_manager::log_failure(const peer& remote) {
  return [&remote](const status& written) {
    if (!written)
      log::warn("agent.server.peering: failed to update the peering: "
                "peer_name={} error=\"{}\"",
                remote.name, written.failure().text);
  };
}

} // namespace praetor::actors

// The connections of `peering_manager`, from the dial to the last frame.

#include "actors/base/wall_clock.hpp"
#include "actors/peering/manager.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/model/cluster_identity.hpp"
#include "storage/state/peering/addresses.hpp"

#include <bit>

namespace praetor::actors {
namespace {

// A further connection evicts the oldest, so idle ones cannot lock peers out.
constexpr std::ptrdiff_t unauthenticated_peers_max = 128;
constexpr std::size_t goodbye_reason_bytes_max = 512;

std::uint64_t generation_to_declare(const storage::state& state) {
  const auto& identity = state.identity;
  return identity && !(identity->recovered_from.empty() &&
                       identity->restored_from.empty())
             ? identity->id.key()
             : 0;
}

} // namespace

peering_manager::connection* peering_manager::find(connection_id id) {
  auto found = connections_.find(id);
  return found == connections_.end() ? nullptr : &found->second;
}

peering_manager::connection_id
peering_manager::add_connection(phase step, const std::string& peer_name) {
  auto& link = connections_[++last_connection_];
  link.step = step;
  link.peer_name = peer_name;
  link.deadline = io_.now() + peering_handshake_max;
  return last_connection_;
}

void peering_manager::on_input(connection_id id,
                               const result<std::string>& input) {
  auto* link = find(id);
  if (!input)
    return close(id, input.failure());
  if (!link || link->step == phase::closing)
    return;
  link->reader.append(*input);
  read_frames(id);
}

peering_manager::connection_id peering_manager::on_accepted() {
  auto is_unknown = [](auto& entry) { return entry.second.peer_name.empty(); };
  if (std::ranges::count_if(connections_, is_unknown) >=
      unauthenticated_peers_max)
    close(std::ranges::find_if(connections_, is_unknown)->first,
          fail(errc::unavailable, "too many unauthenticated connections"));
  return add_connection(phase::accepted, {});
}

peering_manager::connection_id
peering_manager::dial(peer& remote, const model::peering& record,
                      const std::string& token_secret) {
  auto addresses = storage::dial_addresses(*newest(), record);
  if (addresses.empty())
    return 0;
  remote.next_dial =
      io_.now() + peering::redial_delay(remote.failures, addresses.size());
  auto id = add_connection(
      token_secret.empty() ? phase::dialed : phase::exchanging, remote.name);
  auto greeting = peering::encode_frame(peering::hello{
      record.peer_id, record.secrets.active, token_secret, config_.datacenter,
      remote.omits_generation ? 0 : generation_to_declare(*newest())});
  connections_.at(id).secret = record.secrets.active;
  io_.dial(id, addresses[remote.failures % addresses.size()], record, greeting);
  return id;
}

void peering_manager::read_frames(connection_id id) {
  while (auto* link = find(id)) {
    if (link->step == phase::opening || link->step == phase::closing)
      return;
    auto message = link->reader.next(
        link->stream ? peering::frame_bytes_max : peering::handshake_bytes_max);
    if (!message)
      return close_with(id, peering::goodbye{message.failure().text});
    if (auto& whole = *message) {
      if (auto handled = on_frame(id, *std::move(whole)); !handled)
        close_with(id, peering::goodbye{handled.failure().text});
      continue;
    }
    if (link->stream) {
      auto& remote = peer_named(link->peer_name);
      link->deadline = io_.now() + peering::silence_max;
      remote.status.last_receive = wall_now();
      advance(remote);
    }
    return;
  }
}

status peering_manager::on_frame(connection_id id, peering::frame message) {
  auto& link = connections_.at(id);
  auto* greeting = std::get_if<peering::hello>(&message);
  bool is_welcome = std::holds_alternative<peering::welcome>(message);
  if (auto* farewell = std::get_if<peering::goodbye>(&message)) {
    on_goodbye(id, *farewell);
  } else if (link.stream) {
    if (std::holds_alternative<peering::heartbeat>(message))
      peer_named(link.peer_name).status.last_heartbeat = wall_now();
    return link.stream->receive(std::move(message));
  } else if (greeting && link.step == phase::accepted) {
    link.step = phase::admitting;
    on_hello(id, *greeting);
  } else if (is_welcome && link.step == phase::exchanging) {
    finish_establishment(peer_named(link.peer_name), {});
  } else if (is_welcome && link.step == phase::dialed) {
    link.step = phase::opening;
    io_.set_reading(id, false);
    enqueue(link.peer_name,
            [this, id](peer& remote) { open_stream(id, remote); });
  } else {
    return bad_input("unexpected frame during the handshake");
  }
  return {};
}

// A deposed leader must not claim that a new peering does not exist.
void peering_manager::on_hello(connection_id id,
                               const peering::hello& greeting) {
  io_.confirm_leadership([this, id, greeting](const status& confirmed) {
    if (!confirmed)
      return close(id, confirmed.failure());
    auto stored = storage::find_peer_by_id(*newest(), greeting.peering_id);
    if (!stored)
      return close_with(id, peering::deleted());
    enqueue(stored->peering->name,
            [=, this](peer& remote) { admit(id, remote, greeting); });
  });
}

void peering_manager::admit(connection_id id, peer& remote,
                            const peering::hello& greeting) {
  if (!find(id))
    return;
  auto stored = record_of(remote);
  if (!stored || stored->id != greeting.peering_id)
    return close_with(id, peering::deleted());
  auto record = peering::admit(*stored, greeting);
  if (!record) {
    log::warn("agent.server.peering: rejected a connection: peer_name={} "
              "error=\"{}\"",
              remote.name, record.failure().text);
    return close_with(id, peering::goodbye{record.failure().text, true});
  }
  if (peering::is_takeover(*stored, greeting) &&
      (remote.link != 0 ||
       io_.now() < std::max(remote.disconnected_at, leader_since_) +
                       peering::takeover_wait))
    return close_with(
        id, peering::goodbye{"another cluster with the same secret is "
                             "connected, or was a moment ago; a restored or "
                             "recovered one takes over once that has stopped"});
  bool is_exchange = !greeting.token_secret.empty();
  if (!is_exchange && shared_.gossip.allows(model::feature_id::release_0_7))
    record->dialer_generation = greeting.generation;
  put(remote, *record, [=, this, &remote](const status& written) {
    if (!written)
      return close_with(id, peering::goodbye{written.failure().text});
    if (is_exchange) {
      remote.status.last_error.clear();
      return close_with(id, peering::welcome{});
    }
    close_with(std::exchange(remote.link, 0),
               peering::goodbye{"a newer stream replaced this one"});
    remote.status.is_connected = false;
    if (auto* link = find(id); link && link->step == phase::admitting) {
      io_.send(id, peering::encode_frame(peering::welcome{}));
      open_stream(id, remote);
    }
  });
}

void peering_manager::on_goodbye(connection_id id,
                                 const peering::goodbye& farewell) {
  auto& link = connections_.at(id);
  auto reason = printable(farewell.reason.substr(0, goodbye_reason_bytes_max));
  if (!link.peer_name.empty() && peering::is_unreadable_hello(farewell))
    peer_named(link.peer_name).omits_generation = true;
  if (farewell.is_deleted && (link.stream || link.step == phase::dialed))
    enqueue(link.peer_name, [this, ended = link.secret](peer& remote) {
      auto record = record_of(remote);
      if (record && record->secrets.active == ended)
        put(remote, peering::terminated(*record), log_failure(remote));
    });
  close(id, farewell.is_denied
                ? fail(errc::denied,
                       "a new peering token must be generated: " + reason)
                : fail(errc::unavailable, "the peer reported: " + reason));
}

// Separates a connection from its peering, which counts that as a failure.
void peering_manager::detach(connection_id id, const error& cause) {
  auto& link = connections_.at(id);
  link.step = phase::closing;
  link.stream = nullptr;
  auto found = peers_.find(std::exchange(link.peer_name, {}));
  if (found == peers_.end())
    return log::debug("agent.server.peering: closing a connection: {}",
                      cause.text);
  auto& remote = found->second;
  auto* exchange = remote.establishing.get();
  if (exchange && exchange->attempt == id) {
    exchange->attempt = 0;
    ++remote.failures;
    // Waiting does not repair TLS, but another address may be the right one.
    bool is_untrusted =
        cause.code == errc::bad_input &&
        remote.failures >=
            storage::dial_addresses(*newest(), exchange->record).size();
    if (cause.code == errc::denied || is_untrusted ||
        io_.now() >= exchange->deadline)
      finish_establishment(remote, cause);
  } else if (remote.link == id) {
    remote.link = 0;
    remote.disconnected_at = io_.now();
    remote.status.is_connected = false;
    remote.status.last_error = cause.text;
    log::write(std::has_single_bit(++remote.failures) ? log::level::warn
                                                      : log::level::debug,
               "agent.server.peering: the stream failed: peer_name={} "
               "error=\"{}\"",
               remote.name, cause.text);
  }
}

void peering_manager::close(connection_id id, const error& cause) {
  if (!find(id))
    return;
  detach(id, cause);
  io_.close(id);
  connections_.erase(id);
}

// Closing a socket with unread input could discard the last frame, so the
// connection stays until the peer closes it.
void peering_manager::close_with(connection_id id, const peering::frame& last) {
  auto* link = find(id);
  if (!link || link->step == phase::closing)
    return;
  auto* farewell = std::get_if<peering::goodbye>(&last);
  auto cause = fail(errc::unavailable,
                    farewell ? farewell->reason : "the secret was exchanged");
  if (!io_.send(id, peering::encode_frame(last)))
    return close(id, cause);
  detach(id, cause);
  link->deadline = io_.now() + peering_handshake_max;
  io_.set_reading(id, true);
}

void peering_manager::close_all(const std::string& reason) {
  while (!connections_.empty())
    close(connections_.begin()->first, fail(errc::unavailable, reason));
}

} // namespace praetor::actors

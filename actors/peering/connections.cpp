// The connections of `peering_manager`, from the dial to the last frame.

#include "actors/base/wall_clock.hpp"
#include "actors/peering/manager.hpp"
#include "actors/peering/tls.hpp"
#include "actors/runtime/caf/ask.hpp"
#include "protocol/base/public_text.hpp"
#include "storage/state/peering/addresses.hpp"

#include <bit>
#include <unistd.h>

namespace praetor::actors {
namespace {

// A further connection evicts the oldest, so idle ones cannot lock peers out.
constexpr std::ptrdiff_t unauthenticated_peers_max = 128;
constexpr std::size_t goodbye_reason_bytes_max = 512;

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
  link.deadline = loop_.now() + peering_handshake_max;
  return last_connection_;
}

void peering_manager::attach(connection_id id, int socket,
                             praetor::io::tls_ptr ssl, std::string greeting) {
  auto on_input = [this, id](const result<std::string>& input) {
    post([this, id, input] {
      auto* link = find(id);
      if (!input)
        return close(id, input.failure());
      if (!link || link->step == phase::closing)
        return;
      link->reader.append(*input);
      read_frames(id);
    });
  };
  auto& link = connections_.at(id);
  link.socket = std::make_shared<io::peer_socket>(loop_, socket, std::move(ssl),
                                                  on_input);
  link.socket->start(std::move(greeting));
}

void peering_manager::accept(int socket) {
  arm_tick();
  if (!is_leader_ && !is_stopped_)
    return port_.relay(socket, leader_address());
  renew_certificate();
  auto ssl = is_leader_ && tls_ ? tls_->accept() : nullptr;
  if (!ssl) {
    ::close(socket);
    return;
  }
  auto is_unknown = [](auto& entry) { return entry.second.peer_name.empty(); };
  if (std::ranges::count_if(connections_, is_unknown) >=
      unauthenticated_peers_max)
    close(std::ranges::find_if(connections_, is_unknown)->first,
          fail(errc::unavailable, "too many unauthenticated connections"));
  attach(add_connection(phase::accepted, {}), socket, std::move(ssl), {});
}

peering_manager::connection_id
peering_manager::dial(peer& remote, const model::peering& record,
                      const std::string& token_secret) {
  auto addresses = storage::dial_addresses(*newest(), record);
  if (addresses.empty())
    return 0;
  remote.next_dial =
      loop_.now() + peering::redial_delay(remote.failures, addresses.size());
  auto id = add_connection(
      token_secret.empty() ? phase::dialed : phase::exchanging, remote.name);
  auto greeting = peering::encode_frame(peering::hello{
      record.peer_id, record.secrets.active, token_secret, config_.datacenter});
  auto on_socket = [this, id, record, greeting](const result<int>& socket) {
    auto ssl = socket ? io::make_peering_client(record.peer_roots,
                                                record.peer_server_name)
                      : socket.failure();
    if (ssl)
      return attach(id, *socket, *std::move(ssl), greeting);
    if (socket)
      ::close(*socket);
    post([this, id, cause = ssl.failure()] { close(id, cause); });
  };
  connections_.at(id).secret = record.secrets.active;
  connections_.at(id).dial = io::dial_socket(
      loop_, addresses[remote.failures % addresses.size()], on_socket);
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
      link->deadline = loop_.now() + peering::silence_max;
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
    link.socket->set_reading(false);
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
  request(self_, core_.cluster, at::read::value, read_mode::quorum)
      .then(
          [this, id, greeting](const read_index_reply& confirmed) {
            if (confirmed.failure.code != errc::ok)
              return close(id, confirmed.failure);
            auto stored =
                storage::find_peer_by_id(*newest(), greeting.peering_id);
            if (!stored)
              return close_with(id, peering::deleted());
            enqueue(stored->peering->name,
                    [=, this](peer& remote) { admit(id, remote, greeting); });
          },
          [this, id](caf::error&) {
            close(id, fail(errc::unavailable, "the server is shutting down"));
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
  bool is_exchange = !greeting.token_secret.empty();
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
      link->socket->write(peering::encode_frame(peering::welcome{}));
      open_stream(id, remote);
    }
  });
}

void peering_manager::on_goodbye(connection_id id,
                                 const peering::goodbye& farewell) {
  auto& link = connections_.at(id);
  auto reason = printable(farewell.reason.substr(0, goodbye_reason_bytes_max));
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
        loop_.now() >= exchange->deadline)
      finish_establishment(remote, cause);
  } else if (remote.link == id) {
    remote.link = 0;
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
  auto* link = find(id);
  if (!link)
    return;
  detach(id, cause);
  if (link->socket)
    link->socket->close();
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
  if (!link->socket)
    return close(id, cause);
  detach(id, cause);
  link->deadline = loop_.now() + peering_handshake_max;
  link->socket->set_reading(true);
  link->socket->write(peering::encode_frame(last));
}

void peering_manager::close_all(const std::string& reason) {
  while (!connections_.empty())
    close(connections_.begin()->first, fail(errc::unavailable, reason));
}

} // namespace praetor::actors

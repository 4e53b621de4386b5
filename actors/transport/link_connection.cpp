#include "actors/transport/link_connection.hpp"

#include "actors/base/log_line.hpp"
#include "actors/messages/remote.hpp"
#include "actors/net/read_buffer.hpp"
#include "actors/net/socket_state.hpp"
#include "actors/net/sockets.hpp"
#include "actors/runtime/turn.hpp"
#include "actors/transport/reply_assembly.hpp"
#include "protocol/base/strings.hpp"

#include <caf/actor_system.hpp>

#include <array>
#include <cerrno>
#include <unistd.h>

namespace praetor::actors::io {
namespace {

/// A peer without a certificate may send this much: some signing requests.
constexpr std::size_t stranger_bytes_max = 64u << 10;

/// The highest number of a request: CAF gives it this many bits.
constexpr std::uint64_t request_id_max = caf::message_id::request_id_mask;

} // namespace

span link_clock() {
  return steady_now().time_since_epoch();
}

connection::connection(link_core& core, priority by, std::string peer)
    : core_(core.shared_from_this()), loop_(&core), by_(by),
      peer_(std::move(peer)),
      gauge_(std::make_shared<std::atomic<std::size_t>>(0)),
      heard_(link_clock()), sent_(heard_), born_(heard_) {}

// -- the socket ---------------------------------------------------------------

bool connection::open(int family) {
  if (uv_tcp_init_ex(loop_->on.raw(), &tcp_, static_cast<unsigned>(family)))
    return false;
  opened_ = true;
  // Keeps us alive until libuv has closed the handle.
  tcp_.data = new std::shared_ptr<connection>(shared_from_this());
  return true;
}

int connection::descriptor() const {
  uv_os_fd_t socket = -1;
  uv_fileno(reinterpret_cast<const uv_handle_t*>(&tcp_), &socket);
  return socket;
}

void connection::set_options() {
  uv_tcp_nodelay(&tcp_, 1);
  set_tcp_timeout(distant_round_trip_max); // until the distance is known
}

bool connection::open_accepted(int socket) {
  if (open(AF_UNSPEC) && uv_tcp_open(&tcp_, socket) == 0)
    return true;
  ::close(socket);
  close("failed to set up the socket");
  return false;
}

void connection::accept(int socket) {
  if (!open_accepted(socket))
    return;
  set_options();
  is_from_server_ = core_->is_server_host(peer_);
  set_reading(true);
}

void connection::dial(const sockaddr* where, std::weak_ptr<dialler> who,
                      bool prefers_tls) {
  prefers_tls_ = prefers_tls;
  dialled_ = true;
  who_ = std::move(who);
  if (!open(where->sa_family))
    return close("failed to create a socket; check the open file limit");
  set_options();
  bind_in_lab(tcp_);
  bind_on_loopback(tcp_, core_->settings.bind_address, *where);
  connecting_.data = this; // the handle keeps us until it is closed
  auto failed = uv_tcp_connect(
      &connecting_, &tcp_, where, [](uv_connect_t* request, int status) {
        static_cast<connection*>(request->data)->on_connected(status);
      });
  if (failed)
    close(uv_strerror(failed));
}

void connection::on_connected(int status) {
  if (closed_)
    return;
  auto& tls = core_->settings.tls;
  praetor::status begun;
  has_connected_ = status == 0;
  if (!has_connected_)
    begun = fail(errc::io, uv_strerror(status));
  else if (auto server = gossip::parse_gateway_address(peer_))
    begun = begin_tls(tls ? tls->dial_through_gateway(*server) : nullptr);
  else if (tls && peer_.starts_with(anonymous_prefix))
    begun = begin_tls(tls->dial_anonymously());
  else if (tls && (tls->dials() || (prefers_tls_ && tls->can_dial())))
    begun = begin_tls(tls->dial(by_ == priority::control));
  if (!begun) {
    close(begun.failure().text);
  } else {
    meter_.assume(tcp_round_trip(descriptor()));
    auto hello = encode(core_->hello(by_));
    auto& out = tail();
    out.insert(out.end(), hello.begin(), hello.end());
    *gauge_ += hello.size();
    appended(hello.size(), 0, {});
    set_reading(true);
    if (auto ok = secure_ ? on_wire({}) : praetor::status(); !ok)
      reject(ok.failure());
  }
  loop_->on.drain();
}

// libuv reads all ready sockets in one turn, which only the few servers may
// demand. Client agents take turns.
void connection::set_reading(bool on) {
  if (std::exchange(is_reading_, on) == on)
    return;
  if (!has_priority()) {
    auto& agents = turns_of(loop_->on).agents;
    constexpr std::uint32_t input = EPOLLIN;
    agents->change(descriptor(), this, on ? 0 : input, on ? input : 0);
    return;
  }
  if (!on) {
    uv_read_stop(stream());
    return;
  }
  uv_read_start(stream(), give_read_buffer<read_buffer_bytes_max>,
                [](uv_stream_t* from, ssize_t size, const uv_buf_t* buffer) {
                  // A copy, because closing releases the handle's pointer.
                  auto self =
                      *static_cast<std::shared_ptr<connection>*>(from->data);
                  self->on_read(size, buffer);
                  self->loop_->on.drain();
                });
}

void connection::on_ready(std::uint32_t /*events*/) {
  // What is read before the hello may have to wait for a handshake worker.
  auto buffer = uv_buf_init(read_buffer(), greeted_ ? read_buffer_bytes_max
                                                    : tls_record_bytes);
  input_delay_ = turns_of(loop_->on).agents->is_saturated()
                     ? input_age(descriptor())
                     : span{};
  auto size = ::recv(descriptor(), buffer.base, buffer.len, MSG_DONTWAIT);
  if (size >= 0)
    on_read(size > 0 ? size : ssize_t{UV_EOF}, &buffer);
  else if (errno != EAGAIN && errno != EINTR)
    on_read(uv_translate_sys_error(errno), &buffer);
}

void connection::prioritize() {
  set_reading(false);
  is_from_server_ = true;
  input_delay_ = {};
  set_reading(true);
}

void connection::reject(const error& why) {
  if (!dialled_)
    log::warn("agent.link: rejected a connection: from={} error=\"{}\"", peer_,
              why.text);
  close(why.text, why.cause);
}

void connection::close(const std::string& why, error_cause cause) {
  if (std::exchange(closed_, true))
    return;
  auto self = shared_from_this();
  set_reading(false);
  if (step_)
    core_->handshakes.cancel(*step_);
  *gauge_ -= std::exchange(unsent_, 0);
  out_.clear();
  backlog_.reset();
  assemblies_.clear();
  if (auto replies = std::exchange(replies_, nullptr))
    replies->clear();
  answers_ = nullptr;
  if (box_)
    box_->end();
  if (opened_)
    uv_close(reinterpret_cast<uv_handle_t*>(&tcp_), [](uv_handle_t* handle) {
      delete static_cast<std::shared_ptr<connection>*>(handle->data);
    });
  for (auto& [id, one] : std::exchange(pending_, {}))
    one.fail(caf::sec::request_receiver_down,
             "the connection to " + peer_ + " was lost: " + why, &loop_->on);
  loop_->connections.erase(self);
  if (!dialled_)
    core_->count_closed(*this);
  if (auto who = who_.lock())
    who->on_lost(why, cause);
  else if (!dialled_)
    log::debug("agent.link: connection closed: from={} reason=\"{}\"", peer_,
               why);
}

// -- what comes ---------------------------------------------------------------

void connection::on_read(ssize_t size, const uv_buf_t* buffer) {
  if (closed_ || size == 0)
    return;
  if (size < 0) {
    close(size == UV_EOF ? "closed by the peer"
                         : uv_strerror(static_cast<int>(size)));
  } else {
    heard_ = link_clock();
    if (dialled_ && !first_response_)
      first_response_ = heard_ - born_;
    if (auto ok = on_wire({buffer->base, static_cast<std::size_t>(size)}); !ok)
      reject(ok.failure());
  }
}

status connection::on_bytes(std::string_view bytes) {
  if (is_stranger() && (heard_bytes_ += bytes.size()) > stranger_bytes_max)
    return fail(errc::too_large,
                "the peer presented no certificate and sent more than " +
                    std::to_string(stranger_bytes_max) + " bytes");
  if (!greeted_) {
    auto used = on_hello(bytes);
    if (!used)
      return used.failure();
    bytes.remove_prefix(*used);
    if (!is_up())
      return {};
  }
  auto ok = reader_.feed(
      bytes, [this](std::string_view frame) { return on_frame(frame); });
  if (ok && !trouble_.empty())
    return fail(errc::bad_input, trouble_);
  return ok;
}

// Returns how many of the bytes belong to the hello.
result<std::size_t> connection::on_hello(std::string_view bytes) {
  auto before = hello_.size();
  hello_.append(bytes.substr(0, hello_bytes_max - before));
  auto found = decode_hello(hello_);
  if (!found)
    return found.failure();
  if (!*found)
    return bytes.size();
  auto& peer = (*found)->hello;
  if (!dialled_) {
    // Also a peer that is refused gets our hello, so that its log can name us.
    by_ = peer.by;
    auto ours = encode(core_->hello(by_));
    *gauge_ += ours.size();
    auto& out = tail();
    out.insert(out.end(), ours.begin(), ours.end());
    appended(ours.size(), 0, {});
    write();
  }
  if (peer.cluster != core_->settings.cluster)
    return fail(errc::denied, "the peer \"" + peer.node +
                                  "\" belongs to cluster \"" + peer.cluster +
                                  "\", not to \"" + core_->settings.cluster +
                                  "\"");
  if (peer.by != by_)
    return fail(errc::bad_input,
                "protocol error: the peer responded for a different channel");
  greeted_ = true;
  place_ = fnv1a(peer.node);
  meter_.assume(tcp_round_trip(descriptor()));
  set_tcp_timeout(round_trip());
  if (dialled_)
    send_ping(ping_kind::takes_parts);
  if (auto who = who_.lock())
    who->on_up();
  auto used = (*found)->size - before;
  hello_ = {};
  return used;
}

bool connection::on_frame(std::string_view frame) {
  auto header = decode_header(frame);
  if (!held_.empty() || (header && must_move_for(*header))) {
    hold(frame);
    return true;
  }
  auto ok = header ? on_whole_frame(*header, frame.substr(frame_header_bytes))
                   : status(header.failure());
  if (!ok)
    trouble_ = ok.failure().text;
  return ok && !closed_;
}

status connection::on_whole_frame(const frame_header& header,
                                  std::string_view payload) {
  bool is_answer = header.kind == frame_kind::answer ||
                   header.kind == frame_kind::failure ||
                   header.kind == frame_kind::part;
  bool has_id = is_answer || header.kind == frame_kind::request;
  if (header.kind == frame_kind::ping) {
    on_ping(header.target);
    return {};
  }
  message_heard_ = heard_;
  heard_rest_ = false;
  // Requests come from the side that connected, answers from the other.
  if (is_answer != dialled_)
    return fail(
        errc::bad_input,
        dialled_
            ? "protocol error: received a request on an outgoing connection"
            : "protocol error: received a response on an incoming connection");
  if (has_id && (header.id == 0 || header.id > request_id_max))
    return fail(errc::bad_input, "protocol error: invalid request ID " +
                                     std::to_string(header.id));
  if (!has_id && header.id != 0)
    return fail(errc::bad_input,
                "protocol error: a one-way message has a request ID");
  if (header.kind == frame_kind::part)
    return on_part(header, payload);
  if (is_answer)
    on_answer(header, payload);
  else
    on_request(header, payload);
  return {};
}

void connection::on_request(const frame_header& header,
                            std::string_view payload) {
  bool is_request = header.kind == frame_kind::request;
  auto unheard = [&](caf::sec code, std::string why) {
    ++core_->counts.unreadable;
    log::debug("agent.link: dropped a message: from={} error=\"{}\"", peer_,
               why);
    if (is_request)
      respond(header.id, caf::make_message(make_error(code, std::move(why))));
  };
  auto name = static_cast<caf::atom_value>(header.target);
  if (is_stranger() && !core_->is_for_strangers(name))
    return unheard(
        caf::sec::remote_lookup_failed,
        "the peer presented no certificate, which verify_incoming requires");
  auto found = core_->offers.find(header.target);
  if (found == core_->offers.end())
    return unheard(caf::sec::remote_lookup_failed,
                   "the RPC endpoint \"" + caf::to_string(name) +
                       "\" does not exist on this agent");
  if (kind_ != peer_kind::server &&
      core_->is_for_servers(name, kind_ == peer_kind::client, is_verified_))
    return unheard(
        caf::sec::remote_lookup_failed,
        "the RPC endpoint \"" + caf::to_string(name) +
            "\" requires a server certificate, which the peer did not present");
  // A server may connect from another address than the one that it advertises.
  if (!is_from_server_ && core_->is_reserved_for_servers(name))
    prioritize();
  auto what = read_element(core_->system, header.kind, payload);
  if (!what)
    return unheard(caf::sec::unknown_type, what.failure().text);
  if (is_request && !answers_) {
    box_ = std::make_shared<outbox>();
    answers_ = make_answer_ref(core_, shared_from_this(), box_);
  }
  auto& one = **what;
  if (auto& values = one.content();
      values.size() == 2 && values.match_element<remote_request>(1)) {
    auto& request = values.get_mutable_as<remote_request>(1);
    request.received_at = instant{heard_ - input_delay_};
    // For the audit log: an anonymous peer is known only by its address.
    if (core_->is_for_strangers(name))
      request.node = peer_;
  }
  one.mid = caf::message_id{header.id | caf::message_id::default_async_value};
  one.sender = is_request ? answers_ : nullptr;
  const auto& actors = found->second;
  actors[place_ % actors.size()]->enqueue(*std::move(what), &loop_->on);
}

void connection::on_answer(const frame_header& header,
                           std::string_view payload) {
  auto found = pending_.find(header.id);
  if (found == pending_.end())
    return; // a second answer
  auto one = std::move(found->second);
  pending_.erase(found);
  auto what = read_payload(core_->system, header.kind, payload);
  auto parts = assemblies_.extract(header.id);
  if (parts && what && what->match_elements<remote_reply>())
    if (const auto& head = what->get_as<remote_reply>(0);
        head.failure.code == errc::ok)
      return parts.mapped()->finish(std::move(one), head);
  if (what)
    return one.answer(*std::move(what), &loop_->on);
  ++core_->counts.unreadable;
  // The request may have been executed; only its answer is lost.
  one.fail(caf::sec::request_receiver_down, what.failure().text, &loop_->on);
}

status connection::on_part(const frame_header& header,
                           std::string_view payload) {
  auto request = pending_.find(header.id);
  if (request == pending_.end())
    return {}; // of a second answer
  auto& parts = assemblies_[header.id];
  if (!parts)
    parts = std::make_shared<reply_assembly>(*core_, request->second.client);
  return parts->add(payload, header.target);
}

} // namespace praetor::actors::io

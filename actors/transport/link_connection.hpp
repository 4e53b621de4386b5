#pragma once

// One connected socket of `link`: the hello, frames in both directions, and the
// requests that wait for an answer. Lives on its loop's thread; frames from
// other threads arrive by an `outbox`. Part of link.cpp; use carrier.hpp.

#include "actors/runtime/fair_poll.hpp"
#include "actors/transport/link.hpp"
#include "actors/transport/link_codec.hpp"
#include "actors/transport/link_loop.hpp"
#include "actors/transport/link_tls.hpp"
#include "actors/transport/peer_failures.hpp"
#include "actors/transport/reply_queue.hpp"
#include "actors/transport/round_trip.hpp"
#include "actors/transport/step_pool.hpp"

#include <caf/mailbox_element.hpp>
#include <caf/monitorable_actor.hpp>

#include <algorithm>
#include <deque>
#include <optional>
#include <set>
#include <unordered_map>

namespace praetor::actors::io {

class channel;
class connection;
class link_core;
class reply_assembly;

/// A request under way. `who` gets the answer or the failure.
struct asked {
  caf::strong_actor_ptr who;
  caf::message_id mid;
  client_id client{}; // is charged for the parts of the answer

  void answer(caf::message what, caf::execution_unit* unit) const {
    if (who && mid.is_request())
      who->enqueue(nullptr, mid.response_id(), std::move(what), unit);
  }
  void fail(caf::sec code, std::string why, caf::execution_unit* unit) const {
    answer(caf::make_message(caf::make_error(code, std::move(why))), unit);
  }
};

/// A frame on its way to the loop's thread.
struct outgoing {
  std::vector<char> frame;
  std::uint64_t id = 0; // of a request; 0 for other frames
  asked by;
  /// Instead of a frame: the reply to `id`, for the `reply_queue`.
  std::unique_ptr<remote_reply> unencoded = nullptr;
};

/// Hands frames from any thread to the loop's thread, in order.
class outbox {
public:
  /// Returns false, and leaves the frame alone, after `end` or while the box is
  /// shut and `open_it` does not open it. Calls `wake` for the first frame of a
  /// batch, under the lock, so that nothing is woken after `end`.
  template <class F>
  bool put(outgoing& one, bool open_it, const F& wake) {
    std::lock_guard guard(mutex_);
    if (now_ == ended || (now_ == shut_now && !open_it))
      return false;
    bool first = frames_.empty();
    frames_.push_back(std::move(one));
    filled_ = true;
    now_ = open_now;
    if (first)
      wake();
    return true;
  }
  std::vector<outgoing> take() {
    std::lock_guard guard(mutex_);
    filled_ = false;
    return std::exchange(frames_, {});
  }
  bool empty() const { return !filled_; }
  void open() { move_to(open_now); }
  std::vector<outgoing> shut() { return move_to(shut_now); }
  std::vector<outgoing> end() { return move_to(ended); }

private:
  enum phase { open_now, shut_now, ended };

  std::vector<outgoing> move_to(phase next) {
    std::lock_guard guard(mutex_);
    if (now_ != ended)
      now_ = next;
    if (next == open_now)
      return {};
    filled_ = false;
    return std::exchange(frames_, {});
  }

  std::mutex mutex_;
  phase now_ = open_now;
  std::vector<outgoing> frames_;
  std::atomic<bool> filled_{false};
};

/// Number of bytes that wait to be written. Shared by all who add bytes or
/// write them; any thread.
using byte_gauge = std::shared_ptr<std::atomic<std::size_t>>;

/// Common state of all sockets of one link, and its own loop, which accepts and
/// dials them. `offers` and `client_loops` do not change after the start. All
/// other fields belong to that loop's thread, unless their comment says
/// otherwise.
class link_core final : public link_loop,
                        public std::enable_shared_from_this<link_core> {
public:
  link_core(caf::actor_system& with, loop& lives_on, link_settings made_with);

  void begin();
  void end();
  void accept(int socket, std::string peer);
  /// Counts the end of an accepted connection, on the thread of its loop.
  void count_closed(const connection& one);
  /// Returns false once the link has ended, when the loop may be gone. Any
  /// thread.
  bool post_if_started(loop& where, std::function<void()> work);
  link_hello hello(priority by) const {
    return {settings.cluster, settings.node, settings.incarnation, by};
  }
  /// Whether a peer that has no server's certificate is refused that actor;
  /// one with a client agent's (true) is no server for certain. An unverified
  /// peer connected before verify_incoming was set, and is about to reconnect.
  bool is_for_servers(caf::atom_value name, bool is_client,
                      bool is_verified) const {
    if (std::ranges::count(settings.for_proven_servers, name) > 0)
      return true;
    return is_reserved_for_servers(name) &&
           (is_client || (is_verified && settings.tls->tells_servers()));
  }
  bool is_reserved_for_servers(caf::atom_value name) const {
    return std::ranges::count(settings.for_servers, name) > 0;
  }
  /// Whether this node dials that IP address. Only servers are dialled.
  bool is_server_host(const std::string& host);
  bool is_for_strangers(caf::atom_value name) const {
    auto& those = settings.for_strangers;
    return std::find(those.begin(), those.end(), name) != those.end();
  }
  std::size_t queue_max(priority by) const {
    return by == priority::control ? settings.limits.control_queue_bytes_max
                                   : settings.limits.bulk_queue_bytes_max;
  }

  caf::actor_system& system;
  const link_settings settings;
  /// A name has one actor, or one for each of the `client_loops`.
  std::unordered_map<std::uint64_t, std::vector<caf::strong_actor_ptr>> offers;
  std::vector<std::unique_ptr<link_loop>> client_loops;
  std::vector<std::unique_ptr<listener>> listeners;
  std::vector<int> ports; // of the listeners, even after they are closed
  connection_counts accepted_of_one;       // any thread
  std::atomic<std::size_t> accepted = 0;   // likewise
  std::size_t strangers = 0;               // of those
  std::map<std::string, std::string> told; // failures that were logged, by
                                           // address
  peer_failures failures;
  link_counts counts; // any thread
  step_pool handshakes;
  gateway_routes gateways;
  /// By datacenter: the gateway of the latest successful connection.
  std::map<std::string, std::string> working_gateways;

  struct peer {
    std::shared_ptr<channel> to;
    std::map<caf::atom_value, caf::strong_actor_ptr> handles;
    bool unheld = false; // nobody held a handle at the last search
  };
  std::mutex mutex; // guards `peers` and `now`; any thread
  std::map<std::pair<std::string, priority>, peer> peers;
  enum class phase { made, started, ended } now = phase::made;
  bool is_started() {
    std::lock_guard guard(mutex);
    return now == phase::started;
  }

private:
  void before_writes() override { handshakes.dispatch(); }
  void after_tick() override;
  void drop_unheld();

  int ticks_ = 0;
};

/// Hears of the connection that it has opened.
class dialler {
public:
  virtual ~dialler() = default;
  virtual void on_up() = 0;
  /// The connection must be replaced by one with TLS. It completes its pending
  /// requests, and closes without a call of `on_lost`.
  virtual void on_retired() = 0;
  /// Called at most once, and from no method of the connection but `close`.
  virtual void on_lost(const std::string& why, error_cause cause) = 0;
};

class connection final : public fair_poll::guest,
                         public std::enable_shared_from_this<connection> {
public:
  connection(link_core& core, priority by, std::string peer);

  /// Takes over an accepted socket.
  void accept(int socket);
  /// The loop on which it lives. It does not change after the first request.
  link_loop& home() const { return *loop_; }
  /// Connects, and tells `who` the outcome. With `prefers_tls`, it uses TLS
  /// even without verify_outgoing.
  void dial(const sockaddr* where, std::weak_ptr<dialler> who,
            bool prefers_tls);

  bool is_up() const { return greeted_ && !closed_; }
  bool is_closed() const { return closed_; }
  /// Whether the TCP connect of a dialled connection has succeeded.
  bool has_connected() const { return has_connected_; }
  /// 0 on a LAN. During the handshake, it may include the peer's queueing.
  span round_trip() const;
  /// Whether the peer seems to be a server. This grants priority, not access.
  bool has_priority() const { return dialled_ || is_from_server_; }
  bool is_verified_server() const {
    return is_verified_ && kind_ == peer_kind::server;
  }
  /// For a closed connection: whether a verified peer has rejected us.
  bool was_rejected() const;
  bool is_dialled() const { return dialled_; }
  bool is_stranger() const { return kind_ == peer_kind::stranger; }
  priority by() const { return by_; }
  const std::string& peer() const { return peer_; }
  std::size_t pending() const { return pending_.size(); }
  const byte_gauge& gauge() const { return gauge_; }
  void share_gauge(byte_gauge with) { gauge_ = std::move(with); }

  /// Sends a frame; false if too many requests wait for answers already.
  bool send(outgoing one);
  /// The same without a copy, for callers on the loop's thread: append a frame
  /// to `tail()`, then pass its size to `appended`.
  std::vector<char>& tail();
  bool appended(std::size_t bytes, std::uint64_t id, asked by);
  void send_frame(const frame_header& header, std::string_view payload);
  void respond(std::uint64_t id, const caf::type_erased_tuple& what);
  /// For a reply that has a `queued_body`.
  void queue_reply(std::uint64_t id, remote_reply reply);
  /// Takes no more from the `reply_queue` until the current output is written.
  void pause_replies();

  void write();
  void check_time(span now);
  /// Restarts the silence limit after a pause in which we could not listen.
  void forgive_silence(span now) { heard_ = now; }
  void close(const std::string& why, error_cause cause = error_cause::other);

private:
  struct write_request;

  bool open(int family);
  bool open_accepted(int socket);
  void set_options();
  void set_tcp_timeout(span round_trip);
  span silence_max() const;
  bool is_resting() const { return sent_rest_ && heard_rest_; }
  void end_rest();
  void keep_alive();
  bool may_rest() const;
  span ping_pause(span now) const;
  bool needs_new_handshake() const;
  bool has_outlived_ca(span now);
  void retire(span now);
  int descriptor() const;
  void set_reading(bool on);
  void on_ready(std::uint32_t events) override;
  void prioritize();
  bool must_move_for(const frame_header& header);
  void hold(std::string_view frame);
  void leave_loop();
  void enter_loop();
  void handle_held();
  void reject(const error& why);
  void on_connected(int status);
  void on_read(ssize_t size, const uv_buf_t* buffer);
  status begin_tls(praetor::io::tls_ptr ssl);
  status choose_protocol(char first);
  status on_wire(std::string_view bytes);
  void queue_handshake(std::string_view bytes);
  bool close_if_abandoned();
  void resume_handshake(praetor::io::tls_stream stream);
  status on_tls_progress(bool was_open);
  status check_peer();
  status on_secure();
  status on_bytes(std::string_view bytes);
  result<std::size_t> on_hello(std::string_view bytes);
  bool on_frame(std::string_view frame);
  status on_whole_frame(const frame_header& header, std::string_view payload);
  void on_request(const frame_header& header, std::string_view payload);
  void on_answer(const frame_header& header, std::string_view payload);
  status on_part(const frame_header& header, std::string_view payload);
  void send_ping(ping_kind kind);
  void on_ping(std::uint64_t kind);
  std::size_t encrypt(std::vector<char>& into);
  void control_flow();
  void charge_backlog();
  void write_soon();
  void write_plain();
  void write_secure();
  void drop(std::size_t bytes);
  void queue_rest();
  void queue(std::unique_ptr<write_request> request, std::size_t skip);
  void written(std::size_t bytes);
  uv_stream_t* stream() { return reinterpret_cast<uv_stream_t*>(&tcp_); }

  std::shared_ptr<link_core> core_;
  link_loop* loop_;
  std::size_t place_ = 0; // a hash of the peer's node ID
  bool may_move_ = true;
  std::vector<std::string> held_; // frames that wait for the end of the move
  int moving_socket_ = -1;
  uv_tcp_t tcp_{};
  uv_connect_t connecting_{};
  bool opened_ = false;
  bool dialled_ = false;
  bool spoke_ = false; // the peer has sent something
  bool has_connected_ = false;
  bool is_from_server_ = false;
  bool is_reading_ = false;
  bool has_tls_reply_ = false; // we have responded to the peer's TLS hello
  bool prefers_tls_ = false;
  bool is_verified_ = false;    // the handshake checked certificates
  bool trusts_peer_ = false;    // and accepted the peer's
  bool must_reconnect_ = false; // on the server's request
  bool sent_rest_ = false;      // as our latest frame
  bool heard_rest_ = false;     // as the peer's
  bool greeted_ = false;
  bool closed_ = false;
  peer_kind kind_ = peer_kind::unknown; // by its certificate
  std::size_t heard_bytes_ = 0;         // from a stranger
  priority by_;
  std::string peer_;
  std::weak_ptr<dialler> who_;
  byte_gauge gauge_;
  std::unique_ptr<praetor::io::tls_stream> secure_; // null: no TLS
  std::string hello_;                               // received bytes of the
                                                    // peer's hello
  /// While a handshake step has the TLS stream, `secure_` is empty, and nothing
  /// is read or written.
  std::optional<step_pool::ticket> step_;
  std::size_t step_bytes_ = 0;
  frame_reader reader_;
  std::string trouble_; // why a frame was refused
  std::unordered_map<std::uint64_t, asked> pending_;
  caf::strong_actor_ptr answers_; // sender of all requests of the peer
  std::shared_ptr<outbox> box_;   // its answers from other threads
  std::map<std::uint64_t, std::shared_ptr<reply_assembly>> assemblies_;
  std::shared_ptr<reply_queue> replies_; // created on demand
  std::size_t bytes_before_replies_ = 0; // see `pause_replies`
  std::optional<memory_charge> backlog_; // for `unsent_`, if that is large

  std::deque<std::vector<char>> out_;
  std::size_t written_of_front_ = 0;
  std::size_t unsent_ = 0; // in out_ and in a write under way
  bool writing_ = false;
  bool dirty_ = false;
  span heard_{};
  span input_delay_{}; // how long the last input waited for its turn
  span sent_{};
  span message_heard_{}; // when the last frame other than a ping arrived
  span born_{};
  std::optional<span> first_response_; // time from the dial to the first input
  std::optional<span> retired_at_;
  peer_credentials credentials_;
  std::optional<span> replace_at_; // set once the peer's CA is retired
  round_trip_meter meter_;
};

/// The steady clock. Any thread.
span link_clock();

/// The sender of all requests that arrive on a connection: answers to it go
/// back to the peer. Any thread.
caf::strong_actor_ptr make_answer_ref(std::shared_ptr<link_core> core,
                                      const std::shared_ptr<connection>& to,
                                      std::shared_ptr<outbox> box);

} // namespace praetor::actors::io

#pragma once

// Runs a server's cluster peerings, with all I/O behind `peering_io`. It is
// idle until the state has a peering. Only the leader has streams.
//
// A peering has one Raft proposal in flight at most, and each task starts from
// the state that includes the previous proposal.

#include "actors/base/log_line.hpp"
#include "actors/config/config.hpp"
#include "actors/messages/peering_interfaces.hpp"
#include "actors/messages/shared_state.hpp"
#include "protocol/peering/lifecycle.hpp"
#include "storage/state/peering/export_tracker.hpp"

namespace praetor::actors {

/// The time for each step of a connection before it is authenticated.
inline constexpr span peering_handshake_max = std::chrono::seconds(5);
/// The pause after a failure to listen, to sign a certificate or to write.
inline constexpr span peering_retry_delay = std::chrono::seconds(5);

/// No function calls back before it has returned.
class peering_io {
public:
  using connection_id = std::uint64_t;
  using handler = std::function<void(const status&)>;

  virtual ~peering_io() = default;
  virtual instant now() const = 0;
  virtual void post(std::function<void()> work) = 0;
  virtual void propose(const model::command& command, handler done) = 0;
  virtual void confirm_leadership(handler done) = 0;
  /// Opens the port for peers if necessary, and returns its number.
  virtual result<int> listen() = 0;
  /// Sends `greeting` once the server has proved to be the peer of `record`.
  virtual void dial(connection_id id, const std::string& address,
                    const model::peering& record, std::string greeting) = 0;
  /// Returns the size of the send queue, or nothing during the dial.
  virtual std::optional<std::size_t> send(connection_id id,
                                          std::string_view bytes) = 0;
  virtual void set_reading(connection_id id, bool on) = 0;
  virtual void close(connection_id id) = 0;
};

class peering_manager {
public:
  using connection_id = peering_io::connection_id;
  using write_handler = peering_io::handler;
  using reply_handler = std::function<void(const result<std::string>& token)>;

  peering_manager(peering_io& io, const agent_config& config,
                  const shared_state& shared)
      : io_(io), config_(config), shared_(shared) {}

  void execute(const peering_request& request, reply_handler reply);
  peering_streams report() const;
  void on_leadership();
  void on_state(bool is_restored);
  void on_tick();
  connection_id on_accepted();
  /// Takes decrypted bytes, or the reason why the connection ended.
  void on_input(connection_id id, const result<std::string>& input);
  void stop();

  bool is_leader() const { return is_leader_; }
  bool is_stopped() const { return is_stopped_; }
  bool needs_tick() const {
    return !peers_.empty() || !connections_.empty() || !waiting_.empty();
  }
  std::string leader_address() const;

private:
  enum class phase : std::uint8_t {
    accepted,   // awaits `hello`
    admitting,  // the secret is being checked
    exchanging, // has offered a token's secret, and awaits `welcome`
    dialed,     // awaits `welcome` for a stream
    opening,    // authenticated; waits for the peering's earlier proposals
    streaming,
    synced,  // streaming, and both sides have caught up
    closing, // the last frame is on its way
  };

  struct connection {
    phase step = phase::accepted;
    instant deadline;
    std::string peer_name; // empty until an inbound stream is authenticated
    std::string secret;    // of the stream
    peering::frame_reader reader;
    std::unique_ptr<peering::stream> stream;
    storage::export_tracker tracker;
  };

  /// An `establish` request in progress.
  struct establishment {
    model::peering record; // to store on success
    std::string token_secret;
    model::peering_ptr previous;   // null: the peering is new
    bool is_written_ahead = false; // `previous` must be restored on failure
    reply_handler reply;
    instant deadline;
    connection_id attempt = 0;
  };

  struct peer {
    std::string name;
    std::deque<std::function<void(peer&)>> tasks;
    bool is_writing = false;
    write_handler on_written;
    connection_id link = 0; // of the stream, from the dial on
    std::unique_ptr<establishment> establishing;
    http::peering_stream_status status;
    std::size_t failures = 0; // since the stream was last in sync
    instant next_dial;
    instant disconnected_at;
    bool omits_generation = false; // because the acceptor cannot read it
    instant next_write; // of the observed state, after a failed write
  };

  struct waiting_request {
    peering_request request;
    reply_handler reply;
    instant deadline;
  };

  // manager.cpp
  state_ptr newest() const { return shared_.state.newest().shared(); }
  model::peering_ptr record_of(const peer& remote) const;
  peer& peer_named(const std::string& name);
  void refresh();
  void enqueue(const std::string& name, std::function<void(peer&)> task);
  void advance(peer& remote);
  void store_observation(peer& remote, const storage::peer_data& stored);
  void write(peer& remote, const model::peering_change& change,
             const write_handler& done);
  void put(peer& remote, model::peering record, const write_handler& done);
  static write_handler log_failure(const peer& remote);

  // requests.cpp
  void start_requests();
  void generate_token(peer& remote, const waiting_request& call);
  void establish(peer& remote, const waiting_request& call);
  void finish_establishment(peer& remote, const status& exchanged);
  void remove(peer& remote, const reply_handler& reply);

  // connections.cpp
  connection* find(connection_id id);
  connection_id add_connection(phase step, const std::string& peer_name);
  connection_id dial(peer& remote, const model::peering& record,
                     const std::string& token_secret);
  void read_frames(connection_id id);
  status on_frame(connection_id id, peering::frame message);
  void on_hello(connection_id id, const peering::hello& greeting);
  void admit(connection_id id, peer& remote, const peering::hello& greeting);
  void on_goodbye(connection_id id, const peering::goodbye& farewell);
  void detach(connection_id id, const error& cause);
  void close(connection_id id, const error& cause);
  void close_with(connection_id id, const peering::frame& last);
  void close_all(const std::string& reason);

  // streams.cpp
  void open_stream(connection_id id, peer& remote);
  void send_exports(peer& remote);
  void store_import(peer& remote, const storage::peer_data& stored);

  peering_io& io_;
  const agent_config& config_;
  const shared_state& shared_;
  bool is_stopped_ = false;
  bool is_leader_ = false;
  std::uint64_t term_ = 0;
  instant leader_since_;

  std::vector<waiting_request> waiting_;
  std::map<std::string, peer> peers_;
  std::map<connection_id, connection> connections_;
  connection_id last_connection_ = 0;
};

} // namespace praetor::actors

#pragma once

// The actor that runs a server's cluster peerings. It is idle until the state
// has a peering. Only the leader has streams.
//
// A peering has one Raft proposal in flight at most, and each task starts from
// the state that includes the previous proposal.

#include "actors/base/log_line.hpp"
#include "actors/certificates/ca_runner.hpp"
#include "actors/messages/peering_interfaces.hpp"
#include "actors/peering/port.hpp"
#include "actors/server/server.hpp"
#include "protocol/peering/lifecycle.hpp"
#include "storage/state/peering/export_tracker.hpp"

namespace praetor::actors {

class peering_manager {
public:
  using write_handler = std::function<void(const status&)>;
  using reply_handler = std::function<void(const result<std::string>& token)>;

  /// All three must outlive the manager's work.
  peering_manager(io::loop& on, const agent_config& config, const server& core);

  // These run in the actor.
  void start(caf::scheduled_actor* self) { self_ = self; }
  void execute(const peering_request& request, reply_handler reply);
  peering_streams report() const;
  void on_leadership();
  void on_state(bool is_restored);
  void on_tick();

  // These run on the actor's loop.
  /// Takes over a connection to the configured `grpc_tls` port.
  void classify(int socket, const peering_port::socket_handler& on_proxy);
  void stop();

private:
  using connection_id = std::uint64_t;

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
    praetor::io::probe dial;
    std::shared_ptr<io::peer_socket> socket;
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
    peering_stream_status status;
    std::size_t failures = 0; // since the stream was last in sync
    instant next_dial;
    instant next_write; // of the observed state, after a failed write
  };

  struct waiting_request {
    peering_request request;
    reply_handler reply;
    instant deadline;
  };

  // manager.cpp
  state_ptr newest() const { return core_.readers->state.newest().shared(); }
  model::peering_ptr record_of(const peer& remote) const;
  peer& peer_named(const std::string& name);
  std::string leader_address() const;
  void post(std::function<void()> work);
  void arm_tick();
  void refresh();
  void renew_certificate();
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
  void attach(connection_id id, int socket, praetor::io::tls_ptr ssl,
              std::string greeting);
  void accept(int socket);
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

  io::loop& loop_;
  const agent_config& config_;
  const server& core_;
  caf::scheduled_actor* self_ = nullptr;
  peering_port port_;
  instant next_listen_;
  bool is_used_ = false;
  bool is_stopped_ = false;
  bool is_tick_armed_ = false;
  bool is_leader_ = false;
  std::uint64_t term_ = 0;
  instant leader_since_;

  ca_runner signer_;
  std::shared_ptr<const io::tls_server> tls_;
  model::mesh_authority_ptr signed_by_;
  instant next_renewal_;

  std::vector<waiting_request> waiting_;
  std::map<std::string, peer> peers_;
  std::map<connection_id, connection> connections_;
  connection_id last_connection_ = 0;
};

/// Spawns the actor of `manager` on `on`, and subscribes it to the server.
peering_actor spawn_peering(caf::actor_system& system, io::loop& on,
                            io::loop& apply_loop, const server& core,
                            std::shared_ptr<peering_manager> manager);

} // namespace praetor::actors

#pragma once

// A simulated server, through crashes and restarts. Its disk stays; its actors
// are those of a real node, started anew each time. Two interceptors stand
// between them: one lets saves take time, the other shows and delays what is
// applied.

#include "actors/base/own_disk.hpp"
#include "actors/serving/serving.hpp"
#include "actors/sim/clients/client_api.hpp"
#include "actors/sim/member.hpp"

namespace praetor::actors::sim {

/// The time that a save takes is drawn from this range.
struct disk_pace {
  span least = std::chrono::microseconds(50);
  span most = std::chrono::milliseconds(2);
};

/// Observes what servers do; this one notices nothing.
class witness {
public:
  virtual ~witness() = default;
  virtual void on_start(std::size_t which, modify_index applied) {}
  /// The server, whose core is in `in_term`, is about to apply this.
  virtual void on_commit(std::size_t which, const committed& what,
                         term in_term) {}
  virtual void on_adopt(std::size_t which, const state_ptr& what) {}
};

struct node_options {
  std::size_t number = 0;
  node_id id;
  std::uint64_t seed = 0;
  agent_config config;
  bool small_batches = false;
  span clock_reads = std::chrono::hours(1);
  std::int64_t drift_ppm = 0;
  /// The calendar when its clock read zero.
  wall_ns day_one = default_day_one;
  std::size_t segment_bytes = lab_segment_bytes;
  storage::journal_bounds remembered;
  /// For a server with gossip and an agent; null for one without.
  const member_settings* members = nullptr;
  injected_faults injected;
};

class node {
public:
  node(network& net, timeline& time, trace& kept, witness& looks_on,
       node_options chosen);
  ~node();
  node(const node&) = delete;
  node& operator=(const node&) = delete;

  const node_id& id() const { return chosen_.id; }
  /// Of its gossip member, if it has one; stays when the disk is lost.
  const std::string& name() const;
  std::size_t number() const { return chosen_.number; }
  bool is_up() const { return net_.at(chosen_.number).is_up; }
  bool is_paused() const { return net_.at(chosen_.number).is_paused; }

  /// Recovers from the disk and starts. `others` are the addresses of all
  /// servers, which a node with gossip finds itself. `errc::corrupt` also when
  /// the log lacks saved entries.
  status start(const server_list& others);
  /// The saved entries that the log lacked at the last start.
  enum class loss : std::uint8_t {
    none,
    tail, // the last batch, or the end that a stray write hit: damage that
          // recovery cannot tell from a torn write
    more, // others, which recovery must have noticed
  };
  loss lost() const { return lost_; }
  /// Notes the saved index, after each step.
  void note_saved();
  /// The process ends and the power fails. The actors end when the world next
  /// settles.
  void crash(storage::simulated_disk::crash_options how);
  /// While it is down: the next start finds an empty disk, and the server gets
  /// another id.
  void lose_disk(node_id next);
  /// While it is down: the next start applies a `peers.json` with these voters.
  void write_peers_file(const std::vector<node_id>& voters);
  /// Lets the waiting save fail after so many calls to the disk; the world must
  /// settle before `crash`. False when no save waits.
  bool begin_torn_save(std::size_t calls);
  void pause() { net_.pause(chosen_.number); }
  void resume() { net_.resume(chosen_.number); }

  /// The state applier does nothing for this time, as during a large command.
  /// Replaces an earlier stall.
  void stall_applier(span duration);

  /// Starts the cluster with these voters, of which this server is one.
  void bootstrap(std::vector<node_id> voters);
  void transfer_leadership(const node_id& to);
  void ask(asked_ptr what);

  /// Null when the server is down or its Raft peer has stopped.
  const raft::core* core() const;
  bool has_given_up() const;
  /// The term and the vote that would survive a power failure.
  raft::hard_state durable_hard_state() const;
  state_ptr newest() const;
  /// Grows with each state of this life.
  std::uint64_t state_version() const;
  /// Null when the server is down or has no member.
  member* own() const { return is_up() ? member_.get() : nullptr; }

  /// Valid while the server is up.
  const server& handles() const { return handles_; }

  node_clock clock;
  span wall_step{}; // by which its wall clock was set ahead
  storage::simulated_disk disk;
  disk_pace pace;

  // -- for the interceptors
  void on_keeper_input(const caf::type_erased_tuple& what);
  void save_later(bool is_snapshot, caf::strong_actor_ptr target,
                  caf::mailbox_element_ptr what);

private:
  struct waiting_save {
    caf::strong_actor_ptr target;
    caf::mailbox_element_ptr what;
  };
  void interpose(server& made);
  void spawn_client_api();
  void spawn_member(model::kept_local kept, bool has_history);
  wall_ns wall_time() const;
  void adopt(caf::strong_actor_ptr one) { ours_.push_back(std::move(one)); }
  void resume_applier();
  void run_save(bool is_snapshot);
  void note_batch(const caf::type_erased_tuple& request);
  loss lost_of(const raft::core& found) const;
  bool last_fell_on_all_after(log_index last) const;

  network& net_;
  timeline& time_;
  trace& trace_;
  witness& looks_on_;
  node_options chosen_;
  prng chance_;
  std::unique_ptr<io::carrier> carrier_;
  std::unique_ptr<response_cache> answers_;
  server handles_;
  blocking_queries_actor watches_;
  client_api_actor api_;
  std::unique_ptr<member> member_;
  std::vector<caf::strong_actor_ptr> ours_;
  const raft::core* core_ = nullptr;
  std::deque<waiting_save> saves_[2]; // of the log, of snapshots
  instant disk_free_[2];
  std::deque<waiting_save> unapplied_; // the applier's messages during a stall
  instant applier_free_{};
  raft::log_place saved_;          // the last entry reported as durable
  std::vector<log_index> batches_; // of the log: the first index of each
  loss lost_ = loss::none;
  std::optional<std::string> peers_file_;
};

} // namespace praetor::actors::sim

#pragma once

// `praetor exec`: this node's part of a job that somebody has left in the
// key/value store. Under PREFIX/SESSION/NODE/ it writes `ack`, then what the
// program says as `out/00000`, `out/00001`..., and its code as `exit`; all of
// it locked by the session of whoever waits, so that it goes with them.

#include "actors/base/clock.hpp"
#include "actors/messages/interfaces.hpp"
#include "actors/messages/remote_interfaces.hpp"
#include "actors/messages/shared_state.hpp"
#include "actors/runtime/loop.hpp"
#include "http/records/remote_exec.hpp"

#include <deque>

namespace praetor::actors {

/// What was said is written at least this often, in pieces of this at most
/// (Consul's).
inline constexpr span exec_flush_interval = std::chrono::milliseconds(500);
inline constexpr std::size_t exec_piece_bytes_max = 4096;
/// More of one program is not told: every byte goes through the log.
inline constexpr std::size_t exec_output_bytes_max = 4u << 20;
/// Programs of others that run at once; further jobs are left out.
inline constexpr int exec_jobs_max = 64;
/// A program runs for so long: nobody waits for it any more.
inline constexpr span exec_time_max = std::chrono::hours(24);
/// The event may come before the job has reached this server: it is looked
/// for so often, an interval apart.
inline constexpr int exec_job_looks = 4;
/// The code of what could not be started (Consul's).
inline constexpr int exec_code_not_started = 255;

using remote_exec_actor = caf::typed_actor<
    caf::reacts_to<at::received, std::string>, // was said
                                               /// The program has ended with
                                               /// that code.
    caf::reacts_to<at::closed, int>,
    /// Time passes.
    caf::reacts_to<at::tick>>;

/// What becomes of the program, told on any thread.
struct exec_sink {
  std::function<void(std::string)> said;
  std::function<void(int)> ended;
};
using exec_starter =
    std::function<void(std::vector<std::string> args, exec_sink to)>;
/// As processes of this loop.
exec_starter start_on(io::loop& where);

struct remote_exec_parts {
  remote_exec_parts() = default;
  std::string node; // ours
  http::exec_place place;
  std::string event_id;
  std::string token; // on whose behalf a server is asked
  cluster_client_actor cluster;
  std::shared_ptr<shared_state> readers;
  bool has_keys = true; // false: a server is asked for the job
  /// Replaces `cluster` on a server whose keys may be in Consul.
  rpc_server_actor own_server;
  clock* time = nullptr;
  exec_starter start;
  std::string shell = "/bin/sh";
  std::string script_directory = "/tmp";
};

struct remote_exec_state : remote_exec_parts {
  remote_exec_state();
  remote_exec_state(const remote_exec_state&) = delete;
  remote_exec_state& operator=(const remote_exec_state&) = delete;
  ~remote_exec_state();
  static inline const char* name = "remote_exec";

  http::exec_job job;
  int looks = 0;
  bool is_asking = false; // a server for the job
  bool runs = false;      // or has run
  std::string script_path;
  std::string pending; // said, not written yet
  std::size_t told = 0;
  std::uint64_t next_piece = 0;
  instant last_word{};
  /// Keys below ours and their values, written one after the other.
  std::deque<std::pair<std::string, std::string>> writes;
  bool is_writing = false;
  bool is_over = false;
};

/// Whether another job may run beside those that do.
bool may_exec();

using remote_exec_ptr = io::pinned_ptr<remote_exec_actor, remote_exec_state>;

remote_exec_actor::behavior_type
remote_exec(remote_exec_ptr self, std::shared_ptr<remote_exec_parts> parts);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::remote_exec_parts>)

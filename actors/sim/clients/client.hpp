#pragma once

// Clients of the simulated cluster: some write and read registers, some take
// locks, some watch a key. Each sends one request at a time to a server of its
// choice. Their operations are recorded for the checks at the end.

#include "actors/sim/check/auditor.hpp"
#include "actors/sim/check/history.hpp"

namespace praetor::actors::sim {

/// The number of clients of each kind, and how busy they are.
struct client_options {
  std::size_t registers = 3;
  std::size_t lockers = 1;
  std::size_t watchers = 1;
  std::size_t followers = 1;
  std::size_t keys = 4;
  /// The longest pause between an answer and the next request.
  span pause_max = std::chrono::milliseconds(120);
};

struct client_counts {
  std::uint64_t asked = 0;
  std::uint64_t done = 0;
  std::uint64_t refused = 0;
  std::uint64_t in_doubt = 0;
  std::uint64_t locks = 0;
  std::uint64_t watched = 0; // answers to watches
};

class clients {
public:
  clients(timeline& time, network& net,
          std::vector<std::unique_ptr<node>>& nodes, auditor& checks,
          std::uint64_t seed, client_options chosen);
  ~clients();

  void start();
  /// Clients finish their current request and send no other; watchers go on.
  void stop_writing() { writing_ = false; }
  void stop() { writing_ = watching_ = false; }
  /// This server has crashed, and its connections are closed.
  void on_crash(std::size_t which);

  /// The operations on the registers.
  const history& past() const { return past_; }
  const client_counts& counts() const { return counts_; }
  /// Checks the answers to watches, after the end of the run.
  void check_watches();

  // -- for fault sequences: one more request, recorded with the others --------

  void put_at(std::size_t server);
  void get_at(std::size_t server, http::consistency level);
  /// The number of those puts without an answer.
  std::size_t puts_waiting() const { return puts_waiting_; }

  /// Sends a request that is not recorded. `then` gets the answer, or a doubt
  /// after `at_most`.
  void ask(std::size_t server, asked what, span at_most,
           std::function<void(const told&)> then);

private:
  struct one; // a client
  struct register_client;
  struct lock_client;
  struct watch_client;
  struct follow_client;
  struct pending {
    std::size_t server = 0;
    std::function<void(const told&)> then;
  };

  std::size_t some_server(one& who);
  bool goes_on(const one& who) const;
  void next_later(one& who);
  void finish(std::uint64_t id, const told& what);

  timeline& time_;
  network& net_;
  std::vector<std::unique_ptr<node>>& nodes_;
  auditor& checks_;
  prng chance_;
  client_options chosen_;
  bool writing_ = true;
  bool watching_ = true;
  std::vector<std::unique_ptr<one>> all_;
  std::unique_ptr<register_client> guest_; // of fault sequences
  std::size_t puts_waiting_ = 0;
  std::uint64_t next_id_ = 1;
  std::map<std::uint64_t, pending> pending_;
  history past_;
  client_counts counts_;
};

} // namespace praetor::actors::sim

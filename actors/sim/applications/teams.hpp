#pragma once

// The services on the client hosts, and the events that change them:
//
// - `web` registers through the API with a TCP check, and is deployed often.
// - `db` has a TTL check, and registers its role as a tag that others may
//   override.
// - `job` is defined in a file, and reports only changes to its TTL check.
// - `shop` has a health endpoint that queries its own agent.
//
// Each host's files also have the node check `disk`, without a token.

#include "actors/sim/applications/site.hpp"

#include <deque>

namespace praetor::actors::sim::apps {

class teams {
public:
  explicit teams(site& where);

  void start();
  std::vector<storm_event> events();
  /// The requests that agents have not acknowledged yet.
  std::vector<finding> compare() const;

private:
  struct agent_call {
    std::string target;
    std::string body = {};
    account holder = account::deployer;
    std::function<void(const std::string& token)> on_success = {};
  };

  // teams.cpp
  void probe(std::size_t host, const model::check_definition& check,
             const std::function<void(bool)>& done);
  void note_probe(const instance_key& key, bool passes);
  void expect_early_probe(const instance_key& key);
  void call(const instance_key& key, agent_call request);
  void send_next(const instance_key& key);
  std::string new_address();
  instance_key launch(const std::string& service, std::size_t host);
  void announce(const instance_key& key);
  void expect_sync(const instance_key& key, instant possible_since);
  void set_health(const instance_key& key, bool is_healthy);
  void set_maintenance(const instance_key& key, bool is_on);
  void retire(const instance_key& key, bool deregisters);
  void write_files(std::size_t host);
  void send_heartbeats();

  // team_events.cpp
  std::vector<instance_key> instances_of(std::string_view service) const;
  void deploy(prng& rng);
  void redeploy(prng& rng);
  void scale(prng& rng);
  void toggle_health(prng& rng, const char* service);
  void break_dependency(prng& rng);
  void change_roles(prng& rng);
  void maintain(prng& rng);
  void edit_files(prng& rng);
  void move_job(prng& rng);
  void report_and_restart(prng& rng);
  void break_files(prng& rng);

  site& site_;
  std::size_t serial_ = 0; // of IDs and addresses
  /// Each program repeats its first request until the agent accepts it. An
  /// empty ID is the host's operator.
  std::map<instance_key, std::deque<agent_call>> calls_;
  std::set<instance_key> retired_;
  /// The last probe of each `web` since its process and its agent started.
  struct probe_record {
    instant time;
    bool has_passed = false;
    bool is_first = false;
  };
  std::map<instance_key, probe_record> last_probes_;
};

} // namespace praetor::actors::sim::apps

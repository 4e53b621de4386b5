#pragma once

// One node of the cluster: spawns the actors, wires them, stops them in
// order. It alone decides what runs where.

#include "actors/base/log.hpp"
#include "actors/config/config.hpp"
#include "protocol/base/result.hpp"

#include <functional>
#include <memory>

namespace praetor::actors {

/// How long an orderly stop may take; then the process ends all the same.
inline constexpr span stop_time_max = std::chrono::seconds(5);

class node {
public:
  /// Returns the keys of the changed settings that need a restart.
  using reload_handler = std::function<result<std::vector<std::string>>()>;

  /// Makes ids, opens the data directory and binds every port: what can fail
  /// fails here, before anything runs.
  static result<std::unique_ptr<node>> make(agent_config config,
                                            std::shared_ptr<log_hub> log);
  ~node();
  node(const node&) = delete;
  node& operator=(const node&) = delete;

  /// Starts the threads and actors. On any thread `on_leave` is called when a
  /// client asks the node to leave, `on_reload` to read the files again,
  /// `on_failure` when it gives up joining, and `on_broken` when a server can
  /// no longer save or apply its log.
  void start(std::function<void()> on_leave, reload_handler on_reload,
             std::function<void()> on_failure, std::function<void()> on_broken);

  /// Fails if the TLS files of `fresh` have a problem that those in use lack.
  status check_new_certificates(const agent_config& fresh) const;
  /// Applies a configuration that `plan_reload` has returned.
  void redefine(agent_config fresh);

  /// Opens the listeners whose templates yield new addresses. Call this
  /// periodically, on the thread that calls `stop`.
  void follow_interfaces();

  /// The current metrics as lines of text. Blocks until the agent responds.
  std::string dump_metrics();

  /// Hands leadership to another server and says good-bye to the members.
  void leave();

  /// Stops in order: those who use before those who serve.
  void stop();

  /// The configuration at startup.
  const agent_config& config() const;
  /// The configuration in effect, without services and checks.
  std::shared_ptr<const agent_config> current_config() const;
  const std::string& id() const;
  /// Whether its packets between members are encrypted.
  bool encrypts_gossip() const;

private:
  class parts;
  explicit node(std::unique_ptr<parts> made);
  void define(const agent_config& config,
              std::vector<model::service_definition> services,
              std::vector<model::check_definition> checks);
  std::unique_ptr<parts> parts_;
};

} // namespace praetor::actors

#pragma once

// What a server without data does so that there is only one cluster.

#include "actors/config/config.hpp"
#include "actors/messages/auto_config_interfaces.hpp"
#include "actors/transport/carrier.hpp"
#include "actors/transport/link_tls.hpp"
#include "protocol/model/enrollment/founding.hpp"
#include "protocol/model/enrollment/join_token.hpp"

#include <mutex>

namespace praetor::actors {

/// Runs a `model::founding_election` during a join. An actor responds on the
/// server port, while the main thread makes the rounds.
class founding_session : public std::enable_shared_from_this<founding_session> {
public:
  founding_session(agent_config config, std::string secret,
                   std::uint64_t servers, const std::string& credential);

  /// Gives `tls` a certificate from the token's root CA.
  status configure(io::link_tls& tls) const;
  void listen(caf::actor_system& system, io::carrier& carrier);

  /// Also replaces each DNS name in `addresses` by all its servers.
  void begin_round(std::vector<std::string>& addresses,
                   model::host_request& request);
  void record(const std::string& address, const remote_reply& reply);
  /// Succeeds if this server has won, and logs why not.
  status end_round();
  bool has_won() const { return has_won_; }

private:
  remote_reply respond(const remote_request& message);

  agent_config config_;
  std::string secret_;
  std::string logged_;
  bool has_won_ = false;
  std::mutex mutex_; // guards `election_`
  model::founding_election election_;
};

/// For `cluster init`: fails if a server runs at an address that the agent is
/// configured to join.
status check_no_server_runs(const agent_config& config);

} // namespace praetor::actors

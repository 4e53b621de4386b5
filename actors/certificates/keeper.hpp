#pragma once

#include "actors/acl/access.hpp"
#include "actors/config/tls_files.hpp"
#include "actors/messages/certificate_interfaces.hpp"
#include "actors/runtime/loop.hpp"
#include "actors/transport/carrier.hpp"
#include "protocol/base/prng.hpp"

namespace praetor::actors {

/// Pauses after a refusal, doubled each time: a server that starts answers
/// soon, and one that refuses for good is not flooded.
inline constexpr span certificate_retry_min = std::chrono::seconds(1);
inline constexpr span certificate_retry_max = std::chrono::seconds(30);
/// Pause before the roots are asked for again after a failure.
inline constexpr span roots_retry = std::chrono::seconds(5);

struct certificate_keeper_parts {
  certificate_keeper_parts() = default;
  std::string node;
  std::string datacenter;
  std::vector<std::string> dns_names;
  std::vector<std::string> addresses;
  std::shared_ptr<token_store> tokens;
  cluster_client_actor cluster;
  io::carrier* carrier = nullptr;
  clock* time = nullptr;
  job_board* jobs = nullptr;
  /// Shows the certificate from now on, to servers and to clients of HTTPS.
  std::function<status(signed_identity)> use;
  /// Has the node dial without TLS, or with it again. False: it verifies its
  /// peers, and so needs TLS.
  std::function<bool()> switch_tls;
  /// Set with auto_config only.
  std::function<result<std::string>()> intro_token;
  /// Whether the agent can reach the servers before the first renewal.
  bool has_saved_certificate = false;
  std::uint64_t seed = 1;
};

struct certificate_keeper_state : certificate_keeper_parts {
  certificate_keeper_state() = default;
  static inline const char* name = "certificate_keeper";

  server_list known;
  std::size_t next_server = 0;
  bool has_certificate = false;
  bool is_open = false; // the gateway hears of servers
  bool is_asking = false;
  int failures = 0;         // since the last certificate
  std::uint64_t ticket = 0; // of the timer that counts
  std::string root;         // id of the one that has signed
  std::string newest_root;  // id of the one that signs now; empty: unknown
  std::optional<query_watch> roots;
  prng chance{1};
};

using certificate_keeper_ptr =
    io::pinned_ptr<certificate_keeper_actor, certificate_keeper_state>;

certificate_keeper_actor::behavior_type
certificate_keeper(certificate_keeper_ptr self,
                   std::shared_ptr<certificate_keeper_parts> parts);

} // namespace praetor::actors

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(
    std::shared_ptr<praetor::actors::certificate_keeper_parts>)

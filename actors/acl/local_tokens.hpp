#pragma once

// A local token never has permissions in another datacenter. As in Consul, its
// requests run there with the anonymous token.

#include "actors/messages/remote.hpp"
#include "actors/messages/shared_state.hpp"

namespace praetor::actors {

struct local_token_filter {
  using reply_handler = std::function<void(const remote_reply&)>;

  const shared_state* node = nullptr;
  std::string datacenter;
  std::string primary; // empty unless this is a secondary with ACLs
  /// Sends a request to the named datacenter.
  std::function<void(const std::string&, remote_request, const reply_handler&)>
      send;

  /// Whether the state has this token, and it is valid only here.
  bool is_local(const std::string& secret) const;
  /// Sends the request, without its token if that is local.
  void forward(const std::string& destination, remote_request call,
               const reply_handler& done) const;
};

} // namespace praetor::actors

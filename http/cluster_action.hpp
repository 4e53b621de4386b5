#pragma once

#include <cstdint>
#include <string>

namespace praetor::http {

/// A request below /v1/operator/cluster. The server decodes the body after it
/// has authorized the request.
struct cluster_action {
  enum class verb_of : std::uint8_t {
    status,
    list_tokens,
    read_rotation,
    configure,
    adopt,
    create_token,
    revoke_token,
    rotate,
    revoke_host
  };
  verb_of verb = verb_of::status;
  std::string name = {}; // the token ID or node name in the path
  std::string body = {};
  bool pretty = false;
  std::string token = {};

  bool is_read() const { return verb <= verb_of::read_rotation; }
};

} // namespace praetor::http

#pragma once

#include "protocol/base/wall_time.hpp"
#include "protocol/model/records.hpp"

namespace praetor::http {

/// Creates or deletes a cluster peering.
struct peering_action {
  enum class verb_of : std::uint8_t { generate_token, establish, remove };
  verb_of verb = verb_of::generate_token;
  std::string name = {};
  model::string_map meta = {};
  std::vector<std::string> external_addresses = {}; // for `generate_token`
  std::string peering_token = {};                   // for `establish`
  bool pretty = false;
  std::string token = {};
};

/// What the current leader has seen of a peering's stream. 0 means never.
struct peering_stream_status {
  bool is_connected = false;
  wall_ns last_heartbeat = 0;
  wall_ns last_receive = 0;
  wall_ns last_send = 0;
  std::string last_error; // empty while the stream works
  std::vector<std::string> mesh_export_errors;
};

} // namespace praetor::http

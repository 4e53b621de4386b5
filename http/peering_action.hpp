#pragma once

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

} // namespace praetor::http

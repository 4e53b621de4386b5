#pragma once

#include "actors/messages/proposal.hpp"

namespace praetor::tests {

struct proposal_source {
  using result_type = void;
  static constexpr bool writes_state = true;
  void operator()(std::string& field) { field = std::move(bytes); }
  std::string bytes;
};

/// A proposal as it arrives from another node, which can send any bytes.
inline actors::proposal received_proposal(std::string bytes) {
  proposal_source source{std::move(bytes)};
  actors::proposal received;
  inspect(source, received);
  return received;
}

} // namespace praetor::tests

#pragma once

// Writes a state as the `state.bin` of a snapshot that Consul 1.8 restores: the
// way back.

#include "protocol/model/mesh/intention.hpp"
#include "storage/consul/kinds.hpp"
#include "storage/state/store.hpp"

#include <functional>
#include <string>

namespace praetor::storage {

/// What is done with libraries that this folder does not use.
struct consul_tools {
  /// JSON as MessagePack. Whole numbers stay whole where Consul has fields of
  /// that type; in free-form objects every number is real, as Go reads JSON.
  std::function<std::string(std::string_view json, bool is_typed)> from_json;
  /// In lower-case hexadecimal digits.
  std::function<std::string(std::string_view bytes)> sha256;
};

struct consul_archive {
  std::string bytes;
  /// Kinds of records that Consul 1.8 does not know, and how many were left
  /// out of each.
  left_out_counts left_out;
};

class consul_exporter;

/// Encodes a state in chunks.
class consul_state_encoder {
public:
  /// Both arguments must outlive the encoder.
  consul_state_encoder(const state& from, const consul_tools& tools);
  ~consul_state_encoder();

  /// The next bytes; none at the end.
  std::string next();
  /// Complete once all bytes were returned.
  const left_out_counts& left_out() const;

private:
  std::unique_ptr<consul_exporter> exporter_;
};

/// Encodes a state at once.
consul_archive write_consul_state(const state& from, const consul_tools& tools);

/// Whether the intention depends only on the names of local services.
bool fits_consul_1_8(const model::intention& intention);

struct rollback_base {
  std::string_view state;       // the `state.bin` of the running Consul
  model::session_list sessions; // valid in its catalog
  bool keeps_intentions = false;
};

/// Replaces the keys, sessions, ACLs and prepared queries of `base`. Its other
/// records stay as they are, so that any release restores the result. Keys lose
/// their TTL.
result<std::string> write_rollback_state(state from, const rollback_base& base,
                                         const consul_tools& tools);

} // namespace praetor::storage

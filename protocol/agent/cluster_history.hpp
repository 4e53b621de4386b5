#pragma once

// Lets a client agent distinguish its cluster from a new one at the same
// addresses. Clusters store no ID, because servers of earlier releases could
// not apply one. Instead the agent looks for a contradiction with what it has
// seen before, so replacing servers one by one is never mistaken for a change.

#include "protocol/base/bytes.hpp"
#include "protocol/base/ids.hpp"

#include <optional>
#include <vector>

namespace praetor::agent {

/// While this key exists, agents of other clusters accept the cluster.
inline constexpr const char* confirmation_key = "praetor/cluster-confirmed";

struct cluster_history {
  /// A server's record in the catalog.
  struct server {
    std::uint64_t identity = 0; // a hash
    modify_index modified = 0;
    friend bool operator==(const server&, const server&) = default;
  };
  static constexpr std::size_t servers_max = 64;

  modify_index applied = 0; // 0: nothing is known
  bool is_restored = false; // from a snapshot, at any time
  bool is_confirmed = false;
  std::vector<server> servers = {};
};

void write_history(byte_writer& output, const cluster_history& history);
std::optional<cluster_history> read_history(byte_reader& input);

enum class cluster_verdict : std::uint8_t {
  same,
  replaced, // another cluster, which the agent has joined
  rejected, // another cluster, which the agent must not use
};

class cluster_memory {
public:
  cluster_memory() = default;
  cluster_memory(cluster_history known, bool rejects_others)
      : known_(std::move(known)), rejects_others_(rejects_others) {}

  /// `seen` may have a lower index than `known()` only if its leader has
  /// confirmed that it is current.
  cluster_verdict observe(const cluster_history& seen);

  /// Whether `seen` is below the known index or is a restore into new servers.
  /// Its log can pass that index at any time, so indexes cannot be compared.
  bool has_other_log(const cluster_history& seen) const;

  const cluster_history& known() const { return known_; }
  /// Whether a server must show its history before it gets requests.
  bool needs_proof() const { return rejects_others_ && known_.applied > 0; }
  bool is_rejecting() const { return rejected_.has_value(); }
  /// True from a change until the operator confirms or reverts it.
  bool has_open_change() const { return rejected_ || former_; }

private:
  cluster_history known_;
  bool rejects_others_ = false;
  std::optional<cluster_history> rejected_;
  std::optional<cluster_history> former_;
};

} // namespace praetor::agent

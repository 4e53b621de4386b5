#pragma once

// Keeps a client agent with its own cluster when a join has brought the servers
// of another into the pool. Each server names some of its voters in a tag, and
// servers whose tags overlap are one cluster. A server without the tag is new
// or of an earlier release, and is used unless something speaks against it.

#include "protocol/gossip/member.hpp"

#include <set>

namespace praetor::gossip {

inline constexpr const char* voters_tag = "vt";

/// `is_successor` means that an operator has restored or confirmed the cluster.
std::string encode_voters(const std::vector<std::string>& ids,
                          bool is_successor);

class own_cluster {
public:
  /// A cluster that has run beside ours is no replacement for it during a
  /// restart of our servers.
  static constexpr span failure_wait = std::chrono::seconds(20);
  /// The joins of an agent that starts report the servers one by one.
  static constexpr span join_wait = std::chrono::milliseconds(500);

  own_cluster() = default;
  /// Accepts any bytes.
  explicit own_cluster(std::string_view saved);
  std::string encode() const;

  /// The names of the servers that must not be used. Call this after each
  /// change of `servers`, and periodically while the result is not empty.
  std::set<std::string> exclude(const std::map<std::string, member>& servers,
                                instant now);

private:
  using hash_set = std::set<std::string>; // of node IDs
  struct server;

  static std::vector<server> take_cluster(std::vector<server>& servers,
                                          hash_set known);
  std::vector<server> take_own(std::vector<server>& present, bool have_left,
                               instant now);

  hash_set current_;
  hash_set former_; // the cluster to return to
  hash_set foreign_;
  std::optional<instant> first_server_at_;
  std::optional<instant> missing_since_;
};

} // namespace praetor::gossip

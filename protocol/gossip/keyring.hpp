#pragma once

// The encryption keys of a pool. The first key encrypts, and all of them
// decrypt. So a new key can be distributed before any member uses it, and an
// old one removed after the last member has stopped.

#include "protocol/base/result.hpp"

#include <string>
#include <vector>

namespace praetor::gossip {

/// A packet from a stranger costs one attempt for every key. Changing a pool's
/// key takes two.
inline constexpr std::size_t keys_max = 16;

inline constexpr const char* managed_keys_text =
    "the cluster manages its gossip keys; run 'praetor cluster "
    "rotate-gossip-key'";

class keyring {
public:
  /// Adds a key of raw bytes. After an error the keyring is unchanged.
  status install(const std::string& key);
  /// Makes an installed key the one that encrypts.
  status use(const std::string& key);
  status remove(const std::string& key);

  bool empty() const { return keys_.empty(); }
  /// The keys; the one that encrypts is first.
  const std::vector<std::string>& keys() const { return keys_; }

  friend bool operator==(const keyring&, const keyring&) = default;

private:
  std::vector<std::string> keys_;
};

} // namespace praetor::gossip

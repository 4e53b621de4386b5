#pragma once

// The certificate authority (CA) of the service mesh: its configuration, its
// root certificates with their keys, and its trust domain.

#include "protocol/base/ids.hpp"
#include "protocol/base/time.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace praetor::model {

/// A root certificate. Only the active one signs; earlier ones are still
/// trusted for a while.
struct mesh_root {
  std::string id; // the certificate's SHA-1, in hexadecimal pairs
  std::string name;
  std::uint64_t serial = 0;
  std::string signing_key_id;
  std::string not_before; // RFC 3339
  std::string not_after;
  std::string certificate; // PEM
  std::string private_key; // PEM; never shown
  /// This root, cross-signed by the previous one. PEM.
  std::vector<std::string> intermediates;
  bool active = false;
  std::string key_type; // "ec" or "rsa"
  int key_bits = 0;
  modify_index created = 0;
  modify_index modified = 0;
  friend bool operator==(const mesh_root&, const mesh_root&) = default;
};

struct mesh_authority {
  std::string cluster_id; // a UUID; the trust domain is below ".consul"
  std::string provider;
  std::string config_json; // as clients set it
  bool without_cross_signing = false;
  modify_index created = 0; // of the configuration
  modify_index modified = 0;
  std::vector<mesh_root> roots; // by their ids
  modify_index roots_changed = 0;
  friend bool operator==(const mesh_authority&,
                         const mesh_authority&) = default;

  std::string trust_domain() const { return cluster_id + ".consul"; }
  const mesh_root* active() const {
    for (auto& one : roots)
      if (one.active)
        return &one;
    return nullptr;
  }
};

using mesh_authority_ptr = std::shared_ptr<const mesh_authority>;

} // namespace praetor::model

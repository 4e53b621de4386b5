#pragma once

// The members that a node knew when it stopped. They are saved, so that the
// node finds the cluster again after a restart without any configured address.

#include "protocol/base/result.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace praetor::model {

/// Any one of them leads to all others. With this many, some will still be up.
inline constexpr std::size_t known_members_max = 64;

struct known_member {
  std::string name;
  std::string host;
  std::uint16_t port = 0;
  std::string id = {};    // empty if the file lacks it
  bool is_client = false; // likewise false
  friend bool operator==(const known_member&, const known_member&) = default;
};

struct known_members {
  bool left = false; // this node left on purpose
  std::vector<known_member> others;
  friend bool operator==(const known_members&, const known_members&) = default;
};

std::string encode(const known_members& what);
/// Survives any bytes.
result<known_members> decode_known_members(std::string_view bytes);

} // namespace praetor::model

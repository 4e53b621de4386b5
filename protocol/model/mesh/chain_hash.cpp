#include "protocol/model/mesh/chain_hash.hpp"

#include <array>
#include <cstdint>
#include <cstdio>
#include <string_view>

namespace praetor::model {
namespace {

// A 64-bit FNV-1 hash of each field's name and value. The hashes are combined
// with XOR, so that the order of the fields does not matter.
std::uint64_t hash_of(std::string_view bytes) {
  std::uint64_t hash = 14695981039346656037ull;
  for (auto c : bytes)
    hash = (hash * 1099511628211ull) ^ static_cast<unsigned char>(c);
  return hash;
}

std::string eight_bytes(std::uint64_t x) {
  std::string out;
  for (int i = 0; i < 8; ++i)
    out.push_back(static_cast<char>(x >> (8 * i)));
  return out;
}

std::uint64_t hash_of_field(std::string_view name, std::uint64_t value) {
  return hash_of(eight_bytes(hash_of(name)) + eight_bytes(value));
}

} // namespace

std::string chain_customization::hash() const {
  if (!is_any)
    return {};
  auto mode = hash_of("MeshGatewayConfig") ^
              hash_of_field("Mode", hash_of(mesh_gateway_mode));
  auto timeout = static_cast<std::uint64_t>(connect_timeout.count());
  auto all =
      hash_of("") ^ hash_of_field("OverrideMeshGateway", mode) ^
      hash_of_field("OverrideProtocol", hash_of(protocol)) ^
      hash_of_field("OverrideConnectTimeout", hash_of(eight_bytes(timeout)));
  std::array<char, 17> text{};
  (void)std::snprintf(text.data(), text.size(), "%llx",
                      static_cast<unsigned long long>(all));
  return std::string(text.data()).substr(0, 8);
}

} // namespace praetor::model

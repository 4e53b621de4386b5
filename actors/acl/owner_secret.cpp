#include "actors/acl/owner_secret.hpp"

#include "actors/base/random.hpp"
#include "protocol/base/uuid.hpp"

namespace praetor::actors {

const std::string& owner_secret() {
  static const std::string secret = [] {
    auto bytes = make_secret_bytes(16);
    return bytes ? to_uuid(to_hex(*bytes)) : std::string();
  }();
  return secret;
}

} // namespace praetor::actors

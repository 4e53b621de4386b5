#include "protocol/model/peering/mesh_peers.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/model/query.hpp"

namespace praetor::model {

bool is_plain_server_name(std::string_view text) {
  return !text.empty() && text.size() <= UINT8_MAX && text.front() != '.' &&
         text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_.") ==
             std::string_view::npos;
}

std::string exported_sni(const std::string& service, const std::string& peer,
                         const std::string& trust_domain) {
  PRAETOR_ASSERT(!peer.empty());
  return fold(service + ".default.default." + peer + ".external." +
              trust_domain);
}

std::string forwarded_sni(const std::string& service, const std::string& subset,
                          const std::string& peer,
                          const std::string& trust_domain) {
  return fold((subset.empty() ? "" : subset + ".") + service + ".default." +
              peer + ".forwarded." + trust_domain);
}

} // namespace praetor::model

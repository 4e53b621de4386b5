#include "http/cloud/server_address.hpp"

#include "http/cloud/discover.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/model/enrollment/join_token.hpp"

namespace praetor::http::cloud {

status check_server_address(const std::string& address) {
  if (address.size() > model::join_address_bytes_max)
    return bad_input("an address may have at most 512 bytes");
  if (is_auto_join(address))
    return check_auto_join(address);
  if (address.empty() || !consists_of(address, "-_.:[]"))
    return bad_input("expected HOST, HOST:PORT or \"provider=...\"");
  return {};
}

} // namespace praetor::http::cloud

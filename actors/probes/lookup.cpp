#include "actors/probes/lookup.hpp"

#include "protocol/base/ascii.hpp"

#include <algorithm>
#include <netdb.h>
#include <optional>
#include <utility>

namespace praetor::io {
namespace {

// A number, or the name of a service in /etc/services.
std::optional<int> read_port(const std::string& port, const char* protocol) {
  // `split_host_port` has checked how large a number is.
  if (std::all_of(port.begin(), port.end(), is_digit))
    return port.empty() ? 0 : std::stoi(port);
  servent entry{};
  servent* found = nullptr;
  char names[1024];
  if (::getservbyname_r(port.c_str(), protocol, &entry, names, sizeof names,
                        &found) != 0 ||
      !found)
    return std::nullopt;
  return ntohs(static_cast<std::uint16_t>(found->s_port));
}

} // namespace

bool lookup_run::split_address() {
  auto parts = health::split_host_port(address_);
  if (!parts) {
    fail(parts.failure().text);
    return false;
  }
  target_ = *std::move(parts);
  return true;
}

void lookup_run::look_up(const char* protocol) {
  PRAETOR_ASSERT(!is_looking_up_);
  auto port = read_port(target_.port, protocol);
  if (!port)
    return fail(std::string("dial ") + protocol + ": address " + protocol +
                "/" + target_.port + ": unknown port");
  // No host at all is this machine.
  auto host = target_.host.empty() ? "localhost" : target_.host;
  if (sockaddr_storage one{}; read_ip_address(host, *port, one))
    return on_addresses({one});
  is_looking_up_ = true;
  lookup_ = io::look_up(loop(), host, *port, [this](lookup_result found) {
    is_looking_up_ = false;
    if (found.failure.empty())
      on_addresses(std::move(found.addresses));
    else
      fail_lookup(found.failure);
  });
}

} // namespace praetor::io

// Parses the addresses that a prober is asked to join.

#include "actors/gossip/prober.hpp"

#include <charconv>

namespace praetor::actors {

result<gossip::endpoint> parse_endpoint(const std::string& text,
                                        std::uint16_t default_port) {
  auto host = text;
  std::string port;
  auto colon = text.rfind(':');
  auto bracket = text.rfind(']');
  const bool is_bracketed = !text.empty() && text.front() == '[';
  const bool has_port =
      is_bracketed ? colon != std::string::npos && bracket + 1 == colon
                   : colon != std::string::npos && text.find(':') == colon;
  if (has_port) {
    host = text.substr(0, colon);
    port = text.substr(colon + 1);
  }
  if (is_bracketed && host.back() == ']')
    host = host.substr(1, host.size() - 2);
  if (host.empty() || host.size() > gossip::host_bytes_max)
    return fail(errc::bad_input,
                "\"" + text + "\" does not contain a valid host");
  if (!has_port)
    return gossip::endpoint{.host = host, .port = default_port};
  std::uint16_t number = 0;
  auto [end, failed] =
      std::from_chars(port.data(), std::to_address(port.end()), number);
  if (failed != std::errc() || end != std::to_address(port.end()) ||
      number == 0)
    return fail(errc::bad_input, "\"" + port + "\" is not a valid port");
  return gossip::endpoint{.host = host, .port = number};
}

} // namespace praetor::actors

#pragma once

// The resolver and the TCP connections of the host on which doctor runs. Each
// function works in parallel, and returns within seconds.

#include "protocol/base/result.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace praetor::http::doctor {

/// The addresses of a name. `errc::in_doubt`: there was no time to ask for it.
using resolution = result<std::vector<std::string>>;
std::vector<resolution> resolve_names(const std::vector<std::string>& names);

struct tcp_endpoint {
  std::string address; // an IP address
  std::uint64_t port = 0;
};
/// Opens and closes a connection to each, and sends no data.
std::vector<status> connect_to_all(const std::vector<tcp_endpoint>& endpoints);

} // namespace praetor::http::doctor

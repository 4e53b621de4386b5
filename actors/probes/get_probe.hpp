#pragma once

// Plain HTTP checks, which most are: one GET without headers or a body of its
// own. They use a socket directly, which costs half as much as libcurl and does
// not load it. A redirect or a compressed body is left to libcurl.

#include "actors/probes/http_driver.hpp"
#include "protocol/health/http_get.hpp"

namespace praetor::io {

/// The request, if the check is a plain one.
std::optional<health::http_get> plain_get(const http_probe_options& wanted);

probe start_get_probe(std::shared_ptr<http_prober::driver> with,
                      health::http_get what, http_probe_options options,
                      probe_callback done);

} // namespace praetor::io

#pragma once

// Checks of services of the operating system: systemd is asked by its own
// program, which knows the way to it wherever it runs.

#include "actors/probes/probe.hpp"

namespace praetor::io {

struct unit_probe_options {
  std::string unit; // "nginx" or "nginx.service"
  span timeout = health::script_timeout_default;
};

probe start_unit_probe(uv_loop_t* loop, unit_probe_options options,
                       probe_callback done);

} // namespace praetor::io

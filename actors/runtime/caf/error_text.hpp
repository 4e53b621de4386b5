#pragma once

#include <caf/actor_system.hpp>
#include <caf/error.hpp>
#include <caf/message.hpp>
#include <caf/sec.hpp>

#include <string>

namespace praetor::actors {

/// Why a request to a server failed, without CAF's notation where possible.
inline std::string request_error_text(const caf::actor_system& system,
                                      const caf::error& cause) {
  if (cause == caf::sec::request_timeout)
    return "the server did not respond";
  const auto& context = cause.context();
  return context.match_elements<std::string>() ? context.get_as<std::string>(0)
                                               : system.render(cause);
}

} // namespace praetor::actors

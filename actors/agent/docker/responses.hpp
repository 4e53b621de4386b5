#pragma once

// Decodes the Engine API's responses about containers. No error repeats a part
// of a successful response, because those include environment variables.

#include "protocol/base/result.hpp"
#include "protocol/docker/container.hpp"

namespace praetor::docker {

/// The IDs in the body of GET /containers/json.
result<std::vector<std::string>> decode_listing(std::string_view body);
/// The body of GET /containers/ID/json.
result<container> decode_container(std::string_view body);
/// One line of GET /events; empty if it cannot affect a service.
result<std::optional<event>> decode_event(std::string_view line);

} // namespace praetor::docker

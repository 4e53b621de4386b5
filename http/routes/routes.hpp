#pragma once

// What the handlers of all API areas use.

#include "http/options.hpp"
#include "http/routes/table.hpp"

namespace praetor::http::routes {

inline action bad_request(std::string text) {
  return refuse(400, "Bad request: " + std::move(text));
}

inline action decode_failed(const error& why) {
  return refuse(400, "Request decode failed: " + why.text);
}

/// The id of a session as it is kept. Clients may write its letters large
/// (RFC 9562, 4).
inline std::string canonical_id(std::string_view id) {
  return model::fold(id);
}

/// Whether JSON is to be indented.
inline bool pretty(const call& c) {
  return c.node.always_pretty || c.from.has_query("pretty");
}

/// The options of a request for this datacenter, or what is done instead.
inline std::variant<parsed_options, action> local_options(const call& c) {
  auto options = parse_options(c.from, c.node);
  if (auto* refused = std::get_if<rendered_ptr>(&options))
    return reply(*refused);
  auto& parsed = std::get<parsed_options>(options);
  if (auto other = other_datacenter(parsed.datacenter, c.node))
    return *other;
  return parsed;
}

inline action ask_server(const call& c, agent::request request) {
  auto options = local_options(c);
  if (auto* settled = std::get_if<action>(&options))
    return *settled;
  return agent_action{std::move(request),
                      std::get<parsed_options>(options).pretty};
}

inline write_action write_of(const call& c, model::command&& command) {
  write_action out;
  out.command = std::move(command);
  out.response.pretty = pretty(c);
  return out;
}

} // namespace praetor::http::routes

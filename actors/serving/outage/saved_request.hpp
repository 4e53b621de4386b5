#pragma once

// Which forwarded requests have their responses saved, and which accept one.

#include "actors/messages/remote.hpp"

namespace praetor::actors {

struct saved_request {
  /// The same for all consistency modes and orders of the parameters.
  std::string key;
  std::string token;
  client_id client{};
  bool is_dns = false;
  std::size_t sample_size = 0; // see `dns::sample_size`
  bool has_key_values = false;
  bool resolves_token = false;
  /// The oldest response that it accepts; negative: none.
  span max_age = span::min();
  modify_index index = 0; // of a blocking query
  span wait{};            // 0: the default

  bool accepts_saved() const { return max_age >= span{}; }
};

/// These return nothing if the response is not to be saved.
std::optional<saved_request> saved_request_of(const remote_request& request,
                                              std::string_view datacenter);
std::optional<saved_request> saved_request_of(const remote_question& question);

} // namespace praetor::actors

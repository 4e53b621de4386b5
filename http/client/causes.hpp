#pragma once

// Finds the cause of a failed request.

#include "http/client/client.hpp"
#include "http/client/curl.hpp"

#include <string>
#include <string_view>

namespace praetor::http::client {

/// OpenSSL's name for the TLS alert that the server has sent, or empty.
/// `detail` is libcurl's error message.
std::string received_alert(std::string_view detail);

transport_fault classify_transfer(CURL* handle, CURLcode code,
                                  const char* detail);

/// The value of `response::cause`.
std::string cause_of_status(const settings& how, const request& sent,
                            const response& received);

} // namespace praetor::http::client

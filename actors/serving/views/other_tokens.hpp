#pragma once

// The headers by which one subscription serves further tokens besides that of
// its request. The response reports on each of them, in the request's order.

#include "actors/messages/remote.hpp"

namespace praetor::actors {

/// Bounds a server's work for one request, and the views that one reset ends.
inline constexpr std::size_t other_tokens_max = 31;

/// In a request: "STAMP SECRET". In a response: "STAMP EXPIRY RIGHTS", where
/// the last two may be empty.
inline constexpr std::string_view other_token_header = "X-Praetor-View-Other";

/// Ends the stamp of a request with other tokens. A server that checks only one
/// stamp takes it for an outdated one, and resets the subscription.
inline constexpr char other_tokens_mark = '+';

struct stamped_token {
  std::string secret;
  std::string stamp;
};

struct token_report {
  std::string stamp;
  std::optional<span> lifetime = {};
  std::optional<std::uint64_t> rights = {}; // see `token_grant`
};

/// Makes `subscription` serve the token of `other` too.
void add_other_token(remote_request& subscription, const remote_request& other);
std::vector<stamped_token>
other_tokens_in(const std::vector<http::header>& request_headers);

void add_token_report(remote_reply& reply, const token_report& report);
std::vector<token_report> token_reports_in(const remote_reply& reply);

} // namespace praetor::actors

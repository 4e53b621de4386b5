#pragma once

// The lines of the audit log: which requests have one, and what it says. The
// fields are those of Consul Enterprise, so what reads its log reads ours.

#include "http/routes/router.hpp"

namespace praetor::http {

/// Longer paths, parameters and the like are cut: a line must not be as long as
/// the longest request.
inline constexpr std::size_t audit_text_bytes_max = 4096;

/// What is known of the token that a request had; never its secret.
struct token_holder {
  std::string accessor; // empty: no token that is known
  std::string description;
  wall_ns made = 0;      // 0: not known
  std::string user = {}; // only after an OIDC login
  friend bool operator==(const token_holder&, const token_holder&) = default;
};

/// The holder, from the JSON that the API shows of a token.
token_holder read_holder(std::string_view token);

/// What a line says beside the request itself.
struct audit_facts {
  std::string id; // of the request
  wall_ns came = 0;
  token_holder who;
  std::string client; // its address
};

/// Whether the answer has a line: to all that may write, and to reads that are
/// refused. What does not exist is no refusal, and neither is a service whose
/// health is asked for and that has a warning.
bool is_audited(const request& asked, int status);

/// Whether the answer is that to a login, and shows its token.
bool is_login(const request& asked, int status);

/// The line with its end. Without an answer, it says that the request begins.
std::string audit_line(const request& asked, const audit_facts& facts,
                       const node_context& node, wall_ns now,
                       const rendered* answer);

} // namespace praetor::http

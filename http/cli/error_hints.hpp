#pragma once

// Names the flag or variable behind a failed request. Scripts match the error
// itself, so a hint is printed on a line of its own.

#include "http/client/client.hpp"

#include <mutex>
#include <string>
#include <string_view>

namespace praetor::http::cli {

/// Such as "the token from -token-file". Never contains the secret.
std::string token_origin(const client::overrides& flags,
                         const client::settings& used);

/// Observes the requests of one command, on any thread.
class error_hints {
public:
  error_hints(client::overrides flags, client::settings used,
              bool is_interactive);

  void observe(const client::exchange& exchange);

  /// The hint for the last request, if `message` reports its failure. Empty if
  /// it would repeat the previous hint, as in a command that retries.
  std::string take(std::string_view message);

  /// Whether ACLs may have removed results from the last response.
  bool may_be_filtered();
  /// Whether the last response says so.
  bool is_filtered();
  /// Whether `message` reports the failure of the last request, and that was a
  /// write which may have been applied.
  bool reports_doubt(std::string_view message);

private:
  std::string address() const;
  std::string for_transport(client::transport_fault fault) const;
  std::string for_closed_connection() const;
  std::string for_rejection(const client::exchange& exchange) const;

  client::overrides flags_;
  client::settings used_;
  bool is_interactive_;
  std::mutex mutex_;
  std::string failure_; // the part of a message that the hint belongs to
  std::string hint_;
  std::string previous_hint_;
  bool may_be_filtered_ = false;
  bool is_filtered_ = false;
  bool is_in_doubt_ = false;
};

} // namespace praetor::http::cli

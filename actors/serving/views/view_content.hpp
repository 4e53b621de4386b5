#pragma once

// What a view stores, and how it is read from a server's reply.

#include "actors/messages/remote.hpp"
#include "http/rendered.hpp"

#include <mutex>

namespace praetor::actors {

/// An encoded response that all threads share, and the forms that are derived
/// from it on first use.
class view_content {
public:
  explicit view_content(http::rendered_ptr response)
      : response_(std::move(response)) {}

  const http::rendered_ptr& response() const { return response_; }
  /// Must precede any use of `response()->compressed()`, whose first call is
  /// not thread-safe.
  void compress() const;
  /// The body as records for DNS; null if it cannot be decoded.
  const std::shared_ptr<const dns::service_entries>& entries() const;

private:
  http::rendered_ptr response_;
  mutable std::once_flag compressed_;
  mutable std::once_flag decoded_;
  mutable std::shared_ptr<const dns::service_entries> entries_;
};

using view_content_ptr = std::shared_ptr<const view_content>;

/// A server's reply to a fetch.
struct view_snapshot {
  view_content_ptr content;
  std::optional<http::read_source> source;
  modify_index index = 0; // 0: the response has none, so it cannot block
  std::string version;    // empty: the server cannot send a delta against it
  std::string stamp;      // empty from a server of an earlier release
  instant valid_until = instant::max(); // when the ACL token expires
};

/// Accounts for a new response. It may return an error instead.
using response_budget =
    std::function<http::rendered_ptr(const http::rendered_ptr&)>;

/// Returns nothing if the reply is a delta that does not fit `previous`. An
/// unchanged response has the same `content` as `previous`.
std::optional<view_snapshot> read_view_reply(const remote_reply& reply,
                                             const view_snapshot& previous,
                                             const response_budget& budget,
                                             instant now);

} // namespace praetor::actors

#pragma once

#include "http/message.hpp"
#include "protocol/base/ids.hpp"

namespace praetor::model {
class record_set;
}

namespace praetor::http {

/// An encoded answer without what differs between connections.
struct rendered {
  int status = 200;
  /// Empty: no Content-Type header at all, as Consul leaves it out of answers
  /// without a body.
  std::string content_type;
  std::vector<header> headers;
  std::shared_ptr<const std::string> body;
  modify_index index = 0; // of the read behind it
  /// The response stays open, and the request is repeated for its next part.
  bool is_periodic = false;
  /// Replaces the body for views and proxies; see `render_records`.
  std::shared_ptr<const model::record_set> records;

  /// The body in the gzip coding, made when first asked for. Only on the
  /// thread that the answer belongs to.
  const std::shared_ptr<const std::string>& compressed() const;

private:
  mutable std::shared_ptr<const std::string> compressed_;
};

using rendered_ptr = std::shared_ptr<const rendered>;

} // namespace praetor::http

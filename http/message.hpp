#pragma once

// Requests and responses as values, and the text of a response's head. The
// head is written as Go's server writes it: Consul's clients grew up with it.

#include "protocol/base/append.hpp"
#include "protocol/base/ascii.hpp"

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace praetor::http {

enum class method : std::uint8_t {
  get,
  put,
  post,
  delete_,
  head,
  options,
  patch,
  other, // valid, but not one that we route by: the text tells
};

struct header {
  std::string name;
  std::string value;

  friend bool operator==(const header&, const header&) = default;
};

using query_pairs = std::vector<std::pair<std::string, std::string>>;

/// Why a request is turned away before its body is read.
struct body_refusal {
  int status = 0; // 0: it is not
  std::string text;
};

struct route;
class route_policy;
extern const route_policy unrouted_policy;

/// The result of looking up a path in the route table.
struct found_route {
  const route* row = nullptr;
  const route_policy* policy = &unrouted_policy;
  /// The path is a pattern without its final slash.
  bool lacks_slash = false;
};

struct request {
  method verb = method::get;
  /// As the client wrote it; methods are case-sensitive.
  std::string method_text;
  /// The request target as received, also in absolute form.
  std::string target;
  /// Percent-decoded, not yet cleaned; starts with '/', or is "*".
  std::string path;
  /// The path as received, without scheme, host and query.
  std::string raw_path;
  /// The query as received, without the '?'; a redirect repeats it.
  std::string raw_query;
  /// Decoded, in the client's order; a key without '=' has the value "".
  query_pairs query;
  /// Some pair had a bad escape and was left out of `query`.
  bool query_malformed = false;
  std::vector<header> headers;
  /// Empty when the body is too large.
  std::string body;
  /// Declared or received; of a chunked body that is too large, up to and
  /// including the chunk that crossed the limit.
  std::uint64_t body_length = 0;
  bool body_too_large = false;
  /// The largest body that is read of such a request.
  std::uint64_t body_max = 0;
  /// Set if the client may not send this body, which then is empty.
  body_refusal refused;
  bool keep_alive = true;
  bool head_only = false;
  bool http10 = false;
  /// Set together with `path`, by `read_target`.
  found_route match;

  const route_policy& policy() const { return *match.policy; }
  /// The value of the first header of that name, in any case, or null.
  const std::string* find_header(std::string_view name) const;
  // Routes ask for a dozen keys, and most requests have none.
  bool has_query(std::string_view key) const {
    return !query.empty() && find_query(key);
  }
  /// The first value of the key, else "".
  std::string_view query_value(std::string_view key) const {
    auto* found = query.empty() ? nullptr : find_query(key);
    return found ? *found : std::string_view();
  }
  /// The same, or null.
  const std::string* find_query(std::string_view key) const;
};

/// The headers of a response as they are sent, in the order of their adding.
class header_lines {
public:
  header_lines() = default;
  header_lines(std::initializer_list<header> all);

  /// Line breaks become spaces: no value can forge a header.
  void add(std::string_view name, std::string_view value);
  /// Adds whole lines that consist of literals and numbers alone.
  template <class... Pieces>
  void add_own(const Pieces&... pieces) {
    static_assert(((std::is_array_v<Pieces> ||
                    std::is_same_v<Pieces, decimal_digits>)&&...));
    append_all(text_, pieces...);
  }
  void reserve(std::size_t bytes) { text_.reserve(bytes); }
  const std::string& text() const { return text_; }

private:
  std::string text_;
};

struct response {
  int status = 200;
  /// Date, Content-Length, Transfer-Encoding and Connection are the
  /// connection's to write.
  header_lines headers;
  /// Shared, so that one encoded answer serves many who wait for it.
  std::shared_ptr<const std::string> body;
  /// The body follows in pieces by `stream` and `end_stream`; `body` is its
  /// first piece.
  bool chunked_stream = false;
  /// Close the connection after this answer, whatever the client asked for.
  bool close = false;
};

/// What the head of an answer needs to know about its request.
struct answer_form {
  bool http10 = false;
  bool head_only = false;
  bool keep_alive = true;
  /// The text of the Date header; empty leaves the header out.
  std::string_view date = {};
};

/// Whether an answer of this status carries a body at all (RFC 9110, 6.4.1).
bool status_has_body(int status);

/// Whether the streamed body of such an answer is sent in chunks. A client of
/// HTTP/1.0 reads to the end of the connection instead.
bool is_chunked(const response& answer, const answer_form& form);

/// Appends the status line and headers, with the empty line.
void append_head(std::string& out, const response& answer,
                 const answer_form& form);

/// "Not Found" for 404; "status code 799" for numbers without a phrase.
std::string reason_phrase(int status);

using praetor::equals_ignoring_case;

/// Whether the comma-separated list has the token, in any case.
bool has_token(std::string_view list, std::string_view token);

} // namespace praetor::http

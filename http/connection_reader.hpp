#pragma once

// The part of a `connection` that exists while a request arrives.

#include "http/connection.hpp"
#include "http/uri.hpp"
#include "protocol/base/assert.hpp"

#include <boost/beast/http/basic_parser.hpp>
#include <boost/beast/http/error.hpp>

#include <algorithm>

namespace praetor::http {

namespace beast = boost::beast;
using beast::error_code;

/// Reserved at once for a declared body; a larger one grows as it arrives, so
/// that an idle promise costs nothing.
inline constexpr std::uint64_t body_reserve_max = 64 * 1024;

inline std::string_view to_std(beast::string_view text) {
  return {text.data(), text.size()};
}

/// Beast's parser, filling a request.
class connection::reader final : public beast::http::basic_parser<true> {
public:
  explicit reader(const limits& bounds) : bounds_(bounds) {
    // We hand over whole heads and measure bodies ourselves.
    header_limit(UINT32_MAX);
    body_limit(boost::none);
    eager(false);
  }

  std::shared_ptr<request> made = std::make_shared<request>();
  request& current = *made;
  /// Where the search for the end of the head goes on.
  std::size_t searched = 0;
  bool line_checked = false;
  bool too_many_headers = false;
  bool continue_expected = false;
  /// The body is over the limit and thrown away.
  bool discarding = false;
  /// Nobody has said yet whether the body is read.
  bool awaits_leave = false;
  std::uint64_t open_max = UINT64_MAX; // longer chunked bodies need leave
  /// The request is out; only the rest of its body is left to be drained.
  bool handed_out = false;
  std::uint64_t body_max = 0;
  /// How much of the body is thrown away before the connection ends.
  std::uint64_t drain_max = 0;

  /// Parsing pauses until this chunk of a streamed body is taken.
  bool has_body_chunk() const {
    return body_max == streamed_body && !discarding && !awaits_leave &&
           (is_done() || current.body.size() >= bounds_.body_chunk_bytes);
  }

  /// Beast must see chunked_end_bytes here.
  bool at_chunk_border() const { return chunked() && chunk_left_ == 0; }

private:
  void on_request_impl(beast::http::verb verb, beast::string_view name,
                       beast::string_view target, int version,
                       error_code&) override {
    current.verb = method_named(to_std(name));
    current.method_text.append(to_std(name));
    current.target.append(to_std(target));
    current.http10 = version < 11;
    current.head_only = current.verb == method::head;
    current.headers.reserve(8); // what a usual client sends
  }

  void on_response_impl(int, beast::string_view, int, error_code&) override {
    PRAETOR_ASSERT(false); // this parser reads requests
  }

  void on_field_impl(beast::http::field, beast::string_view name,
                     beast::string_view value, error_code& failure) override {
    if (is_header_done())
      return; // trailers say nothing that we use
    if (current.headers.size() >= bounds_.header_count) {
      too_many_headers = true;
      failure = beast::http::error::header_limit;
      return;
    }
    auto& added = current.headers.emplace_back();
    added.name.append(to_std(name));
    added.value.append(to_std(value));
  }

  void on_header_impl(error_code&) override {}

  void on_body_init_impl(const boost::optional<std::uint64_t>& length,
                         error_code&) override {
    if (length && !discarding)
      current.body.reserve(std::min(*length, body_reserve_max));
  }

  std::size_t on_body_impl(beast::string_view bytes, error_code&) override {
    keep(to_std(bytes));
    return bytes.size();
  }

  void on_chunk_header_impl(std::uint64_t size, beast::string_view,
                            error_code&) override {
    chunk_left_ = size;
    awaits_leave = !discarding && current.body.size() + size > open_max;
    if (discarding || size <= body_max - current.body.size())
      return;
    awaits_leave = false;
    discarding = true;
    current.body_too_large = true;
    auto room = UINT64_MAX - current.body.size();
    current.body_length = current.body.size() + std::min(size, room);
    std::string().swap(current.body);
  }

  std::size_t on_chunk_body_impl(std::uint64_t, beast::string_view bytes,
                                 error_code&) override {
    chunk_left_ -= bytes.size();
    keep(to_std(bytes));
    return bytes.size();
  }

  void on_finish_impl(error_code&) override {}

  void keep(std::string_view bytes) {
    if (!discarding)
      current.body.append(bytes);
  }

  const limits& bounds_;
  std::uint64_t chunk_left_ = 0;
};

} // namespace praetor::http

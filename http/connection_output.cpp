#include "http/connection.hpp"

#include "protocol/base/assert.hpp"

#include <array>
#include <charconv>
#include <utility>

namespace praetor::http {

namespace {

/// Up to here a body is copied behind its head: one buffer and one write are
/// cheaper than two and a reference count.
constexpr std::size_t inline_body_bytes = 4096;

/// A first guess of the room for a head that saves growing the string.
constexpr std::size_t head_bytes_typical = 320;

void append_chunk_size(std::string& out, std::size_t bytes) {
  std::array<char, 16> size;
  auto [end, failed] =
      std::to_chars(size.data(), size.data() + size.size(), bytes, 16);
  PRAETOR_ASSERT(failed == std::errc{});
  out.append(size.data(), end);
  out.append("\r\n");
}

} // namespace

void connection::respond(response&& answer) {
  PRAETOR_ASSERT(open_);
  PRAETOR_ASSERT(!streaming_);
  discard_streamed_body();
  if (answer.close || (answer.chunked_stream && http10_))
    keep_alive_ = false; // a client of HTTP/1.0 reads such a body to the end
  answer_form form{http10_, head_only_, keep_alive_, {}};
  if (date_ != nullptr)
    form.date = *date_;
  bool has_body = !head_only_ && status_has_body(answer.status);
  auto body_size = has_body && answer.body ? answer.body->size() : 0;
  auto& out = tail(body_size <= inline_body_bytes ? body_size : 0);
  auto head_begin = out.size();
  append_head(out, answer, form);
  if (early_bytes_ > 0)
    out.erase(head_begin, std::exchange(early_bytes_, 0));
  chunked_ = is_chunked(answer, form);
  if (answer.chunked_stream) {
    streaming_ = true;
    head_only_ = !has_body;
    if (answer.body)
      stream(*answer.body);
    return;
  }
  if (body_size > inline_body_bytes)
    output_.back().body = std::move(answer.body);
  else if (body_size > 0)
    out.append(*answer.body);
  finish_answer();
}

std::size_t connection::send_early_byte() {
  constexpr std::string_view common_start = "HTTP/1.";
  if (!open_ || streaming_ || early_bytes_ == common_start.size())
    return 0;
  tail() += common_start[early_bytes_];
  return ++early_bytes_;
}

void connection::stream(std::string_view chunk) {
  PRAETOR_ASSERT(open_);
  PRAETOR_ASSERT(streaming_);
  if (chunk.empty() || head_only_)
    return; // an empty chunk would end the body
  auto& out = tail();
  if (!chunked_) {
    out.append(chunk);
    return;
  }
  append_chunk_size(out, chunk.size());
  out.append(chunk);
  out.append("\r\n");
}

void connection::stream_shared(std::shared_ptr<const std::string> chunk) {
  if (!chunk)
    return;
  if (chunk->size() <= inline_body_bytes || head_only_)
    return stream(*chunk);
  PRAETOR_ASSERT(open_ && streaming_);
  auto& out = tail();
  if (chunked_)
    append_chunk_size(out, chunk->size());
  output_.back().body = std::move(chunk);
  if (chunked_)
    tail().append("\r\n");
}

void connection::end_stream() {
  PRAETOR_ASSERT(open_);
  PRAETOR_ASSERT(streaming_);
  if (chunked_ && !head_only_)
    tail().append("0\r\n\r\n");
  streaming_ = false;
  finish_answer();
}

std::vector<connection::piece> connection::take_output() {
  return std::exchange(output_, {});
}

/// The text to append to: the last head, unless a body follows it already.
std::string& connection::tail(std::size_t body_size) {
  if (output_.empty() || output_.back().body) {
    output_.emplace_back();
    output_.back().head.reserve(head_bytes_typical + body_size);
  }
  return output_.back().head;
}

} // namespace praetor::http

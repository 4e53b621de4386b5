#include "http/connection.hpp"

#include "http/connection_reader.hpp"
#include "http/uri.hpp"
#include "protocol/base/assert.hpp"

#include <algorithm>
#include <array>

namespace praetor::http {

namespace {

/// The shortest rest of a chunked body, "0\r\n\r\n". Beast's parser asserts
/// that it sees this much at a chunk's border, so we hold back less.
constexpr std::size_t chunked_end_bytes = 5;

/// Which bytes Go lets pass in a Host header.
bool is_valid_host(std::string_view host) {
  static constexpr auto valid = [] {
    std::array<bool, 256> all{};
    for (char c = 1; c < 0x7F; ++c)
      all[c] = consists_of({&c, 1}, "!$%&'()*+,-.:;=@[]_~");
    return all;
  }();
  return std::ranges::all_of(host, [](unsigned char c) { return valid[c]; });
}

bool is_number(std::string_view text) {
  return !text.empty() &&
         text.find_first_not_of("0123456789") == std::string_view::npos;
}

/// Whether the request line names a version of HTTP, though one that we do
/// not speak.
bool names_other_version(std::string_view head) {
  auto line = head.substr(0, head.find("\r\n"));
  constexpr std::string_view sample = " HTTP/d.d";
  if (line.size() < sample.size() || std::ranges::count(line, ' ') != 2)
    return false;
  line.remove_prefix(line.size() - sample.size());
  return line.starts_with(" HTTP/") && is_number(line.substr(6, 1)) &&
         line[7] == '.' && is_number(line.substr(8));
}

} // namespace

/// An answer that the connection gives by itself before it closes.
struct connection::refusal {
  int status;
  /// Follows the phrase, in the status line and in the body.
  std::string_view detail = {};
  /// Instead of the status as the body.
  std::string_view body = {};
};

connection::connection(const limits& bounds, const std::string* date)
    : limits_(&bounds), date_(date) {}

connection::~connection() = default;

void connection::receive(std::string_view bytes) {
  if (input_ended_) {
    drained_ += bytes.size();
    return;
  }
  if (!buffer_.empty()) {
    buffer_.append(bytes);
    pump();
    return;
  }
  bytes.remove_prefix(consume(bytes));
  if (!bytes.empty() && !input_ended_)
    buffer_.assign(bytes);
}

const request* connection::awaits_leave() const {
  return reader_ && reader_->awaits_leave ? &reader_->current : nullptr;
}

void connection::take_body() {
  PRAETOR_ASSERT(awaits_leave());
  reader_->awaits_leave = false;
  reader_->open_max = UINT64_MAX;
  pump();
  offer_continue();
}

void connection::refuse_body(body_refusal why) {
  PRAETOR_ASSERT(awaits_leave());
  auto& reading = *reader_;
  reading.awaits_leave = false;
  reading.discarding = true;
  // Clients that write all before they read get the answer, too.
  reading.drain_max = std::max(reading.drain_max, reading.body_max);
  std::string().swap(reading.current.body);
  reading.current.refused = std::move(why);
  reading.current.body_length = reading.content_length().value_or(0);
  ready_ = true;
  if (reading.continue_expected)
    stop_input(); // the body may come or not
  pump();
}

std::optional<request> connection::next() {
  auto found = next_shared();
  return found ? std::optional(std::move(*found)) : std::nullopt;
}

std::shared_ptr<request> connection::next_shared() {
  if (!ready_ || open_)
    return nullptr;
  PRAETOR_ASSERT(reader_ != nullptr);
  // A reader that goes on keeps a request of its own.
  bool is_read = reader_->is_done() || input_ended_;
  auto out = is_read ? std::move(reader_->made)
                     : std::make_shared<request>(std::move(reader_->current));
  ready_ = false;
  open_ = true;
  keep_alive_ = out->keep_alive;
  head_only_ = out->head_only;
  http10_ = out->http10;
  reader_->handed_out = true;
  if (is_read) {
    reader_.reset();
  } else if (has_more_body()) {
    reader_->current.body.clear();
    pump();
  }
  return out;
}

bool connection::has_more_body() const {
  return open_ && reader_ && !reader_->discarding;
}

std::optional<connection::body_chunk> connection::take_body_chunk() {
  if (!has_more_body() || !reader_->has_body_chunk())
    return std::nullopt;
  body_chunk chunk{std::exchange(reader_->current.body, {}),
                   reader_->is_done()};
  if (chunk.is_last)
    reader_.reset();
  pump();
  return chunk;
}

// A client that writes its whole body before it reads must get the response.
void connection::discard_streamed_body() {
  if (!has_more_body())
    return;
  reader_->discarding = true;
  reader_->drain_max = streamed_body;
  if (reader_->is_done())
    reader_.reset();
}

std::size_t head_bytes(const request& parsed) {
  // The target also exists as its raw parts, and as its decoded parts.
  auto bytes = parsed.method_text.size() + (3 * parsed.target.size()) +
               (parsed.query.capacity() * sizeof(query_pairs::value_type)) +
               (parsed.headers.capacity() * sizeof(header));
  for (const auto& [name, value] : parsed.headers)
    bytes += name.size() + value.size();
  return bytes;
}

std::size_t connection::input_bytes() const {
  return buffer_.capacity() + (reader_ ? head_bytes(reader_->current) +
                                             reader_->current.body.capacity()
                                       : 0);
}

const request* connection::arriving() const {
  return has_request_header() && !reader_->handed_out ? &reader_->current
                                                      : nullptr;
}

bool connection::wants_read() const {
  if (input_ended_)
    return drained_ < limits_->drain_bytes;
  if (ready_ || open_ || awaits_leave())
    return buffer_.size() - parsed_ < limits_->read_ahead_bytes;
  return true; // what waits is the start of a request, within its limits
}

bool connection::has_request_header() const {
  return reader_ && reader_->is_header_done();
}

bool connection::idle() const {
  return !open_ && !ready_ && !reader_ && buffer_.empty() && output_.empty() &&
         !closing_;
}

/// Parses as far as may be: one request at a time, and the body of a request
/// that was handed out early because it is too large.
std::size_t connection::consume(std::string_view in) {
  std::size_t used = 0;
  while (used < in.size() && !input_ended_) {
    bool draining = reader_ && reader_->discarding;
    bool fills_chunk = has_more_body() && !reader_->has_body_chunk();
    if (((ready_ || open_) && !draining && !fills_chunk) || awaits_leave())
      break;
    if (!reader_)
      reader_ = std::make_unique<reader>(*limits_);
    auto rest = in.substr(used);
    auto step = reader_->is_header_done() ? read_body(rest) : read_head(rest);
    used += step;
    if (step == 0)
      break;
  }
  offer_continue();
  return used;
}

std::size_t connection::read_head(std::string_view in) {
  auto& reading = *reader_;
  auto end = in.find("\r\n\r\n", reading.searched);
  if (end == std::string_view::npos) {
    wait_for_head(in);
    return 0;
  }
  auto size = end + 4;
  if (size > limits_->header_bytes) {
    refuse({431});
    return 0;
  }
  error_code failure;
  auto used = reading.put(boost::asio::const_buffer(in.data(), size), failure);
  if (reading.too_many_headers) {
    refuse({431});
  } else if (failure == beast::http::error::bad_version &&
             names_other_version(in.substr(0, size))) {
    refuse({505, "unsupported protocol version"});
  } else if (failure || used != size || !reading.is_header_done()) {
    refuse({400});
  } else if (judge_head() && (reading.is_done() || reading.discarding)) {
    on_body_read();
  }
  return size;
}

/// The head is not complete; what can already be said against it is said, so
/// that a client which does not speak HTTP need not wait for a timeout.
void connection::wait_for_head(std::string_view in) {
  auto& reading = *reader_;
  if (in.size() > limits_->header_bytes) {
    refuse({431});
    return;
  }
  auto first = static_cast<unsigned char>(in.front());
  if (first <= ' ' || first >= 0x7F) {
    refuse({400});
    return;
  }
  if (!reading.line_checked) {
    auto line_end = in.find('\n', reading.searched);
    reading.line_checked = line_end != std::string_view::npos;
    if (reading.line_checked && (line_end == 0 || in[line_end - 1] != '\r')) {
      refuse({400});
      return;
    }
  }
  reading.searched = in.size() < 3 ? 0 : in.size() - 3;
}

/// What Beast lets pass and we do not: the framing must be beyond doubt
/// (RFC 9112, 6.3 and 11.2), the host named once, the target one of ours.
bool connection::judge_head() {
  auto& reading = *reader_;
  auto& head = reading.current;
  int hosts = 0;
  const std::string* expect = nullptr;
  for (const auto& [name, value] : head.headers) {
    if (equals_ignoring_case(name, "host")) {
      ++hosts;
      if (!is_valid_host(value))
        return refuse({400, "malformed Host header"});
    } else if (equals_ignoring_case(name, "content-length")) {
      if (!is_number(value))
        return refuse({400});
    } else if (equals_ignoring_case(name, "transfer-encoding")) {
      if (!equals_ignoring_case(value, "chunked"))
        return refuse({501, {}, "Unsupported transfer encoding"});
    } else if (equals_ignoring_case(name, "expect") && expect == nullptr) {
      expect = &value;
    }
  }
  if (hosts > 1)
    return refuse({400, "too many Host headers"});
  if (hosts == 0 && !head.http10)
    return refuse({400, "missing required Host header"});
  if (expect != nullptr && !has_token(*expect, "100-continue"))
    return refuse({417});
  reading.continue_expected = expect != nullptr && !head.http10;
  // A proxy of HTTP/1.0 may have passed on a framing that it did not know.
  head.keep_alive = reading.keep_alive() && !(head.http10 && reading.chunked());
  return read_target(head) ? measure_body() : refuse({400});
}

/// Decides what becomes of the body. A request whose body is declared too
/// large goes out at once: the answer does not depend on the bytes.
bool connection::measure_body() {
  auto& reading = *reader_;
  auto& head = reading.current;
  bool has_own_limit = limits_->body_bytes_for && !reading.is_done();
  reading.body_max =
      has_own_limit ? limits_->body_bytes_for(head) : limits_->body_bytes;
  head.body_max = reading.body_max;
  reading.drain_max = limits_->drain_bytes;
  drained_ = 0;
  auto declared = reading.content_length();
  if (!declared || *declared <= reading.body_max) {
    reading.open_max = limits_->open_body_bytes;
    reading.awaits_leave = declared && *declared > reading.open_max;
    return true;
  }
  reading.discarding = true;
  head.body_too_large = true;
  head.body_length = *declared;
  // A client that waits for "100 Continue" may never send its body, so what
  // comes next could be either; and a body beyond the drain is not read.
  if (reading.continue_expected || *declared > limits_->drain_bytes) {
    ready_ = true;
    stop_input();
  }
  return true;
}

std::size_t connection::read_body(std::string_view in) {
  auto& reading = *reader_;
  std::size_t used = 0;
  bool overlong = false;
  error_code failure;
  while (used < in.size() && !reading.is_done() && !failure && !overlong &&
         !reading.awaits_leave && !reading.has_body_chunk()) {
    auto rest = in.substr(used);
    bool at_border = reading.at_chunk_border();
    if (at_border && rest.size() < chunked_end_bytes)
      break;
    bool discarded = reading.discarding;
    auto step = reading.put(boost::asio::const_buffer(rest.data(), rest.size()),
                            failure);
    used += step;
    if (discarded)
      drained_ += step;
    // Whether the line came whole or is still coming: the same limit, so that
    // the cuts of the network do not matter.
    auto line = failure == beast::http::error::need_more ? rest.size() : step;
    overlong = at_border && line > limits_->chunk_line_bytes;
  }
  bool failed =
      overlong || (failure && failure != beast::http::error::need_more);
  if (reading.discarding ||
      ((reading.is_done() || reading.has_body_chunk()) && !failed))
    on_body_read(); // too large comes first, also if it went wrong later
  if (failed && !input_ended_)
    refuse({400});
  return used;
}

/// The body or a chunk of it is complete, or it has become too large, or more
/// of one that is too large was thrown away.
void connection::on_body_read() {
  auto& reading = *reader_;
  if (!ready_ && !open_ && !reading.handed_out) {
    ready_ = true;
    if (!reading.discarding)
      reading.current.body_length = reading.current.body.size();
  }
  if (reading.discarding && drained_ > reading.drain_max)
    stop_input();
  else if (reading.is_done() && !ready_ && !has_more_body())
    reader_.reset(); // drained, after the request was handed out
}

/// Asks for the body that the client holds back. Nothing is open while a body
/// is awaited, so this is the place in the order of answers.
void connection::offer_continue() {
  if (!reader_ || ready_ || open_ || !reader_->continue_expected ||
      !reader_->is_header_done() || reader_->discarding ||
      reader_->awaits_leave)
    return;
  reader_->continue_expected = false;
  tail().append("HTTP/1.1 100 Continue\r\n\r\n");
}

void connection::pump() {
  if (!buffer_.empty() && !input_ended_)
    parsed_ += consume(std::string_view(buffer_).substr(parsed_));
  if (input_ended_ || parsed_ == buffer_.size()) {
    std::string().swap(buffer_); // an idle connection owns no heap
    parsed_ = 0;
  } else if (parsed_ > buffer_.size() / 2) {
    // Moves at most as many bytes as were parsed, so each byte once.
    buffer_.erase(0, parsed_);
    parsed_ = 0;
  }
}

/// Answers instead of a handler, and closes. Returns false, for its callers.
bool connection::refuse(const refusal& why) {
  if (ready_ || open_ || !reader_ || reader_->handed_out) {
    stop_input(); // the body went wrong of a request that has its answer
    return false;
  }
  std::string text = std::to_string(why.status) + ' ';
  text += reason_phrase(why.status);
  if (!why.detail.empty())
    text.append(": ").append(why.detail);
  auto& out = tail();
  out.append("HTTP/1.1 ").append(text);
  out.append("\r\nContent-Type: text/plain; charset=utf-8\r\n"
             "Connection: close\r\n\r\n");
  out.append(why.body.empty() ? std::string_view(text) : why.body);
  drained_ = 0;
  stop_input();
  return false;
}

/// Parses nothing from here on: where the next request begins is not known.
/// Closes after the answer that is due, if one is.
void connection::stop_input() {
  input_ended_ = true;
  if (ready_) {
    reader_->current.keep_alive = false;
    return;
  }
  reader_.reset();
  if (open_)
    keep_alive_ = false;
  else
    closing_ = true;
}

void connection::finish_answer() {
  PRAETOR_ASSERT(open_);
  open_ = false;
  if (!keep_alive_ || input_ended_) {
    PRAETOR_ASSERT(!ready_);
    stop_input();
  }
  pump();
}

} // namespace praetor::http

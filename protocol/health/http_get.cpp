#include "protocol/health/http_get.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/base/assert.hpp"
#include "protocol/base/public_text.hpp"
#include "protocol/model/query.hpp"

#include <algorithm>
#include <charconv>
#include <utility>

namespace praetor::health {
namespace {

/// What is repeated of a status line, in bytes: "404 Not Found".
constexpr std::size_t status_bytes_max = 256;

constexpr std::string_view broken =
    "net/http: HTTP/1.x transport connection broken: ";

template <class Number>
bool read_number(std::string_view text, Number& into, int base = 10) {
  auto* end = text.data() + text.size();
  auto [stop, error] = std::from_chars(text.data(), end, into, base);
  return !text.empty() && error == std::errc{} && stop == end;
}

// "10.0.0.1" or "web-1.example.com". Whether it has an address shows when it is
// called.
bool is_plain_host(std::string_view host) {
  return !host.empty() && consists_of(host, ".-_");
}

// "web", "10.0.0.1:80" or "[::1]:80" as "host:port"; else nothing.
std::string address_of(std::string_view authority) {
  auto host_end = authority.starts_with('[')
                      ? std::min(authority.find(']'), authority.size() - 1) + 1
                      : std::min(authority.find(':'), authority.size());
  auto host = authority.substr(0, host_end);
  auto port = authority.substr(host_end);
  bool is_ipv6 = host.starts_with('[') && host.ends_with(']') &&
                 consists_of(host.substr(1, host.size() - 2), ":.");
  if (!is_ipv6 && !is_plain_host(host))
    return {};
  std::uint16_t number = 80;
  if (!port.empty() && (port.front() != ':' ||
                        !read_number(port.substr(1), number) || number == 0))
    return {};
  return std::string(host) + ":" + std::to_string(number);
}

bool is_space(char c) {
  return c == ' ' || c == '\t';
}

std::string_view without_blanks(std::string_view text) {
  return trimmed(text, " \t");
}

} // namespace

const char* status_of_code(int code) {
  if (code >= 200 && code < 300)
    return model::check_status::passing;
  return code == 429 ? model::check_status::warning
                     : model::check_status::critical;
}

probe_result http_result(std::string_view method, std::string_view url,
                         int code, std::string_view status,
                         std::string_view body) {
  std::string text("HTTP ");
  const auto shown = public_url(url);
  for (auto part :
       {method, std::string_view(" "), std::string_view(shown),
        std::string_view(": "), status, std::string_view(" Output: "), body})
    text += part;
  return {status_of_code(code), std::move(text)};
}

std::optional<http_get> make_http_get(std::string_view url) {
  constexpr std::string_view scheme = "http://";
  if (!url.starts_with(scheme))
    return std::nullopt;
  url.remove_prefix(scheme.size());
  auto authority = url.substr(0, url.find_first_of("/?#"));
  auto path = url.substr(authority.size());
  auto address = authority.empty() ? "" : address_of(authority);
  // Dots and percent signs may have to be resolved, other marks to be quoted.
  if (address.empty() || !consists_of(path, "/?&=.,:;+-_~@!$*()") ||
      path.find("/.") != path.npos)
    return std::nullopt;
  std::string target(path);
  if (!path.starts_with('/'))
    target.insert(0, "/");
  return http_get{std::move(address), "GET " + target +
                                          " HTTP/1.1\r\n"
                                          "Host: " +
                                          std::string(authority) +
                                          "\r\n"
                                          "User-Agent: Consul Health Check\r\n"
                                          "Accept: text/plain, text/*, */*\r\n"
                                          "Connection: close\r\n\r\n"};
}

bool http_answer::is_intricate() const {
  bool points_elsewhere =
      (code_ >= 301 && code_ <= 303) || code_ == 307 || code_ == 308;
  return has_head_ && (points_elsewhere || is_coded_);
}

void http_answer::on_bytes(std::string_view bytes) {
  while (!bytes.empty() && !is_over()) {
    if (is_in_body()) {
      bytes = take_body(bytes);
      continue;
    }
    auto end = bytes.find('\n');
    auto part = bytes.substr(0, end);
    head_bytes_ += part.size() + 1;
    if (head_bytes_ > http_head_bytes_max)
      return break_off("net/http: server response headers exceeded " +
                       std::to_string(http_head_bytes_max) + " bytes; aborted");
    line_ += part;
    if (end == bytes.npos)
      return;
    bytes.remove_prefix(end + 1);
    if (line_.ends_with('\r'))
      line_.pop_back();
    // What the line leads to may begin the next one.
    auto line = std::exchange(line_, {});
    on_line(line);
  }
}

std::string_view http_answer::take_body(std::string_view bytes) {
  PRAETOR_ASSERT(has_head_ && !bytes.empty());
  PRAETOR_ASSERT(line_.empty());
  auto size = bytes.size();
  if (stage_ != stage::open) {
    PRAETOR_ASSERT(left_ > 0);
    size = static_cast<std::size_t>(std::min<std::uint64_t>(size, left_));
    left_ -= size;
  }
  body_(bytes.substr(0, size));
  if (stage_ == stage::counted && left_ == 0)
    stage_ = stage::over;
  else if (stage_ == stage::chunk && left_ == 0)
    stage_ = stage::chunk_end;
  return bytes.substr(size);
}

void http_answer::on_end() {
  if (!is_over() && !has_head_)
    failure_ = "EOF";
  stage_ = stage::over;
}

void http_answer::break_off(std::string why) {
  if (!has_head_)
    failure_ = std::move(why);
  stage_ = stage::over;
}

void http_answer::on_line(std::string_view line) {
  switch (stage_) {
  case stage::status:
    return on_status(line);
  case stage::headers:
    return on_head_line(line);
  case stage::chunk_size:
    return on_chunk_size(line);
  case stage::chunk_end:
    stage_ = line.empty() ? stage::chunk_size : stage::over;
    return;
  case stage::trailer:
    if (line.empty())
      stage_ = stage::over;
    return;
  case stage::counted:
  case stage::open:
  case stage::chunk:
  case stage::over:
    break;
  }
  PRAETOR_ASSERT(!"a line is read within a body");
}

// "HTTP/1.1 404 Not Found", the last word or words optional.
void http_answer::on_status(std::string_view line) {
  auto space = line.find(' ');
  auto status = space == line.npos ? "" : line.substr(space + 1);
  auto digits = status.substr(0, status.find(' '));
  if (!line.starts_with("HTTP/1.") || space != 8 || !is_digit(line[7]) ||
      digits.size() != 3 || !read_number(digits, code_) || code_ < 100)
    return break_off(std::string(broken) + "malformed HTTP response");
  status_ = status.substr(0, status_bytes_max);
  PRAETOR_ASSERT(!has_head_);
  length_.reset();
  is_chunked_ = is_coded_ = false;
  stage_ = stage::headers;
}

// A line that begins with a blank continues the one before it (RFC 9112,
// section 5.2), so a header is read once the next line is known.
void http_answer::on_head_line(std::string_view line) {
  if (!line.empty() && is_space(line.front())) {
    if (header_.empty())
      return break_off(std::string(broken) +
                       "malformed MIME header initial line");
    header_ += ' ';
    header_ += without_blanks(line);
    return;
  }
  if (auto last = std::exchange(header_, {}); !last.empty())
    on_header(last);
  if (is_over())
    return;
  if (line.empty())
    on_head_end();
  else
    header_ = line;
}

void http_answer::on_header(std::string_view line) {
  auto colon = line.find(':');
  if (colon == line.npos)
    return break_off(std::string(broken) + "malformed MIME header line");
  auto name = line.substr(0, colon);
  auto value = without_blanks(line.substr(colon + 1));
  if (model::equal_folded(name, "content-length")) {
    std::uint64_t length = 0;
    if (!read_number(value, length) || (length_ && *length_ != length))
      return break_off(std::string(broken) + "bad Content-Length");
    length_ = length;
  } else if (model::equal_folded(name, "transfer-encoding")) {
    if (!model::equal_folded(value, "chunked"))
      return break_off(std::string(broken) + "unsupported transfer encoding");
    is_chunked_ = true;
  } else if (model::equal_folded(name, "content-encoding")) {
    is_coded_ = !value.empty() && !model::equal_folded(value, "identity");
  }
}

void http_answer::on_head_end() {
  PRAETOR_ASSERT(!has_head_);
  PRAETOR_ASSERT(code_ >= 100 && code_ < 1000);
  // Interim answers come before the one that counts.
  if (code_ < 200) {
    stage_ = stage::status;
    return;
  }
  has_head_ = true;
  // Chunks have their own (RFC 9112, section 6.3).
  left_ = is_chunked_ ? 0 : length_.value_or(0);
  if (code_ == 204 || code_ == 304)
    stage_ = stage::over;
  else if (is_chunked_)
    stage_ = stage::chunk_size;
  else if (length_)
    stage_ = left_ > 0 ? stage::counted : stage::over;
  else
    stage_ = stage::open;
}

void http_answer::on_chunk_size(std::string_view line) {
  // The lines around chunks count alone: there may be many.
  PRAETOR_ASSERT(has_head_ && left_ == 0);
  head_bytes_ = 0;
  auto digits = without_blanks(line.substr(0, line.find(';')));
  if (!read_number(digits, left_, 16))
    return break_off("invalid byte in chunk length");
  stage_ = left_ > 0 ? stage::chunk : stage::trailer;
}

} // namespace praetor::health

#include "protocol/base/public_text.hpp"

#include "protocol/base/ascii.hpp"
#include "protocol/base/assert.hpp"
#include "protocol/base/utf8.hpp"
#include "protocol/base/uuid.hpp"

#include <algorithm>
#include <vector>

namespace praetor {
namespace {

constexpr std::string_view hidden = "<hidden>";

bool is_control_byte(unsigned char byte) {
  return byte < 0x20 || byte == 0x7F;
}

bool is_escape(std::string_view text, std::size_t at) {
  return text[at] == '%' && at + 2 < text.size() &&
         hex_value(text[at + 1]) >= 0 && hex_value(text[at + 2]) >= 0;
}

/// The name behind the escapes of URLs, in small letters.
std::string plain_name(std::string_view name) {
  std::string out;
  for (std::size_t i = 0; i < name.size(); ++i) {
    char c = name[i];
    if (is_escape(name, i)) {
      c = static_cast<char>(hex_value(name[i + 1]) * 16 +
                            hex_value(name[i + 2]));
      i += 2;
    }
    out += to_lower(c);
  }
  return out;
}

/// Of parameters in a query, flags, and fields of the log.
bool names_secret(std::string_view name) {
  constexpr std::string_view ends[] = {"token",  "password", "passwd",
                                       "secret", "api_key",  "apikey"};
  auto plain = plain_name(name);
  return plain == "encrypt" || plain.ends_with("-encrypt") ||
         std::any_of(std::begin(ends), std::end(ends),
                     [&](auto end) { return plain.ends_with(end); });
}

/// Replaces parts of a text from left to right, in linear time.
class rewriter {
public:
  explicit rewriter(std::string_view text) : text_(text) {}

  void replace(std::size_t from, std::size_t end, std::string_view by) {
    PRAETOR_ASSERT(from >= copied_);
    PRAETOR_ASSERT(end >= from);
    PRAETOR_ASSERT(end <= text_.size());
    out_.append(text_.substr(copied_, from - copied_)).append(by);
    copied_ = end;
  }
  std::string finish() {
    out_.append(text_.substr(copied_));
    return std::move(out_);
  }

private:
  std::string_view text_;
  std::string out_;
  std::size_t copied_ = 0;
};

/// Where the first of these marks is, or the text's end.
std::size_t find_mark(std::string_view text, std::string_view marks,
                      std::size_t from) {
  return std::min(text.find_first_of(marks, from), text.size());
}

/// NAME=VALUE, the value in quotes or up to what ends it in a URL or a line.
std::string hide_values(std::string_view text) {
  rewriter shown(text);
  for (auto at = text.find('='); at != text.npos; at = text.find('=', at + 1)) {
    auto begin = at;
    while (begin > 0 && consists_of(text.substr(begin - 1, 1), "_-.%"))
      --begin;
    if (!names_secret(text.substr(begin, at - begin)))
      continue;
    bool is_quoted = text.substr(at + 1, 1) == "\"";
    auto from = at + (is_quoted ? 2 : 1);
    auto end = find_mark(text, is_quoted ? "\"" : "&# \"'\n", from);
    if (end <= from)
      continue;
    shown.replace(from, end, hidden);
    at = end - 1;
  }
  return shown.finish();
}

/// A text behind the escapes of URLs, in small letters.
struct unescaped {
  std::string plain;
  std::vector<std::size_t> places; // of each byte, and of the end, in the text

  explicit unescaped(std::string_view text) {
    plain.reserve(text.size());
    places.reserve(text.size() + 1);
    for (std::size_t i = 0, step = 1; i < text.size(); i += step) {
      step = is_escape(text, i) ? 3 : 1;
      places.push_back(i);
      plain += plain_name(text.substr(i, step));
    }
    places.push_back(text.size());
  }
};

/// The paths of the legacy API in which a secret stands for its token.
std::string hide_paths(std::string_view text) {
  constexpr std::string_view start = "/v1/acl/";
  // Each letter may be escaped, and most lines have no such path at all.
  if (text.find('%') == text.npos && text.find("/acl/") == text.npos)
    return std::string(text);
  unescaped seen(text);
  auto& plain = seen.plain;
  rewriter shown(text);
  for (auto at = plain.find(start); at != plain.npos;
       at = plain.find(start, at + 1)) {
    for (std::string_view verb : {"info/", "clone/", "destroy/"}) {
      auto slash = at + start.size() + verb.size() - 1;
      if (plain.compare(at + start.size(), verb.size(), verb) != 0)
        continue;
      auto from = seen.places[slash];
      auto end = find_mark(text, "? \"'\n", from);
      if (end <= seen.places[slash + 1])
        break;
      shown.replace(from, end, "/<hidden>");
      at = slash;
      while (seen.places[at + 1] < end)
        ++at;
      break;
    }
  }
  return shown.finish();
}

/// http://user:PASSWORD@host, as Go's programs hide it.
std::string hide_passwords(std::string_view text) {
  constexpr std::string_view start = "://";
  rewriter shown(text);
  for (auto at = text.find(start); at != text.npos;
       at = text.find(start, at + 1)) {
    auto from = at + start.size();
    auto user = text.substr(from, find_mark(text, "/?# \"'\n", from) - from);
    auto colon = user.find(':');
    auto sign = user.rfind('@');
    if (sign != user.npos && colon < sign)
      shown.replace(from + colon + 1, from + sign, "***");
  }
  return shown.finish();
}

std::string hide_url_parts(std::string_view text) {
  constexpr std::string_view start = "://";
  rewriter shown(text);
  for (auto at = text.find(start); at != text.npos; at = text.find(start, at)) {
    const auto from = at + start.size();
    at = find_mark(text, " \"\n", from);
    auto url = text.substr(from, at - from);
    // As in "HTTP GET URL: 200 OK".
    if (url.ends_with(':'))
      url.remove_suffix(1);
    shown.replace(from, from + url.size(), public_url(url));
  }
  return shown.finish();
}

/// The query with which an OIDC provider redirects to the web UI.
std::string hide_oidc_codes(std::string_view text) {
  constexpr std::string_view start = "/oidc/callback?";
  rewriter shown(text);
  for (auto at = text.find(start); at != text.npos; at = text.find(start, at)) {
    auto from = at + start.size();
    at = find_mark(text, " \"\n", from);
    if (text.substr(from, at - from).find("code=") != text.npos)
      shown.replace(from, at, hidden);
  }
  return shown.finish();
}

std::string hide_private_keys(std::string_view text) {
  constexpr std::string_view begin = "PRIVATE KEY-----";
  constexpr std::string_view last = "-----END";
  rewriter shown(text);
  for (auto at = text.find(begin); at != text.npos; at = text.find(begin, at)) {
    auto from = at + begin.size();
    auto end = std::min(text.find(last, from), text.size());
    shown.replace(from, end, hidden);
    // The last line of a key has the same words as its first.
    auto next = std::min(text.find(begin, end), text.size());
    at = std::min(next + begin.size(), text.size());
  }
  return shown.finish();
}

/// The first character if it reorders text or ends a line; otherwise 0.
char32_t leading_layout_control(std::string_view text) {
  const auto code = decode_rune(text).value;
  const bool is_control = code == 0x061C || code == 0x200E || code == 0x200F ||
                          (code >= 0x2028 && code <= 0x202E) ||
                          (code >= 0x2066 && code <= 0x2069);
  return is_control ? code : 0;
}

} // namespace

std::string printable(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  for (std::size_t i = 0; i < text.size(); ++i) {
    auto byte = static_cast<unsigned char>(text[i]);
    if (auto code = byte < 0x80 ? 0 : leading_layout_control(text.substr(i))) {
      out += "\\u" + to_hex(code >> 8U) + to_hex(code & 0xFFU);
      i += code < 0x800 ? 1 : 2;
      continue;
    }
    // U+0080 to U+009F: terminals obey them as they do ESC.
    bool is_pair = byte == 0xC2 && i + 1 < text.size() &&
                   (static_cast<unsigned char>(text[i + 1]) & 0xE0) == 0x80;
    if (is_pair)
      byte = static_cast<unsigned char>(text[++i]);
    if (byte == '\n')
      out += "\\n";
    else if (byte == '\r')
      out += "\\r";
    else if (byte == '\t')
      out += "\\t";
    else if (is_pair || is_control_byte(byte))
      out += "\\x" + to_hex(byte);
    else
      out += text[i];
  }
  return out;
}

std::string public_url(std::string_view url) {
  const auto slash = url.find_first_of("/?");
  const bool has_slashes = slash != url.npos && url.substr(slash, 2) == "//";
  const auto from = has_slashes ? slash + 2 : 0;
  const auto sign = url.substr(0, find_mark(url, "/?", from)).rfind('@');
  const auto query = url.find('?');
  rewriter shown(url);
  if (sign != url.npos && sign >= from)
    shown.replace(from, sign, hidden);
  if (query != url.npos && query + 1 < url.size())
    shown.replace(query + 1, url.size(), hidden);
  return shown.finish();
}

std::string public_output(std::string_view text) {
  return hide_url_parts(without_secrets(text));
}

std::string without_secrets(std::string_view text) {
  return hide_private_keys(
      hide_passwords(hide_paths(hide_values(hide_oidc_codes(text)))));
}

} // namespace praetor

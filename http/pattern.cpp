#include "http/pattern.hpp"

#include "protocol/model/filter/filter_text.hpp"

#include <re2/re2.h>

#include <algorithm>

namespace praetor::http {
namespace {

using re2::RE2;
using re2::StringPiece;

RE2::Options options() {
  RE2::Options made;
  made.set_log_errors(false);
  made.set_max_mem(pattern_memory_max);
  return made;
}

/// Replaces each byte that is not UTF-8 by U+FFFD, as Go reads it; in RE2 no
/// pattern matches such a byte.
std::string as_utf8(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    auto rune = decode_rune(text);
    append_rune(out, rune.value);
    text.remove_prefix(rune.width);
  }
  return out;
}

/// Unicode classes, and ranges under a flag that may fold case, take long to
/// parse even if the program drops them, as that of "\pL{0}" does. The weights
/// are the instructions that RE2 compiles in the same time.
std::size_t parsing_cost(std::string_view pattern) {
  constexpr std::size_t class_weight = 256;
  constexpr std::size_t range_weight = 256;
  bool may_fold = pattern.find("(?") != pattern.npos;
  std::size_t cost = 0;
  for (std::size_t at = 0; at + 1 < pattern.size(); ++at) {
    auto rest = pattern.substr(at);
    if (rest.starts_with("\\p") || rest.starts_with("\\P"))
      cost += class_weight;
    // Only a range that ends beyond ASCII has many letters.
    if (may_fold && rest[0] == '-' &&
        (rest.starts_with("-\\x") || static_cast<unsigned char>(rest[1]) > 127))
      cost += range_weight;
  }
  return cost;
}

class compiled_pattern final : public model::text_pattern {
public:
  compiled_pattern(std::string_view pattern, std::size_t text_bytes_max)
      : engine_(StringPiece(pattern.data(), pattern.size()), options()),
        text_bytes_max_(text_bytes_max) {}

  const RE2& engine() const { return engine_; }

  bool matches(std::string_view text) const override {
    text = text.substr(0, text_bytes_max_);
    if (invalid_utf8(text).empty())
      return match(text, nullptr, 0);
    return match(as_utf8(text), nullptr, 0);
  }

  std::vector<std::string> captures(std::string_view text) const override {
    // The captures point into this text.
    auto read = as_utf8(text.substr(0, captured_bytes_max));
    std::vector<StringPiece> found(static_cast<std::size_t>(
        std::min(engine_.NumberOfCapturingGroups() + 1, captures_max)));
    if (!match(read, found.data(), static_cast<int>(found.size())))
      return {};
    std::vector<std::string> out;
    for (auto& one : found)
      out.emplace_back(one.data(), one.size());
    return out;
  }

  std::size_t cost() const override {
    return static_cast<std::size_t>(engine_.ProgramSize()) +
           parsing_cost(engine_.pattern());
  }

private:
  bool match(std::string_view text, StringPiece* found, int count) const {
    return engine_.Match(StringPiece(text.data(), text.size()), 0, text.size(),
                         RE2::UNANCHORED, found, count);
  }

  RE2 engine_;
  std::size_t text_bytes_max_;
};

/// What Go's regexp package calls the fault.
const char* name_of(RE2::ErrorCode fault) {
  switch (fault) {
  case RE2::ErrorBadEscape:
    return "invalid escape sequence";
  case RE2::ErrorBadCharClass:
    return "invalid character class";
  case RE2::ErrorBadCharRange:
    return "invalid character class range";
  case RE2::ErrorMissingBracket:
    return "missing closing ]";
  case RE2::ErrorMissingParen:
    return "missing closing )";
  case RE2::ErrorUnexpectedParen:
    return "unexpected )";
  case RE2::ErrorTrailingBackslash:
    return "trailing backslash at end of expression";
  case RE2::ErrorRepeatArgument:
    return "missing argument to repetition operator";
  case RE2::ErrorRepeatSize:
    return "invalid repeat count";
  case RE2::ErrorRepeatOp:
    return "invalid nested repetition operator";
  case RE2::ErrorBadPerlOp:
    return "invalid or unsupported Perl syntax";
  case RE2::ErrorBadUTF8:
    return "invalid UTF-8";
  case RE2::ErrorBadNamedCapture:
    return "invalid named capture";
  case RE2::ErrorPatternTooLarge:
    return "expression too large";
  case RE2::ErrorInternal:
  case RE2::NoError:
    break;
  }
  return "regexp/syntax: internal error";
}

/// Whether the pattern has \C, any single byte: RE2 knows it, Go refuses it.
bool asks_for_byte(std::string_view pattern) {
  for (std::size_t at = 0; (at = pattern.find('\\', at)) != pattern.npos;) {
    auto escape = pattern.substr(at, 2);
    if (escape == "\\C")
      return true;
    // What is quoted as a whole has no escapes.
    at = escape == "\\Q" ? pattern.find("\\E", at) : at;
    at = at == pattern.npos ? pattern.size() : at + 2;
  }
  return false;
}

error refusal(RE2::ErrorCode fault, std::string_view culprit) {
  return fail(errc::bad_input, std::string("error parsing regexp: ") +
                                   name_of(fault) + ": `" +
                                   std::string(culprit) + "`");
}

result<model::text_pattern_ptr> compile_for_texts(std::string_view pattern,
                                                  std::size_t text_bytes_max) {
  if (pattern.size() > pattern_bytes_max)
    return fail(errc::too_large, "error parsing regexp: expression has " +
                                     std::to_string(pattern.size()) +
                                     " bytes; the limit is " +
                                     std::to_string(pattern_bytes_max));
  if (auto wrong = invalid_utf8(pattern); !wrong.empty())
    return refusal(RE2::ErrorBadUTF8, wrong);
  auto made = std::make_shared<const compiled_pattern>(pattern, text_bytes_max);
  auto& engine = made->engine();
  if (engine.error_code() == RE2::ErrorPatternTooLarge)
    return refusal(engine.error_code(), pattern);
  if (!engine.ok())
    return refusal(engine.error_code(), engine.error_arg());
  if (asks_for_byte(pattern))
    return refusal(RE2::ErrorBadEscape, "\\C");
  return model::text_pattern_ptr(made);
}

} // namespace

result<model::text_pattern_ptr> compile_pattern(std::string_view pattern) {
  return compile_for_texts(pattern, matched_bytes_max);
}

result<model::text_pattern_ptr> compile_body_pattern(std::string_view pattern) {
  return compile_for_texts(pattern, std::string_view::npos);
}

} // namespace praetor::http

#include "protocol/tracing/context.hpp"

#include "protocol/base/assert.hpp"
#include "protocol/base/uuid.hpp"

namespace praetor::tracing {
namespace {

constexpr std::size_t digits_of_id = 16; // of 64 bits
constexpr std::string_view own_version = "00";
constexpr std::string_view is_kept = "01"; // the flag "sampled"
/// "00-", a trace, "-", a span, "-", and flags.
constexpr std::size_t header_size = 3 + 2 * digits_of_id + 1 + digits_of_id + 3;

// Small letters alone are valid.
std::optional<std::uint64_t> read_hex(std::string_view text) {
  PRAETOR_ASSERT(text.size() <= digits_of_id);
  std::uint64_t id = 0;
  for (char c : text) {
    bool is_digit = c >= '0' && c <= '9';
    if (!is_digit && (c < 'a' || c > 'f'))
      return std::nullopt;
    id =
        id << 4 | static_cast<std::uint64_t>(is_digit ? c - '0' : c - 'a' + 10);
  }
  return id;
}

} // namespace

std::optional<context> read_traceparent(std::string_view text) {
  // Later versions may have more fields behind ours; ff is none.
  bool is_whole = text.size() == header_size ||
                  (text.size() > header_size && text[header_size] == '-' &&
                   !text.starts_with(own_version));
  if (!is_whole || text.starts_with("ff") || text[2] != '-' ||
      text[35] != '-' || text[52] != '-')
    return std::nullopt;
  auto version = read_hex(text.substr(0, 2));
  auto high = read_hex(text.substr(3, digits_of_id));
  auto low = read_hex(text.substr(19, digits_of_id));
  auto span_id = read_hex(text.substr(36, digits_of_id));
  auto flags = read_hex(text.substr(53, 2));
  if (!version || !high || !low || !span_id || !flags)
    return std::nullopt;
  context found{*high, *low, *span_id};
  return found.has_trace() && *span_id != 0 ? std::optional(found)
                                            : std::nullopt;
}

std::string to_traceparent(const context& from) {
  PRAETOR_ASSERT(from.has_trace());
  PRAETOR_ASSERT(from.span_id != 0);
  std::string out(own_version);
  out += "-" + trace_text(from) + "-" + span_text(from.span_id) + "-";
  out += is_kept;
  return out;
}

std::string trace_text(const context& from) {
  std::string out;
  out += number_to_hex(from.trace_high);
  out += number_to_hex(from.trace_low);
  return out;
}

std::string span_text(std::uint64_t id) {
  std::string out;
  out += number_to_hex(id);
  return out;
}

} // namespace praetor::tracing

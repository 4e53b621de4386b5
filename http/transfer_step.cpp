#include "http/transfer_step.hpp"

#include <charconv>

namespace praetor::http {

std::string encode_transfer_step(const transfer_step& step) {
  return std::to_string(static_cast<int>(step.type)) + " " +
         std::to_string(step.offset) + " " + step.id;
}

std::optional<transfer_step> parse_transfer_step(std::string_view text) {
  if (text.size() < 2 || text[0] < '0' || text[0] > '2' || text[1] != ' ')
    return std::nullopt;
  transfer_step step{static_cast<transfer_step::kind>(text[0] - '0')};
  const auto* end = text.data() + text.size();
  auto [rest, failure] = std::from_chars(text.data() + 2, end, step.offset);
  if (failure != std::errc() || rest == end || *rest != ' ')
    return std::nullopt;
  step.id.assign(rest + 1, end);
  return step;
}

} // namespace praetor::http

#include "dns/stale_mark.hpp"

#include "dns/wire.hpp"

#include <algorithm>

namespace praetor::dns {
namespace {

constexpr char option_extended_error = 15;
constexpr char info_stale_answer = 3;
constexpr char info_stale_name_error = 19;

// The offset of the options, if an OPT record ends the response.
std::optional<std::size_t> find_final_options(std::string_view response) {
  std::size_t at = header_size;
  raw_record last;
  if (response.size() < header_size || !read_name(response, at, last.owner))
    return std::nullopt;
  for (at += 4; at < response.size();)
    if (!read_record(response, at, last))
      return std::nullopt;
  const bool has_extended_code = last.ttl >> 24U != 0;
  if (last.type != type::opt || has_extended_code)
    return std::nullopt;
  return last.data;
}

bool has_extended_error(std::string_view options) {
  for (std::size_t at = 0; at + 4 <= options.size();
       at += 4 + u16_at(options, at + 2))
    if (u16_at(options, at) == option_extended_error)
      return true;
  return false;
}

} // namespace

void mark_stale(std::string& response, std::string_view query, transport via) {
  query_message question;
  if (decode_query(query, question) != decoded::query || !question.extension)
    return;
  const auto options_at = find_final_options(response);
  if (!options_at ||
      has_extended_error(std::string_view(response).substr(*options_at)))
    return;
  const auto code = static_cast<rcode>(u16_at(response, 2) & 0xFU);
  if (code != rcode::no_error && code != rcode::name_error)
    return;
  const char info =
      code == rcode::no_error ? info_stale_answer : info_stale_name_error;
  const std::string option{0, option_extended_error, 0, 2, 0, info};
  const auto size_max =
      via == transport::tcp
          ? message_size_max
          : std::clamp<std::size_t>(question.extension->udp_size,
                                    plain_udp_size_max, udp_payload_size_max);
  if (response.size() + option.size() > size_max)
    return;
  response += option;
  const auto options_size = response.size() - *options_at;
  response[*options_at - 2] = static_cast<char>(options_size >> 8U);
  response[*options_at - 1] = static_cast<char>(options_size);
}

} // namespace praetor::dns

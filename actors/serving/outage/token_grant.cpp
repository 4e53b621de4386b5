#include "actors/serving/outage/token_grant.hpp"

#include "http/options.hpp"
#include "protocol/base/duration.hpp"

namespace praetor::actors {

void set_grant(remote_reply& reply, const std::optional<token_grant>& grant) {
  take_grant(reply);
  if (!grant)
    return;
  auto value = std::to_string(grant->rights);
  if (grant->lifetime)
    value += ' ' + format_duration(*grant->lifetime);
  reply.headers.push_back({std::string(grant_header), std::move(value)});
}

std::optional<token_grant> take_grant(remote_reply& reply) {
  auto header =
      std::ranges::find(reply.headers, grant_header, &http::header::name);
  if (header == reply.headers.end())
    return std::nullopt;
  const std::string_view value = header->value;
  const auto space = value.find(' ');
  auto rights = http::parse_uint(value.substr(0, space));
  token_grant grant{rights ? *rights : token_grant::revoked};
  if (space != std::string_view::npos) {
    auto lifetime = parse_duration(value.substr(space + 1));
    grant.lifetime = lifetime ? *lifetime : span{};
  }
  reply.headers.erase(header);
  return grant;
}

} // namespace praetor::actors

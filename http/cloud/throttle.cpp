#include "http/cloud/throttle.hpp"

#include "http/cloud/discover.hpp"

#include <algorithm>
#include <cstdlib>
#include <ctime>

namespace praetor::http::cloud {
namespace {

// A wrong header must not keep an agent out of its cluster indefinitely.
constexpr std::int64_t retry_after_seconds_max = 3600;

std::optional<std::int64_t> unix_time_of_http_date(const std::string& text) {
  std::tm parts = {};
  if (::strptime(text.c_str(), "%a, %d %b %Y %H:%M:%S GMT", &parts) == nullptr)
    return std::nullopt;
  return ::timegm(&parts);
}

// The header has either seconds or a date on the server's clock.
std::int64_t retry_after_seconds(client::response& reply, std::int64_t now) {
  const auto& text = reply.headers["retry-after"];
  if (auto date = unix_time_of_http_date(text))
    return *date - unix_time_of_http_date(reply.headers["date"]).value_or(now);
  return std::strtoll(text.c_str(), nullptr, 10);
}

} // namespace

result<std::vector<std::string>>
lookup_throttle::discover(const std::string& entry,
                          const client::external_io& io) {
  auto& pause = delays_[entry];
  auto guarded = io;
  guarded.send =
      [&](const client::external_request& call) -> result<client::response> {
    // Comparing with the start keeps a clock step from extending the delay.
    if (auto now = io.unix_seconds(); pause.start <= now && now < pause.end)
      return fail(errc::unavailable,
                  "the provider sent Retry-After; lookups resume in " +
                      std::to_string(pause.end - now) + "s");
    auto reply = io.send(call);
    if (reply && reply->status >= 400) {
      auto now = io.unix_seconds();
      // The extra second makes up for rounding `now` down.
      if (auto seconds = retry_after_seconds(*reply, now); seconds > 0)
        pause = {now, now + std::min(seconds, retry_after_seconds_max) + 1};
    }
    return reply;
  };
  return cloud::discover(entry, guarded);
}

} // namespace praetor::http::cloud

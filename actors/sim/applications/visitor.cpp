#include "actors/sim/applications/visitor.hpp"

#include <fmt/core.h>

namespace praetor::actors::sim::apps {
namespace {

// An agent counts a lifetime from the arrival of the reply that states it, and
// slow links and pauses delay that.
constexpr span reply_delay_max = 10s;

} // namespace

void visitor::start() {
  const auto secret = secret_of(account::visitor);
  const span lifetime = 1min + (1s * site_.rng.below(20));
  const auto body =
      fmt::format(R"({{"SecretID": "{}", "ExpirationTTL": "{}s", "Policies": )"
                  R"([{{"Name": "common"}}, {{"Name": "register"}}]}})",
                  secret, lifetime / 1s);
  send_http(site_.cluster, 0,
            {"PUT", "/v1/acl/token", secret_of(account::root), body},
            [=, this](const http_response& response) {
              if (response.status != 200)
                return site_.note("progress",
                                  {"failed to create a token", response.body});
              expired_by_ = site_.now() + lifetime + reply_delay_max;
              const auto host = site_.pick_host(site_.rng);
              for (const auto* mode : {"stale", "cached"})
                read({endpoint::health, host, web, {}, mode, secret});
            });
  // No token lives for less than a minute, which would outlast most storms.
  site_.cluster.run_for(45s);
}

void visitor::read(const lookup& query) {
  constexpr span patience = 1min;
  send_http(site_.cluster, query.host, {"GET", query.target(), query.token},
            [=, this, sent = site_.now()](const http_response& response) {
              if (response.status == 200 && sent > expired_by_)
                site_.note("permissions",
                           {"an expired token gets data", query.describe()});
              if (sent < expired_by_ + patience)
                site_.cluster.time.after(random_between(site_.rng, 2s, 6s),
                                         [=, this] { read(query); });
            });
}

} // namespace praetor::actors::sim::apps

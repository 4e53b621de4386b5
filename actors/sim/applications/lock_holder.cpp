#include "actors/sim/applications/lock_holder.hpp"

#include "http/json/read.hpp"

#include <fmt/core.h>

namespace praetor::actors::sim::apps {
namespace {

// Unlike `link`, the simulated network does not time out on a paused node.
bool has_paused_server(world& cluster) {
  for (std::size_t server = 0; server < cluster.size(); ++server)
    if (cluster.at(server).is_paused())
      return true;
  return false;
}

} // namespace

void lock_holder::write(const std::string& target, const std::string& body,
                        const response_handler& on_success) {
  // A leader fails a write only after ten seconds without any progress.
  constexpr span timeout = 30s;
  const http_request request{"PUT", target, site_.token_of(account::batch),
                             body, timeout};
  auto sent = judge_.begin({.host = host_, .token = request.token});
  send_http(site_.cluster, host_, request,
            [=, this](const http_response& response) {
              if (response.status == 200) {
                judge_.on_write(sent);
                on_success(response);
                return;
              }
              if (response.status == 404)
                session_.clear();
              if (site_.now() - sent.sent >= request.timeout &&
                  !site_.cluster.agent_at(host_).is_paused() &&
                  !has_paused_server(site_.cluster))
                site_.note("progress", {"a write got no response", target});
              end_round(false);
            });
}

void lock_holder::begin_round() {
  if (!session_.empty()) {
    write("/v1/session/renew/" + session_, {},
          [this](const http_response&) { acquire(); });
    return;
  }
  write("/v1/session/create", R"({"TTL": "10s", "LockDelay": "1s"})",
        [this](const http_response& response) {
          auto json = http::parse_json_document(response.body);
          PRAETOR_ASSERT(json);
          session_ = json->at("ID").as_string().c_str();
          acquire();
        });
}

void lock_holder::acquire() {
  auto on_result = [this, sent = site_.now()](const http_response& response) {
    const auto& data = site_.past.data;
    auto revision = data.at(sent);
    while (revision < data.size() && data[revision].lock_session != session_)
      ++revision;
    const bool is_granted = response.body.starts_with("true");
    if (is_granted && revision == data.size())
      site_.note("no invention",
                 {"a session was granted a lock that it never had", session_});
    end_round(is_granted);
  };
  write(fmt::format("/v1/kv/{}?acquire={}", leader_key, session_),
        seconds_text(site_.now()), on_result);
}

void lock_holder::end_round(bool holds_lock) {
  holds_lock_ = holds_lock;
  site_.cluster.time.after(random_between(site_.rng, 1s, 4s),
                           [this] { begin_round(); });
}

std::optional<finding> lock_holder::compare() const {
  const auto& holder = site_.past.data.latest().lock_session;
  if (!holder.empty() && holds_lock_ == (holder == session_))
    return std::nullopt;
  return finding{"the lock has no holder that knows of it",
                 fmt::format("node {} has session \"{}\", the lock \"{}\"",
                             host_, session_, holder)};
}

} // namespace praetor::actors::sim::apps

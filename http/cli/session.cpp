#include "http/cli/session.hpp"

#include "http/cli/text.hpp"

#include <boost/json.hpp>
#include <ctime>

namespace praetor::http::cli {
namespace {

// Frequent renewals leave most of the TTL for an election or an agent restart.
constexpr int renewals_per_ttl = 6;
constexpr std::chrono::milliseconds renewal_retry_pause(500);
constexpr std::chrono::seconds session_request_timeout(4);

// Unlike the steady clock, this includes the time in suspend.
span time_since_boot() {
  timespec now{};
  ::clock_gettime(CLOCK_BOOTTIME, &now);
  return std::chrono::seconds(now.tv_sec) + span(now.tv_nsec);
}

} // namespace

result<std::unique_ptr<kept_session>>
kept_session::create(const client::client& api, const options& how) {
  auto ask = api.write("PUT", "/v1/session/create");
  boost::json::object body;
  if (!how.name.empty())
    body["Name"] = how.name;
  if (!how.node.empty())
    body["Node"] = how.node;
  if (!how.behavior.empty())
    body["Behavior"] = how.behavior;
  body["TTL"] = std::to_string(how.ttl.count()) + "s";
  if (!how.has_node_check)
    for (const auto* field : {"Checks", "NodeChecks"})
      body[field] = boost::json::array();
  ask.body = compact(body) + "\n";
  auto requested_at = time_since_boot();
  auto got = api.call_ok(ask);
  if (!got)
    return got.failure();
  auto parsed = parse_json_document(got->body);
  if (!parsed)
    return parsed.failure();
  return std::unique_ptr<kept_session>(
      new kept_session(api, text_of(*parsed, "ID"), how.ttl, requested_at));
}

kept_session::kept_session(const client::client& api, std::string id,
                           std::chrono::seconds ttl, span requested_at)
    : api_(api), id_(std::move(id)), ttl_(ttl), renewed_at_(requested_at) {
  renewer_ = std::thread([this] { renew(); });
}

kept_session::~kept_session() {
  {
    std::lock_guard<std::mutex> held(lock_);
    stopping_.store(true);
  }
  wake_.notify_all();
  renewer_.join();
  // Best effort: a session that is not destroyed ends with its TTL.
  auto destroy = api_.write("PUT", "/v1/session/destroy/" + id_);
  destroy.timeout = session_request_timeout;
  static_cast<void>(api_.call(destroy));
}

span kept_session::time_left() const {
  return renewed_at_.load() + ttl_ - time_since_boot();
}

void kept_session::renew() {
  std::unique_lock<std::mutex> held(lock_);
  const auto interval = span(ttl_) / renewals_per_ttl;
  auto pause = interval;
  while (!wake_.wait_for(held, pause, [&] { return stopping_.load(); })) {
    held.unlock();
    auto ask = api_.write("PUT", "/v1/session/renew/" + id_);
    ask.stop = &stopping_;
    ask.timeout = session_request_timeout;
    auto requested_at = time_since_boot();
    auto got = api_.call(ask);
    bool is_renewed = got && got->status == 200;
    if (is_renewed)
      renewed_at_.store(requested_at);
    pause = is_renewed ? interval : renewal_retry_pause;
    if (got && got->status == 404)
      lost_.store(true);
    held.lock();
  }
}

} // namespace praetor::http::cli

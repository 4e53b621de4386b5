#include "actors/serving/clients/outcomes.hpp"

#include "actors/runtime/cached_time.hpp"
#include "actors/serving/clients/usage.hpp"
#include "http/doctor/marker.hpp"
#include "http/routes/request_metric.hpp"
#include "protocol/base/error_hints.hpp"

namespace praetor::actors {
namespace {

// Blocking queries, streams, snapshots and the commands of operators.
bool may_rightly_be_slow(const http::request& request) {
  const auto& policy = request.policy();
  return policy.scope == http::scoping::unchecked ||
         (policy.scope == http::scoping::global &&
          policy.has(http::trait::unlimited)) ||
         policy.has(http::trait::change_feed) ||
         policy.has(http::trait::snapshot) || request.has_query("index") ||
         request.has_query("hash");
}

void add_client_to_sample(const serving_parts& with,
                          health::request_sample& sample,
                          const model::author& sender, client_id client,
                          const http::request* request) {
  constexpr std::size_t name_bytes_max = 64;
  // A client agent may know the token only from the server's denial.
  auto accessor = std::exchange(sample.client, sender.address);
  if (const auto* label = with.usage->find(client); label && accessor.empty())
    accessor = label->accessor;
  if (sample.client.empty())
    sample.client = "a local socket";
  if (!sender.node.empty())
    sample.client += " via " + sender.node.substr(0, name_bytes_max);
  if (!accessor.empty())
    sample.client += " with token " + accessor;
  if (request != nullptr) {
    sample.client += " (";
    if (const auto* program = request->find_header("User-Agent"))
      sample.client += program->substr(0, name_bytes_max) + ", ";
    const auto route = http::facts_of(*request, {}).route;
    sample.client += request->method_text.substr(0, name_bytes_max) + " " +
                     (route.empty() ? "an unknown route" : route) + ")";
    if (sample.outcome == symptoms::outcome::vanished && sample.cause.empty())
      sample.cause = model::fold(request->path.substr(
          request->path.rfind('/') + 1, health::observed_name_bytes_max));
  }
}

} // namespace

void outcome_watch::begin(const serving_parts& with,
                          const http::request& request, symptoms::channel via) {
  if (is_active_ || with.usage == nullptr ||
      request.find_header(http::doctor::marker_header) != nullptr)
    return;
  is_active_ = true;
  via_ = via;
  target_ = target::none;
  is_put_ = request.verb == http::method::put;
  reports_health_ = request.policy().has(http::trait::health_status);
  // The web UI finds out by trial what its token may read.
  const auto* program = request.find_header("User-Agent");
  expects_denials_ = program != nullptr && program->starts_with("Mozilla/");
  slow_at_ = instant::max();
  if (may_rightly_be_slow(request))
    return;
  const auto now = io::cached_time(with.usage->loop());
  const int allowance = request.has_query("dc") ? 3 : 1; // it may be far away
  slow_at_ = now + allowance * health::slow_response;
  pending_ = symptoms::expect_response(via, now);
}

outcome_watch::target outcome_watch::target_of(const http::routed& routed) {
  using enum model::query_kind;
  if (const auto* read = std::get_if<http::read_action>(&routed.what)) {
    const auto kind = read->query.kind;
    if (kind == health_service || kind == catalog_service)
      return target::service;
    // Locks and queues block on absent keys by design.
    const bool is_kv = kind == kv_get || kind == kv_list || kind == kv_keys;
    return is_kv && read->options.index == 0 ? target::key : target::none;
  }
  const auto* query = std::get_if<http::query_action>(&routed.what);
  return query != nullptr && !query->explain ? target::prepared_query
                                             : target::none;
}

bool outcome_watch::on_routed(const serving_parts& with,
                              const http::request& request,
                              const http::routed& routed, client_id client) {
  if (!is_active_ || expects_denials_)
    return false;
  target_ = target_of(routed);
  if (target_ == target::none)
    return false;
  const std::hash<std::string> hash;
  lookup_ = hash(request.path) ^ static_cast<std::uint64_t>(client);
  for (const auto& [name, value] : request.query)
    if (name != "index" && name != "wait")
      lookup_ += hash(name) ^ (hash(value) << 1U);
  return target_ == target::service &&
         std::get<http::read_action>(routed.what).options.index > 0 &&
         symptoms::is_still_missing(lookup_,
                                    io::cached_time(with.usage->loop()));
}

void outcome_watch::await_name(const serving_parts& with,
                               const model::author& sender, client_id client,
                               const http::request& request) {
  health::request_sample sample{symptoms::channel::http,
                                symptoms::outcome::vanished};
  add_client_to_sample(with, sample, sender, client, &request);
  waiting_ = symptoms::expect_name(std::move(sample));
}

bool outcome_watch::has_result(std::string_view body) const {
  // The first array in a prepared query's response is "Nodes".
  if (target_ == target::prepared_query)
    body.remove_prefix(std::min(body.find('['), body.size()));
  return target_ == target::key || !body.starts_with("[]");
}

symptoms::outcome outcome_watch::classify(int status) const {
  using enum symptoms::outcome;
  if (status < 400 || (reports_health_ && (status == 429 || status == 503)))
    return ok;
  if (status >= 500 || status == 429)
    return status == 429 ? rejected : failed;
  // A missing record or a lost race is an ordinary result. A PUT gets 404 for a
  // check or a session that its client has lost.
  if ((status == 404 && !is_put_) || status == 409 || status == 410)
    return ok;
  // The agent that has forwarded a request reports its client's mistakes.
  return expects_denials_ || via_ == symptoms::channel::forwarded ? ok
                                                                  : rejected;
}

std::optional<health::request_sample>
outcome_watch::end(const serving_parts& with, int status,
                   std::string_view body) {
  using enum symptoms::outcome;
  if (!std::exchange(is_active_, false))
    return {};
  const auto now = io::cached_time(with.usage->loop());
  pending_.reset();
  waiting_.reset();
  auto result = classify(status);
  if (result == ok && now >= slow_at_)
    result = slow;
  const bool is_key = target_ == target::key;
  if (target_ != target::none && (status == 200 || status == 404) &&
      symptoms::has_vanished(is_key ? symptoms::lookup_kind::key
                                    : symptoms::lookup_kind::name,
                             lookup_, status == 200 && has_result(body), now))
    result = vanished;
  if (!symptoms::count(via_, result))
    return {};
  health::request_sample sample{via_, result};
  // Doctor's token may not read these names, and a query's ID is a secret.
  if (result == vanished && target_ != target::service)
    sample.cause = is_key ? "a KV key or prefix" : "a prepared query";
  if (result == failed || result == rejected) {
    sample.cause = "status " + std::to_string(status);
    if (auto text = health::generalize_error(body); !text.empty())
      sample.cause += " (" + text + ")";
    sample.client = denied_accessor(body);
  }
  return sample;
}

void describe_request(const serving_parts& with, health::request_sample sample,
                      const model::author& sender, client_id client,
                      const http::request* request) {
  add_client_to_sample(with, sample, sender, client, request);
  symptoms::describe(std::move(sample));
}

} // namespace praetor::actors

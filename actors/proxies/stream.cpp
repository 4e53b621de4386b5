#include "actors/proxies/stream.hpp"

#include "actors/base/log_line.hpp"
#include "actors/base/symptoms.hpp"
#include "http/xds/endpoint_update.hpp"
#include "http/xds/sharing.hpp"
#include "protocol/base/errors.hpp"

namespace praetor::actors {
namespace {

// Envoy keeps its last configuration, and reconnects at least every 30 s.
constexpr job_kind xds_stream_job{
    .name = "xds-stream",
    .problem = "A proxy gets no new intentions or certificates",
    .advice = "Correct the proxy's registration, or stop the proxy.",
    .level = health::severity::error,
    .grace = {},
    .expiry = std::chrono::seconds(45)};

} // namespace

void set_fault(proxy_stream& stream, const std::string& fault) {
  if (std::exchange(stream.fault, fault) != fault && !fault.empty())
    log::error("agent.envoy: Failed to apply a setting: proxy={} error=\"{}\"",
               stream.client, fault);
}

void log_rejection(const proxy_stream& from, const http::xds::request& said) {
  if (said.refusal && !from.proof.empty())
    log::error("agent.envoy: proxy rejected its configuration: proxy={} "
               "type={} error=\"{}\"",
               from.client, said.type, *said.refusal);
}

void report_configured_stream(job_board* jobs, const proxy_stream& stream) {
  if (jobs && stream.is_proxy && stream.proof.empty())
    jobs->succeed(xds_stream_job, stream.client);
}

// A client without a token can name any proxy, so only a registered proxy
// that has no other stream is reported.
void report_ended_stream(job_board* jobs, const proxy_board& board,
                         const proxy_stream& stream, http::grpc_code code,
                         const std::string& cause) {
  const bool is_denied = code == http::grpc_code::unauthenticated ||
                         code == http::grpc_code::permission_denied;
  if (is_token_unresolved(cause))
    return; // the token is not at fault, and the job "rpc" reports the outage
  if (!jobs || !stream.is_proxy || stream.is_in_catalog ||
      code == http::grpc_code::ok || (!is_denied && stream.proof.empty()) ||
      !board.is_disconnected(stream.client))
    return;
  auto job = xds_stream_job;
  if (is_denied)
    job.advice = "Restart the proxy with a token that has service:write on its "
                 "service. To create one, run: praetor acl token create "
                 "-service-identity=SERVICE";
  jobs->fail(job,
             (is_denied ? "the ACL token of " + stream.client + " was rejected"
                        : "failed to configure " + stream.client) +
                 ": " + cause,
             stream.client);
}

// Proxies ask for everything that concerns them. Who names listeners at once
// wants to call services.
status begin_stream(proxy_stream& from, const http::xds::request& said) {
  from.is_proxy = from.told.names(http::xds::kind::listener).empty();
  if (from.is_proxy && said.node.empty())
    return bad_input(
        "the first request must contain the proxy's service ID in node.id");
  if (said.node.size() > proxy_id_bytes_max)
    return bad_input("node.id exceeds the limit of " +
                     std::to_string(proxy_id_bytes_max) + " bytes");
  if (said.node_name.size() > proxy_id_bytes_max)
    return bad_input("node.metadata.node_name exceeds the limit of " +
                     std::to_string(proxy_id_bytes_max) + " bytes");
  from.has_begun = true;
  from.client = said.node;
  from.envoy_version = said.envoy_version;
  log::debug("agent.envoy: Proxy is connected: proxy={}", from.client);
  return {};
}

std::size_t named_bytes_of(const http::xds::request& request) {
  constexpr std::size_t node_bytes = 80; // of a set; a name is in two of them
  std::size_t sum = 0;
  for (const auto& name : request.names)
    sum += 2 * (node_bytes + name.size());
  for (const auto& [name, version] : request.known)
    sum += 2 * (node_bytes + name.size() + version.size());
  return sum;
}

bool update_endpoints(proxy_stream& stream, const feed_news& news) {
  auto updated =
      stream.offered && stream.known.affects_only_endpoints(news.question)
          ? with_updated_endpoints(*stream.offered, stream.sources,
                                   news.question, *news.answer)
          : nullptr;
  if (!updated)
    return false;
  stream.offered = std::move(updated);
  stream.offered_bytes = planned_bytes(*stream.offered, stream.sources);
  stream.told.offer(stream.offered);
  return true;
}

void take_catalog_plan(proxy_stream& stream) {
  auto update = std::exchange(stream.update, {});
  auto& planned = update.plan->content;
  stream.proof = planned.proof;
  set_fault(stream, planned.fault);
  stream.offered_bytes =
      update.address.empty() ? 0 : http::xds::index_bytes(planned.resources);
  if (update.address.empty())
    stream.told.offer({update.plan, &planned.resources});
  else
    stream.told.offer(std::make_shared<const http::xds::resource_set>(
        with_address(planned, update.address)));
}

bool update_charge(proxy_stream& stream, client_id client) {
  // Each response adds a few bytes until its ACK, and the ledger has one lock.
  constexpr std::size_t surplus_bytes_max = 1024;
  const auto bytes = sizeof stream + stream.token.size() +
                     stream.offered_bytes + stream.known.held_bytes() +
                     stream.told.held_bytes();
  stream.charged_bytes =
      std::clamp(stream.charged_bytes, bytes, bytes + surplus_bytes_max);
  return stream.charge.update({client, stream.charged_bytes});
}

std::string excess_of(const proxy_stream& stream) {
  for (auto what : http::xds::all_kinds) {
    const bool are_services =
        !stream.is_proxy && what == http::xds::kind::listener;
    auto limit =
        are_services ? http::xds::called_services_max : http::xds::names_max;
    if (stream.told.names(what).size() > limit)
      return "a stream may subscribe to at most " + std::to_string(limit) +
             " resources of the type " + std::string(type_of(what));
  }
  return {};
}

http::grpc_code refusal_code(const http::xds::answer& refusal) {
  if (refusal.status() == 404)
    return http::grpc_code::not_found;
  if (refusal.status() == 429)
    return http::grpc_code::resource_exhausted;
  if (refusal.status() != 403)
    return http::grpc_code::invalid_argument;
  return is_token_not_found(refusal.body())
             ? http::grpc_code::unauthenticated
             : http::grpc_code::permission_denied;
}

void count_ended_stream(http::grpc_code code, const std::string& cause,
                        const std::string& client) {
  using enum symptoms::outcome;
  symptoms::count(symptoms::channel::grpc,
                  code == http::grpc_code::ok            ? ok
                  : code == http::grpc_code::unavailable ? failed
                                                         : rejected,
                  cause, client);
}

} // namespace praetor::actors

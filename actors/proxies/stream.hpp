#pragma once

// The state of one xDS stream in a `proxy_session`, and its limits.

#include "actors/messages/job_board.hpp"
#include "actors/messages/proxy_board.hpp"
#include "actors/proxies/catalog_proxies.hpp"
#include "http/grpc_connection.hpp"
#include "http/xds/configure.hpp"
#include "http/xds/conversation.hpp"

namespace praetor::actors {

/// A stream without traffic ends at most so long after its token is revoked.
inline constexpr span proxy_check_interval = std::chrono::seconds(5);
/// The id of a proxy goes into requests and into the log.
inline constexpr std::size_t proxy_id_bytes_max = 1024;

/// One stream of configuration.
struct proxy_stream {
  explicit proxy_stream(http::xds::dialect spoken)
      : spoken(spoken), told(spoken) {}

  http::xds::dialect spoken;
  std::string token;
  std::string client; // what it calls itself
  std::string envoy_version;
  bool has_begun = false;     // its first request has come
  bool is_proxy = true;       // or a program that calls services itself
  bool is_in_catalog = false; // `catalog_proxies` authorizes and plans it
  std::string fault;          // of its settings
  std::string proof;        // of its configuration, see `configuration::proof`
  bool is_admitted = false; // by `catalog_proxies`, before it has a `proof`
  bool is_being_checked = false;
  std::string checked_rights;       // see `feed_news::rights`
  std::optional<instant> opened_at; // until its first configuration is ready
  std::size_t named_bytes = 0;  // of the resources that its requests have named
  std::set<std::string> closed; // listeners and routes, as last logged
  http::xds::inquiry known;
  http::xds::conversation told;
  std::shared_ptr<const http::xds::resource_set> offered;
  http::xds::endpoint_sources sources; // empty while `offered` is outdated
  std::size_t offered_bytes = 0;       // without what other streams share
  memory_charge charge;
  std::size_t charged_bytes = 0;
  bool has_valid_token = false;
  bool awaits_turn = false; // to plan, or to take `update`
  catalog_update update;    // the latest plan, until its turn
};

/// Takes the client's identity from its first request.
status begin_stream(proxy_stream& from, const http::xds::request& said);
/// About the memory that the conversation needs to remember a request.
std::size_t named_bytes_of(const http::xds::request& request);
/// Offers new endpoints. Returns false if the news needs a complete plan.
bool update_endpoints(proxy_stream& stream, const feed_news& news);
/// Offers the plan of `proxy_stream::update`.
void take_catalog_plan(proxy_stream& stream);
/// Returns false if the charge is evicted. The stream is closed soon after.
bool update_charge(proxy_stream& stream, client_id client);
/// Empty, or the limit that the stream's subscriptions exceed.
std::string excess_of(const proxy_stream& stream);
/// The status that corresponds to a response of the HTTP API.
http::grpc_code refusal_code(const http::xds::answer& refusal);

/// Logs the fault if it is new.
void set_fault(proxy_stream& stream, const std::string& fault);
void log_rejection(const proxy_stream& from, const http::xds::request& said);

// For proxies that are registered with this agent. `jobs` may be null.
void report_configured_stream(job_board* jobs, const proxy_stream& stream);
void report_ended_stream(job_board* jobs, const proxy_board& board,
                         const proxy_stream& stream, http::grpc_code code,
                         const std::string& cause);

/// Counts the outcome of an xDS stream for `doctor`.
void count_ended_stream(http::grpc_code code, const std::string& cause,
                        const std::string& client);

} // namespace praetor::actors

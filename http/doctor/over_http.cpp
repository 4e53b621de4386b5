#include "http/doctor/over_http.hpp"

#include "http/client/local_admin.hpp"
#include "http/doctor/callers.hpp"
#include "http/doctor/marker.hpp"
#include "protocol/base/errors.hpp"

namespace praetor::http::doctor {
namespace {

using std::chrono::milliseconds;

constexpr milliseconds frozen_agent_wait{30'000};
constexpr milliseconds other_datacenter_wait{8000};
// These three add up to less than five seconds.
constexpr milliseconds first_server_wait{3000};
constexpr milliseconds liveness_wait{300};
constexpr milliseconds token_resolution_wait{1200};

result<client::response> get_within(const client::client& api,
                                    const std::string& path,
                                    milliseconds limit) {
  constexpr std::string_view datacenter_query = "?dc=";
  const auto query = path.find(datacenter_query);
  client::request request;
  request.path = path.substr(0, query);
  request.headers = {std::string(marker_header) + ": 1"};
  request.timeout = limit;
  if (query != std::string::npos) {
    request.query.emplace_back("dc",
                               path.substr(query + datacenter_query.size()));
    request.timeout = other_datacenter_wait;
  }
  return api.call(request);
}

} // namespace

result<health::cluster_facts> gather_over_http(const client::client& agent) {
  // The servers do not know an owner's token, but may accept the default token.
  auto how = agent.how();
  const bool is_owner = how.is_client_owner && !how.admin_token.empty();
  if (is_owner)
    how.admin_token.clear();
  const client::client cluster(how);
  const client::response silence{
      500, no_reachable_server("none has responded in time").text, {}};
  auto leader = get_within(cluster, leader_path, first_server_wait);
  // The root needs neither a token nor a server, so it shows who is silent.
  if (!leader && get_within(cluster, "/", liveness_wait))
    leader = silence;
  else if (!leader)
    leader = get_within(cluster, leader_path, frozen_agent_wait);
  const bool is_cut_off = leader && is_no_server(leader->body);
  return gather(
      [&](const std::string& path) -> result<client::response> {
        if (path == leader_path)
          return leader;
        auto response =
            get_within(path.starts_with("/v1/agent/") ? agent : cluster, path,
                       is_cut_off ? token_resolution_wait : frozen_agent_wait);
        if (!response && is_cut_off)
          return silence;
        return response;
      },
      is_owner);
}

std::vector<health::finding> try_from_this_host(const client::client& agent) {
  auto how = agent.how();
  if (how.is_client_owner && !how.admin_token.empty())
    how.admin_token = client::read_host_dns_token(how);
  const client::client catalog(how);
  auto read = [&](const std::string& path) {
    if (path.starts_with("/v1/agent/"))
      return get_within(agent, path, frozen_agent_wait);
    return catalog.call({.path = path,
                         .query = {{"stale", ""}},
                         .headers = {std::string(marker_header) + ": 1"},
                         .timeout = frozen_agent_wait});
  };
  const auto seed = std::chrono::steady_clock::now().time_since_epoch().count();
  return try_as_caller(read, {}, prng(static_cast<std::uint64_t>(seed)));
}

} // namespace praetor::http::doctor

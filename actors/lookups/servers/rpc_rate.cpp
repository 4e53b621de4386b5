#include "actors/lookups/servers/rpc_rate.hpp"

#include <algorithm>

namespace praetor::actors {
namespace {

// Far more than the workloads of one host.
constexpr std::size_t verified_tokens_max = 4096;

// Writes and the shared reads of the catalog and of keys fail with an unknown
// token. A login does not, nor do reads such as /v1/status/leader.
bool needs_existing_token(const remote_request& request) {
  const auto& policy = policy_of(request);
  if (policy.has(http::trait::any_token) ||
      policy.has(http::trait::unlimited) ||
      policy.has(http::trait::acl_records) ||
      policy.cache == http::cache_rule::polled ||
      policy.body == http::body_class::credentials)
    return false;
  return policy.has(http::trait::shared) || request.method == "PUT";
}

} // namespace

void rpc_rate::configure(double rate, int burst) {
  const fair_rate wanted(std::max(rate, 0.0), std::max(burst, 0));
  if (rate < 0)
    bucket_.reset();
  else if (!bucket_ || !bucket_->has_limits_of(wanted))
    bucket_ = wanted;
}

client_id rpc_rate::sender_of(const remote_request& request) const {
  if (!bucket_)
    return {};
  auto client = claimed_client(request);
  return verified_.contains(client)
             ? client
             : client_at(forwarded_header(request, client_header));
}

void rpc_rate::observe(const remote_request& request, int status) {
  if (!bucket_ || status != 200 || !needs_existing_token(request))
    return;
  if (verified_.size() >= verified_tokens_max)
    verified_.clear();
  verified_.insert(claimed_client(request));
}

} // namespace praetor::actors

#pragma once

// Limits on results that are the product of several inputs, each of which is
// within request_limits.hpp. docs/reference/limits.md shows the table to users.
// Applying the log never checks these limits, so their values and estimates may
// change.

#include "protocol/model/request_limits.hpp"

#include <cstdint>

namespace praetor::model {
namespace limit_on {

inline constexpr request_limit copied_name_bytes{
    "copied_name_bytes", 2 << 20, "bytes of copied names",
    "the checks of one write, and all checks of one instance",
    "each check stores the names of its node and service"};
inline constexpr request_limit txn_result_bytes{
    "txn_result_bytes", 48 << 20, "bytes",
    "the results of a transaction, apart from `get-tree`",
    "each operation can return the same large record"};
inline constexpr request_limit repeated_bytes{
    "repeated_bytes", 64 << 20, "bytes",
    "large nodes, merged defaults and intentions that one response repeats",
    "they appear once for each instance or name"};
inline constexpr request_limit template_bytes{
    "template_bytes", 4 << 20, "bytes", "a prepared query template",
    "each variable expands to the name of the query"};
inline constexpr request_limit decoded_bytes{
    "decoded_bytes", 16 << 20, "bytes", "the list items of one config entry",
    "an empty item has all fields in memory"};
inline constexpr request_limit chain_bytes{
    "chain_bytes", 16 << 20, "bytes", "one discovery chain",
    "routes, splits, subsets and failover targets multiply"};
inline constexpr request_limit compiled_bytes{
    "compiled_bytes", 32 << 20, "bytes",
    "all discovery chains that one write affects; eight times as much for "
    "`proxy-defaults`",
    "every server compiles them"};
inline constexpr request_limit link_bytes{
    "link_bytes", 32 << 20, "bytes",
    "the services of one gateway; the exported services",
    "a wildcard expands to all services, for each listener or peer"};
inline constexpr request_limit route_bytes{
    "route_bytes", 16 << 20, "bytes", "one API gateway or one of its routes",
    "hostnames, matches and services multiply, and each status has the name"};
inline constexpr request_limit rbac_bytes{
    "rbac_bytes", 16 << 20, "bytes",
    "the `Permissions` and `JWT` of all intentions for one service",
    "Envoy's rule for a permission excludes the earlier ones"};
inline constexpr request_limit proxy_service_bytes{
    "proxy_service_bytes", 16 << 20, "bytes",
    "one service in the configuration of a proxy",
    "one service must not displace the others"};
inline constexpr request_limit proxy_bytes{
    "proxy_bytes", 64 << 20, "bytes",
    "all services in the configuration of a proxy; its extensions",
    "the agent builds and holds the configuration"};
inline constexpr request_limit upstream_bytes{
    "upstream_bytes", 128 << 10, "bytes",
    "the upstreams of one merged registration; further ones are shown without "
    "`UpstreamConfig`",
    "each upstream repeats the defaults, and counts a byte for each override"};
inline constexpr request_limit balancer_bytes{
    "balancer_bytes", 1 << 20, "bytes",
    "the load balancers that one discovery chain shows; proxies also get the "
    "others",
    "each subset and splitter repeats one"};
inline constexpr request_limit definition_bytes{
    "definition_bytes", 1 << 20, "bytes",
    "the split definitions that one discovery chain shows",
    "nested splitters repeat them"};

} // namespace limit_on

/// All rows, in the order of docs/reference/limits.md.
inline constexpr const request_limit* expansion_limits[] = {
    &limit_on::copied_name_bytes,   &limit_on::txn_result_bytes,
    &limit_on::repeated_bytes,      &limit_on::template_bytes,
    &limit_on::decoded_bytes,       &limit_on::chain_bytes,
    &limit_on::compiled_bytes,      &limit_on::link_bytes,
    &limit_on::route_bytes,         &limit_on::rbac_bytes,
    &limit_on::proxy_service_bytes, &limit_on::proxy_bytes,
    &limit_on::upstream_bytes,      &limit_on::balancer_bytes,
    &limit_on::definition_bytes,
};

/// Counts the bytes of a result while it is built.
class expansion_budget {
public:
  /// Without a limit, for applying the log.
  expansion_budget() = default;
  explicit expansion_budget(const request_limit& limit) : limit_(&limit) {}

  /// False once the total exceeds the limit.
  bool spend(std::size_t bytes, std::size_t copies = 1) {
    const bool overflows = copies > 0 && bytes > (SIZE_MAX - spent_) / copies;
    spent_ = overflows ? SIZE_MAX : spent_ + bytes * copies;
    return !is_exceeded();
  }
  bool is_exceeded() const { return limit_ != nullptr && spent_ > limit_->max; }
  std::size_t spent() const { return spent_; }

  /// Fails with `errc::too_large` if the limit is exceeded.
  status check(std::string_view subject) const {
    constexpr std::size_t subject_bytes_max = 256;
    if (!is_exceeded())
      return {};
    return fail(
        errc::too_large,
        std::string(subject.substr(0, subject_bytes_max)) +
            " would expand to more than " + std::to_string(limit_->max) + " " +
            std::string(limit_->unit) + " (" + std::string(limit_->name) + ")");
  }

private:
  const request_limit* limit_ = nullptr;
  std::size_t spent_ = 0;
};

/// Checks that so many checks may copy the names and the tags of the instance.
status check_copied_fields(const service& instance, std::size_t checks);
std::size_t stored_name_bytes(const service& instance);
std::size_t stored_tag_bytes(const service& instance);

/// Checks the size of a template's result for that name.
status check_template_size(const prepared_query& query, std::string_view name);

} // namespace praetor::model

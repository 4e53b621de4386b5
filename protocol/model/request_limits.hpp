#pragma once

// The table of limits on the lists, maps and patterns of a request.
// docs/reference/limits.md shows it to users; a test keeps the two equal.
//
// Limits are checked before a command is proposed (limit_checks.hpp), never
// when it is applied or when stored data is loaded. The exceptions are the
// `meta_*` and `filter_*` rows: applying the log checks them too, so their
// values must not change.

#include "protocol/base/result.hpp"
#include "protocol/model/command.hpp"

#include <string_view>

namespace praetor::model {

struct request_limit {
  std::string_view name;
  std::size_t max;
  std::string_view unit;
  std::string_view applies_to;
  std::string_view reason;
};

/// `errc::too_large` if the size exceeds the limit. The text names the field,
/// the size and the limit.
status check_limit(const request_limit& limit, std::string_view field,
                   std::size_t size);

namespace limit_on {

// -- catalog and agent -------------------------------------------------------

inline constexpr request_limit service_tags{
    "service_tags", 10'000, "items", "tags of a service instance or a check",
    "every response about the instance lists them"};
inline constexpr request_limit registered_checks{
    "registered_checks", 4096, "items", "checks in one registration",
    "one log entry applies all of them"};
inline constexpr request_limit alias_checks{
    "alias_checks", 64, "alias checks", "one service definition",
    "each one is recomputed when another one changes"};
inline constexpr request_limit copied_tag_bytes{
    "copied_tag_bytes", 16 << 20, "bytes of copied tags",
    "checks in one registration or transaction",
    "each check stores the tags of its service, at 32 bytes plus the text"};
inline constexpr request_limit meta_pairs{
    "meta_pairs", 64, "items",
    "`Meta` of a service; `NodeMeta` of a prepared query", "Consul's limit"};
inline constexpr request_limit meta_key_bytes{
    "meta_key_bytes", 128, "bytes", "a key of such metadata", "Consul's limit"};
inline constexpr request_limit meta_value_bytes{
    "meta_value_bytes", 512, "bytes", "a value of it", "Consul's limit"};
inline constexpr request_limit map_entries{
    "map_entries", 1024, "items",
    "other metadata, tagged addresses, headers of a check",
    "they are copied and compared with their record"};
inline constexpr request_limit check_arguments{
    "check_arguments", 1024, "items",
    "arguments of a script check; values of one header",
    "they are copied for every run of the check"};
inline constexpr request_limit upstreams{
    "upstreams", 4096, "items", "`Upstreams` of a proxy",
    "the proxy watches a discovery chain for each"};

// -- keys, sessions and prepared queries -------------------------------------

inline constexpr request_limit key_bytes{
    "key_bytes", kv_key_bytes_max, "bytes", "the name of a key",
    "it bounds the depth of the tree of keys"};
inline constexpr request_limit txn_operations{
    "txn_operations", txn_operations_max, "items",
    "operations of a transaction", "Consul's limit"};
inline constexpr request_limit coordinates{"coordinates", coordinate_batch_max,
                                           "items", "one update of coordinates",
                                           "the log entry stays small"};
inline constexpr request_limit session_checks{
    "session_checks", 1024, "items", "each list of checks of a session",
    "they are searched whenever a check of the node fails"};
inline constexpr request_limit query_conditions{
    "query_conditions", 256, "items",
    "`Tags`, `IgnoreCheckIDs` and `ServiceMeta` of a prepared query",
    "each is compared with every instance"};
inline constexpr request_limit datacenters{
    "datacenters", 1024, "items",
    "`Datacenters` of a failover, a policy or an identity; `Targets`",
    "a failover queries them one after the other"};

// -- ACLs --------------------------------------------------------------------

inline constexpr request_limit acl_links{
    "acl_links", 4096, "items",
    "policies, roles, service or node identities of a token or role",
    "resolving the token merges the rules of all of them"};
inline constexpr request_limit authorizations{
    "authorizations", 64, "items",
    "one request to `/v1/internal/acl/authorize`", "Consul's limit"};

// -- service mesh ------------------------------------------------------------

inline constexpr request_limit intention_sources{
    "intention_sources", 10'000, "items", "`Sources` of `service-intentions`",
    "one log entry replaces all of them"};
inline constexpr request_limit copied_source_bytes{
    "copied_source_bytes", command_bytes_max, "bytes of copied fields",
    "`Meta` and `JWT` of `service-intentions`",
    "each source stores a copy, and all must fit into one log entry"};
inline constexpr request_limit permissions{
    "permissions", 1024, "items", "`Permissions` of one source",
    "a proxy evaluates them in order for every request"};
inline constexpr request_limit routes{
    "routes", 4096, "items", "`Routes` of a router; `Splits` of a splitter",
    "every write of a related entry compiles the discovery chain"};
inline constexpr request_limit subsets{
    "subsets", 1024, "items", "`Subsets` and `Failover` of a resolver",
    "each becomes a cluster in the proxies that use it"};
inline constexpr request_limit listeners{
    "listeners", 1024, "items", "`Listeners` of a gateway",
    "a wildcard in each expands to all services"};
inline constexpr request_limit other_items{
    "other_items", 10'000, "items",
    "any other list or object in a config entry, a proxy, an auth method or "
    "the CA configuration, such as the `Services` of a gateway",
    "the record is validated and sent as a whole"};

// -- query parameters, filters and patterns ----------------------------------

inline constexpr request_limit query_parameters{
    "query_parameters", 4096, "parameters", "the query string",
    "a parsed parameter takes 64 bytes, however short it is"};
inline constexpr request_limit parameter_values{
    "parameter_values", 256, "values",
    "one repeated parameter, such as `tag`, `node-meta` or `name`",
    "each is compared with every record"};
inline constexpr request_limit filter_bytes{
    "filter_bytes", 8192, "bytes",
    "a filter; the selector of a binding rule; the filter of a subset",
    "it is evaluated for every record"};
inline constexpr request_limit filter_nesting{
    "filter_nesting", 64, "levels", "brackets and negations in a filter",
    "it bounds the stack of the parser"};
inline constexpr request_limit pattern_bytes{"pattern_bytes", 1024, "bytes",
                                             "one regular expression",
                                             "it bounds the time to parse it"};
inline constexpr request_limit pattern_cost{
    "pattern_cost", 32'768, "instructions",
    "all regular expressions of a filter, a selector, an event or a template",
    "compiling and matching take time in proportion"};
inline constexpr request_limit login_pattern_cost{
    "login_pattern_cost", 16 * pattern_cost.max, "instructions",
    "all regular expressions in the binding rules of one auth method",
    "every login compiles them"};

} // namespace limit_on

/// All rows, in the order of docs/reference/limits.md.
inline constexpr const request_limit* request_limits[] = {
    &limit_on::service_tags,      &limit_on::registered_checks,
    &limit_on::alias_checks,      &limit_on::copied_tag_bytes,
    &limit_on::meta_pairs,        &limit_on::meta_key_bytes,
    &limit_on::meta_value_bytes,  &limit_on::map_entries,
    &limit_on::check_arguments,   &limit_on::upstreams,
    &limit_on::key_bytes,         &limit_on::txn_operations,
    &limit_on::coordinates,       &limit_on::session_checks,
    &limit_on::query_conditions,  &limit_on::datacenters,
    &limit_on::acl_links,         &limit_on::authorizations,
    &limit_on::intention_sources, &limit_on::copied_source_bytes,
    &limit_on::permissions,       &limit_on::routes,
    &limit_on::subsets,           &limit_on::listeners,
    &limit_on::other_items,       &limit_on::query_parameters,
    &limit_on::parameter_values,  &limit_on::filter_bytes,
    &limit_on::filter_nesting,    &limit_on::pattern_bytes,
    &limit_on::pattern_cost,      &limit_on::login_pattern_cost,
};

} // namespace praetor::model

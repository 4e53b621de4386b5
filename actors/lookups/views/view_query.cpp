#include "actors/lookups/views/view_query.hpp"

#include "actors/serving/cache/query_key.hpp"
#include "http/options.hpp"
#include "http/routes/router.hpp"
#include "http/uri.hpp"

namespace praetor::actors {
namespace {

// The response of the change feed depends on the client's index.
bool can_share_waits(const http::request& request, const http::action& action) {
  if (auto* read = std::get_if<http::read_action>(&action))
    return read->query.kind != model::query_kind::changes;
  return std::holds_alternative<http::forward_action>(action) &&
         request.policy().has(http::trait::shared);
}

std::optional<view_mode> view_mode_of(const http::request& request,
                                      const http::action& action,
                                      const http::read_options& options,
                                      bool is_from_proxy) {
  const auto& policy = request.policy();
  if (!policy.is_read(request.method_text) || request.has_query("delta"))
    return std::nullopt;
  if (policy.cache == http::cache_rule::polled)
    return options.cached || is_from_proxy ? std::optional(view_mode::polled)
                                           : std::nullopt;
  bool is_always_cached = policy.cache == http::cache_rule::always &&
                          options.level != http::consistency::consistent;
  if (is_from_proxy || is_always_cached ||
      (options.cached && policy.cache == http::cache_rule::subscribed))
    return view_mode::subscribed;
  if (options.index > 0 && can_share_waits(request, action))
    return view_mode::shared;
  return std::nullopt;
}

// A cached view notices a new default intention policy by itself.
std::string view_target(const http::request& request, view_mode mode) {
  auto target = request.raw_path + '?';
  for (auto& [name, value] : request.query)
    if (name != "index" && name != "wait" && name != "token" &&
        (name != "seen-default" || mode == view_mode::shared))
      append_all(target, http::encode_query(name), "=",
                 http::encode_query(value), "&");
  return target;
}

// Lengths keep the parts apart, whatever bytes the client puts into them.
std::string view_key(std::initializer_list<std::string_view> parts) {
  std::string key;
  key.reserve(192);
  for (auto part : parts)
    append_all(key, decimal_digits(part.size()), ":", part);
  return key;
}

// Returns nothing for an action whose parameters are not known here.
std::optional<std::string> action_key(const http::action& action) {
  if (auto* read = std::get_if<http::read_action>(&action))
    return query_key(*read);
  if (auto* execution = std::get_if<http::query_action>(&action))
    return query_key(*execution);
  auto* local = std::get_if<http::agent_action>(&action);
  if (local &&
      (std::holds_alternative<http::agent::leaf_certificate>(local->request) ||
       std::holds_alternative<http::agent::status>(local->request)))
    return local->pretty ? "pretty" : "";
  return std::nullopt;
}

// The router does not parse a request for another datacenter, so this routes it
// as an agent of that datacenter would.
std::optional<std::string> remote_action_key(const http::request& request,
                                             http::node_context node,
                                             const std::string& datacenter) {
  node.datacenter = datacenter;
  return action_key(http::dispatch(request, node, "").what);
}

// What selects a view besides its path, its query and its token.
std::string options_key(const http::request& request,
                        const http::read_options& options, view_mode mode) {
  const bool is_explicit =
      request.has_query("leader") || request.has_query("max_stale");
  std::string key{static_cast<char>(options.level), options.cached ? 'c' : '-',
                  is_explicit ? 'e' : '-'};
  append_all(key, decimal_digits(options.max_stale.count()), ";");
  if (mode == view_mode::shared)
    key += view_key(
        {request.query_value("client"), request.query_value("seen-default")});
  return key;
}

// No subscription reports a changed decision, so the servers are always asked.
view_query authorization_query(const http::request& request,
                               const http::agent::authorize& connection,
                               const std::string& token) {
  view_query query;
  query.mode = view_mode::polled;
  query.limits = {.stale_if_error = span::max(), .must_revalidate = true};
  query.key = view_key(
      {request.path, request.has_query("pretty") ? "pretty" : "", token,
       connection.target, connection.source_namespace, connection.source});
  return query;
}

std::optional<http::read_options> view_options(const http::request& request,
                                               const http::action& action,
                                               const http::node_context& node) {
  if (auto* read = std::get_if<http::read_action>(&action))
    return read->options;
  auto parsed = http::parse_options(request, node);
  auto* options = std::get_if<http::parsed_options>(&parsed);
  return options ? std::optional(options->read) : std::nullopt;
}

} // namespace

std::string fetch_target(const http::request& request,
                         const http::node_context& node, view_mode mode) {
  auto target = view_target(request, mode);
  if (http::uses_discovery_max_stale(request, node))
    target +=
        "max_stale=" + std::to_string(node.discovery_max_stale.count()) + "ns&";
  return target;
}

bool may_use_view(const http::action& action) {
  if (auto* read = std::get_if<http::read_action>(&action))
    return read->options.cached || read->options.index > 0;
  return !std::holds_alternative<http::write_action>(action);
}

std::optional<view_query> view_query_of(const http::request& request,
                                        const http::action& action,
                                        const http::node_context& node,
                                        const std::string& token,
                                        bool is_from_proxy) {
  if (auto* local = std::get_if<http::agent_action>(&action))
    if (auto* connection = std::get_if<http::agent::authorize>(&local->request))
      return authorization_query(request, *connection, token);
  auto options = view_options(request, action, node);
  if (!options)
    return std::nullopt;
  auto mode = view_mode_of(request, action, *options, is_from_proxy);
  if (!mode)
    return std::nullopt;
  view_query query;
  query.mode = *mode;
  query.is_for_proxy = is_from_proxy;
  query.allows_stale = options->level == http::consistency::stale;
  query.limits = options->limits;
  if (options->max_stale > span{} && !is_from_proxy)
    for (auto* limit : {&query.limits.max_age, &query.limits.stale_if_error})
      *limit = std::min(*limit, options->max_stale);
  query.index = *mode == view_mode::polled ? 0 : options->index;
  // A subscription validates the view for as long as a query blocks.
  query.limits.must_revalidate &= query.index == 0;
  query.wait = options->wait;
  query.wait_text = request.query_value("wait");
  if (auto* remote = std::get_if<http::forward_action>(&action))
    query.datacenter = remote->datacenter;
  auto parsed = query.datacenter.empty()
                    ? action_key(action)
                    : remote_action_key(request, node, query.datacenter);
  if (!parsed)
    parsed = view_key({fetch_target(request, node, *mode), request.body});
  query.key =
      view_key({request.path, *parsed, options_key(request, *options, *mode),
                query.datacenter, token, request.method_text});
  return query;
}

} // namespace praetor::actors

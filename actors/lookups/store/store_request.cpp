#include "actors/lookups/store/store_request.hpp"

#include "actors/serving/rpc/forwarding.hpp"
#include "dns/query.hpp"
#include "dns/replay.hpp"
#include "http/intention_policy.hpp"
#include "http/options.hpp"
#include "http/record_path.hpp"
#include "http/routes/router.hpp"
#include "http/uri.hpp"
#include "protocol/base/append.hpp"
#include "protocol/base/bytes.hpp"
#include "protocol/base/duration.hpp"
#include "storage/state/views/list_source.hpp"

namespace praetor::actors {

namespace store_keys {
namespace {

constexpr std::string_view health_path = "/v1/health/service/";

// Returns false for a parameter that selects data.
bool read_option(std::string_view name, const std::string& value,
                 store_request& stored) {
  if (name == "stale") {
    stored.max_age = stored.max_age < span{} ? span::max() : stored.max_age;
  } else if (name == "max_stale") {
    if (auto limit = parse_duration(value); limit && *limit > span{})
      stored.max_age = *limit;
  } else if (name == "index") {
    auto index = http::parse_uint(value);
    stored.index = index ? *index : 0;
    return true;
  } else if (name == "wait") {
    if (auto wait = parse_duration(value); wait && *wait > span{})
      stored.wait = *wait;
    return true;
  } else if (name != "consistent" && name != "leader") {
    return name == "cached" || name == "token" || name == "client";
  }
  stored.is_default_read = false;
  return true;
}

bool is_set_flag(std::string_view name, std::string_view value) {
  return (name == "passing" || name == "recurse" || name == "raw") &&
         (value == "1" || value == "true");
}

// A node can also be found by the beginning of its ID, which has no topic.
bool may_be_node_id(std::string_view name) {
  return name.find_first_not_of("0123456789abcdefABCDEF-") ==
         std::string_view::npos;
}

void set_subject(const http::read_action& read, store_request& stored) {
  using enum model::query_kind;
  const auto& query = read.query;
  auto& about = stored.about;
  if (read.form == http::read_form::plain)
    about.topic = notices::query_topic(query);
  if (about.topic == notices::topic::none)
    return;
  // The notices of a service include the changes of its checks.
  about.is_service =
      query.kind == health_service || query.kind == catalog_service;
  about.is_exact = query.near.empty() && !merges_central_config(query) &&
                   (about.is_service || about.has_key_values ||
                    watched_by(query).topics.size() == 1) &&
                   (query.kind != catalog_node || !may_be_node_id(query.name));
  about.is_list =
      about.is_exact && !about.has_key_values && storage::is_listable(query);
  about.is_key_prefix = query.kind == kv_list || query.kind == kv_keys;
  if (about.is_service)
    stored.service = model::fold(query.name);
}

} // namespace
} // namespace store_keys

std::optional<store_request> store_request_of(const remote_request& request,
                                              const http::read_action* read,
                                              std::string_view datacenter) {
  const auto& policy = policy_of(request);
  const bool is_lookup =
      request.method == "GET" && (policy.has(http::trait::shared) ||
                                  policy.cache == http::cache_rule::polled);
  if (!is_lookup && request.copy == copy_use::if_lookup)
    return std::nullopt;
  const std::string_view target = request.target;
  const auto path = target.substr(0, target.find('?'));
  const bool resolves_token = policy.has(http::trait::needs_acls);
  store_request stored{
      .key = {},
      .token = std::string(forwarded_header(request, "X-Consul-Token")),
      .about = {.has_key_values = policy.body == http::body_class::value,
                .resolves_token = resolves_token,
                .can_refetch = is_lookup || resolves_token},
      .client = claimed_client(request),
      .is_default_read =
          path.starts_with("/v1/health/") || path.starts_with("/v1/catalog/")};
  http::query_pairs parameters;
  if (path.size() < target.size())
    http::parse_query(target.substr(path.size() + 1), parameters);
  constexpr std::size_t added_bytes = 8;
  stored.key.reserve(target.size() + added_bytes);
  byte_writer key(stored.key);
  key.u8(static_cast<std::uint8_t>(copy_kind::http));
  key.raw(path);
  key.u8('?');
  key.bytes(request.body);
  // This setting may be stricter after a restart.
  key.bytes(forwarded_header(request, http::intention_policy_header));
  if (parameters.size() > 1)
    std::ranges::stable_sort(
        parameters, {}, [](auto& pair) -> auto& { return pair.first; });
  for (const auto& [name, value] : parameters) {
    if (name == "delta") // its response depends on the client's index
      return std::nullopt;
    if (store_keys::read_option(name, value, stored) ||
        (name == "dc" && value == datacenter))
      continue;
    key.bytes(name);
    key.bytes(store_keys::is_set_flag(name, value) ? "" : value);
  }
  if (read)
    store_keys::set_subject(*read, stored);
  if (request.copy == copy_use::kept)
    stored.max_age = span::min();
  else if (request.copy == copy_use::accepted && stored.max_age < span{})
    stored.max_age = span::max();
  if (request.copy != copy_use::if_lookup) {
    stored.is_default_read = false;
    stored.is_internal = stored.about.topic == notices::topic::none;
  }
  return stored;
}

std::optional<store_request> store_request_of(const remote_request& request,
                                              std::string_view datacenter) {
  const auto read = read_action_of(request, datacenter);
  return store_request_of(request, read ? &*read : nullptr, datacenter);
}

std::optional<store_request> store_request_of(std::string_view dns_query,
                                              const dns::settings& rules) {
  dns::query_message query;
  if (dns::decode_query(dns_query, query) != dns::decoded::query ||
      !query.has_question)
    return std::nullopt;
  store_request stored{static_cast<char>(copy_kind::dns) +
                           dns::question_key(query),
                       {},
                       {.can_refetch = true}};
  auto name = dns::parse_question(query.name, query.type,
                                  {rules.domain, rules.alt_domain});
  if (!name.peer.empty() ||
      !(name.datacenter.empty() ||
        model::equal_folded(name.datacenter, rules.datacenter)))
    return stored;
  auto& about = stored.about;
  if (name.what == dns::asked::kind::service) {
    about.topic = notices::catalog_topic(model::topic::service(name.name));
    about.is_service = true;
    stored.service = std::move(name.name);
  } else if (name.what == dns::asked::kind::node) {
    about.topic = notices::catalog_topic(model::topic::node(name.name));
    about.is_exact = true;
  }
  return stored;
}

store_request service_request(const std::string& name) {
  return {service_key(name),
          {},
          {.topic = notices::catalog_topic(model::topic::service(name)),
           .is_exact = true,
           .is_service = true,
           .is_list = true,
           .can_refetch = true},
          name};
}

std::string service_key(std::string_view name) {
  return std::string(1, static_cast<char>(copy_kind::service)).append(name);
}

std::string health_key(const std::string& name) {
  std::string key(1, static_cast<char>(copy_kind::http));
  append_all(key, store_keys::health_path, http::encode_name(name),
             std::string_view("?\0\0", 3));
  return key;
}

remote_request http_request_for(std::string_view key) {
  remote_request request{.method = "GET"};
  auto& target = request.target;
  if (copy_kind{key.front()} == copy_kind::service) {
    append_all(target, store_keys::health_path,
               http::encode_name(key.substr(1)), "?");
    return request;
  }
  target = key.substr(1, key.find('?'));
  byte_reader input(key.substr(1 + target.size()));
  request.body = input.bytes();
  if (auto policy = input.bytes(); !policy.empty())
    request.headers.push_back({http::intention_policy_header, policy});
  while (!input.at_end()) {
    append_all(target, http::encode_query(input.view()), "=");
    append_all(target, http::encode_query(input.view()), "&");
  }
  if (!request.body.empty())
    request.method = "POST";
  return request;
}

std::optional<http::read_action> read_action_of(const remote_request& forwarded,
                                                std::string_view datacenter) {
  auto request = request_of(forwarded);
  if (request.method_text != "GET" || !http::read_target(request))
    return std::nullopt;
  http::node_context node;
  node.node_name = "agent"; // or `?near=_agent` would have no effect
  node.datacenter = datacenter;
  auto routed = http::dispatch(request, node, "");
  auto* read = std::get_if<http::read_action>(&routed.what);
  return read ? std::optional(std::move(*read)) : std::nullopt;
}

std::optional<store_request> store_request_for(const std::string& key,
                                               const dns::settings& rules) {
  std::optional<store_request> stored;
  const auto kind = copy_kind{key.empty() ? '\0' : key.front()};
  if (kind == copy_kind::service) {
    stored = service_request(key.substr(1));
  } else if (kind == copy_kind::dns) {
    stored = store_request_of(dns::query_for_key(key.substr(1)), rules);
  } else if (kind == copy_kind::http) {
    auto request = http_request_for(key);
    request.copy = copy_use::kept;
    stored = store_request_of(request, rules.datacenter);
  }
  return stored && stored->key == key ? stored : std::nullopt;
}

} // namespace praetor::actors

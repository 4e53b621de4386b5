#include "http/xds/extensions/filter_chain.hpp"

#include "http/xds/envoy/extensions.hpp"
#include "http/xds/envoy/listener.hpp"
#include "http/xds/envoy/route.hpp"
#include "http/xds/message_edit.hpp"
#include "http/xds/parts.hpp"

namespace praetor::http::xds::extensions {

using protobuf::message;

namespace {

using filter_list = std::vector<std::string>;

constexpr const char* caller_filter = "envoy.filters.http.header_to_metadata";

// Stores the caller's identity in the metadata namespace "consul". The listener
// replaces or removes a client's own x-forwarded-client-cert.
message caller_metadata() {
  auto identity =
      regex(".*;URI=spiffe://([^/]+)/ns/([^/]+)/dc/([^/]+)/svc/([^/;,]+).*");
  message config;
  int group = 0;
  for (auto* key : {"trust-domain", "namespace", "datacenter", "service"}) {
    auto rewrite = message()
                       .embed(envoy::regex_substitution::pattern, identity)
                       .string(envoy::regex_substitution::substitution,
                               "\\" + std::to_string(++group));
    auto pair = message()
                    .string(envoy::metadata_pair::metadata_namespace, "consul")
                    .string(envoy::metadata_pair::key, key)
                    .embed(envoy::metadata_pair::regex_value_rewrite, rewrite);
    config.embed(
        envoy::header_to_metadata::request_rules,
        message()
            .string(envoy::metadata_rule::header, "x-forwarded-client-cert")
            .embed(envoy::metadata_rule::on_header_present, pair));
  }
  return filter(caller_filter, "filters.http.header_to_metadata.v3.Config",
                config);
}

std::vector<std::size_t> positions_of(const filter_list& filters,
                                      std::string_view name) {
  std::vector<std::size_t> positions;
  for (std::size_t i = 0; i < filters.size(); ++i)
    if (payload_of(filters[i], envoy::filter::name) == name)
      positions.push_back(i);
  return positions;
}

status insert_filter(filter_list& filters, const message& inserted,
                     const extension& added) {
  auto& location = added.location;
  auto position = location == "First" ? 0 : filters.size() - 1;
  if (location.ends_with("Match") && !added.neighbor.empty()) {
    auto matches = positions_of(filters, added.neighbor);
    if (matches.empty())
      return bad_input("InsertOptions.FilterName: the listener has no filter " +
                       added.neighbor);
    position =
        location.ends_with("FirstMatch") ? matches.front() : matches.back();
  }
  position += location.starts_with("After") ? 1 : 0;
  if (position >= filters.size())
    return bad_input("InsertOptions: no filter can follow the terminal filter");
  filters.insert(filters.begin() + position, inserted.bytes());
  return {};
}

result<message> extend_manager(std::string_view manager,
                               const extension& added) {
  constexpr int number = envoy::http_connection_manager::http_filters;
  auto filters = payloads_of(manager, number);
  PRAETOR_ASSERT(!filters.empty());
  if (added.is_inbound && positions_of(filters, caller_filter).empty())
    filters.insert(filters.end() - 1, caller_metadata().bytes());
  if (added.http_filter)
    if (auto ok = insert_filter(filters, *added.http_filter, added); !ok)
      return ok.failure();
  auto extended = with_payloads(manager, number, filters);
  if (added.access_log)
    extended.embed(envoy::http_connection_manager::access_log,
                   *added.access_log);
  return extended;
}

} // namespace

result<filter_list> extend_filters(filter_list filters,
                                   const extension& added) {
  if (filters.empty())
    return filters;
  auto packed = payload_of(filters.back(), envoy::filter::typed_config);
  auto type = payload_of(packed, envoy::packed_any::type_url);
  auto config = payload_of(packed, envoy::packed_any::value);
  auto replace_config = [&](const message& changed) {
    filters.back() =
        with_payloads(filters.back(), envoy::filter::typed_config, {})
            .any(envoy::filter::typed_config, type, changed)
            .bytes();
  };
  if (type.ends_with(".HttpConnectionManager")) {
    auto manager = extend_manager(config, added);
    if (!manager)
      return manager.failure();
    replace_config(*manager);
  } else if (!type.ends_with(".TcpProxy")) {
    return bad_input("cannot change a listener that is configured as JSON");
  } else if (added.access_log) {
    auto logs = payloads_of(config, envoy::tcp_proxy::access_log);
    logs.push_back(added.access_log->bytes());
    replace_config(with_payloads(config, envoy::tcp_proxy::access_log, logs));
  } else if (added.network_filter) {
    if (auto ok = insert_filter(filters, *added.network_filter, added); !ok)
      return ok.failure();
  } else if (added.is_authorizer) {
    return bad_input("HttpService cannot authorize TCP connections");
  }
  return filters;
}

} // namespace praetor::http::xds::extensions

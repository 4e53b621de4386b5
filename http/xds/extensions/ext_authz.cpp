// builtin/ext-authz: an external server authorizes requests or connections.

#include "http/xds/envoy/extensions.hpp"
#include "http/xds/extensions/extension.hpp"
#include "http/xds/parts.hpp"

#include <algorithm>

namespace praetor::http::xds::extensions {

using protobuf::message;

namespace {

constexpr const char* authorizer_cluster = "local_ext_authz";
constexpr std::uint64_t default_authorization_ms = 1000;

// Whether envoy.type.v3.StatusCode has the code.
bool is_known_status(std::uint64_t code) {
  constexpr std::pair<unsigned, unsigned> ranges[] = {
      {100, 100}, {200, 208}, {226, 226}, {300, 305}, {307, 308}, {400, 417},
      {421, 424}, {426, 426}, {428, 429}, {431, 431}, {500, 508}, {510, 511}};
  return std::ranges::any_of(ranges, [&](auto range) {
    return code >= range.first && code <= range.second;
  });
}

message header_name_matcher(const strict_json& fields) {
  using form = text_pattern::form;
  text_pattern pattern;
  int count = 0;
  for (auto [key, how] :
       {std::pair("Contains", form::contains), std::pair("Exact", form::exact),
        std::pair("Prefix", form::prefix), std::pair("SafeRegex", form::regex),
        std::pair("Suffix", form::suffix)})
    if (auto field = fields[key]; field.is_set()) {
      pattern = {how, how == form::regex ? field.pattern() : field.text(),
                 fields["IgnoreCase"].flag()};
      ++count;
    }
  if (count != 1)
    fields.reject("exactly one of Contains, Exact, Prefix, SafeRegex or Suffix "
                  "must be set");
  return matcher(pattern);
}

void add_header_names(message& to, int number, const strict_json& matchers) {
  message list;
  for (auto& fields : matchers.list())
    list.embed(envoy::list_string_matcher::patterns,
               header_name_matcher(fields));
  if (!list.bytes().empty())
    to.embed(number, list);
}

message response_rules(const strict_json& response) {
  message rules;
  add_header_names(rules, envoy::authz_response::allowed_upstream_headers,
                   response["AllowedUpstreamHeaders"]);
  add_header_names(rules,
                   envoy::authz_response::allowed_upstream_headers_to_append,
                   response["AllowedUpstreamHeadersToAppend"]);
  add_header_names(rules, envoy::authz_response::allowed_client_headers,
                   response["AllowedClientHeaders"]);
  add_header_names(rules,
                   envoy::authz_response::allowed_client_headers_on_success,
                   response["AllowedClientHeadersOnSuccess"]);
  add_header_names(rules, envoy::authz_response::dynamic_metadata_from_headers,
                   response["DynamicMetadataFromHeaders"]);
  return rules;
}

// Fields of the HTTP filter.
message http_authorizer(const strict_json& service, extension& into) {
  auto& target = into.target.emplace(
      read_call_target(service["Target"], authorizer_cluster));
  auto uri = message()
                 .string(envoy::http_uri::uri, into.cluster)
                 .string(envoy::http_uri::cluster, into.cluster)
                 .duration_ms(envoy::http_uri::timeout,
                              target.timeout_ms > 0 ? target.timeout_ms
                                                    : default_authorization_ms);
  auto prefix = service["PathPrefix"].header_text();
  if (!prefix.empty() && !prefix.starts_with('/'))
    service["PathPrefix"].reject("must begin with '/'");
  auto request = service["AuthorizationRequest"];
  auto server =
      message()
          .embed(envoy::authz_http_service::server_uri, uri)
          .string(envoy::authz_http_service::path_prefix, prefix)
          .embed(envoy::authz_http_service::authorization_request,
                 read_header_values(request["HeadersToAdd"],
                                    envoy::authz_request::headers_to_add))
          .embed(envoy::authz_http_service::authorization_response,
                 response_rules(service["AuthorizationResponse"]));
  auto fields = message().embed(envoy::http_authz::http_service, server);
  add_header_names(fields, envoy::http_authz::allowed_headers,
                   request["AllowedHeaders"]);
  return fields;
}

// Fields of the HTTP filter that the network filter lacks.
message request_options(const strict_json& config) {
  message fields;
  fields.boolean(envoy::http_authz::clear_route_cache,
                 config["ClearRouteCache"].flag());
  for (auto& name : config["MetadataContextNamespaces"].list())
    fields.string(envoy::http_authz::metadata_context_namespaces, name.text());
  fields.string(envoy::http_authz::metadata_context_namespaces, "consul");
  if (auto code = config["StatusOnError"]; code.is_set()) {
    if (!is_known_status(code.number()))
      code.reject("is not a status code that Envoy supports");
    fields.embed(envoy::http_authz::status_on_error,
                 message().varint(envoy::http_status::code, code.number()));
  }
  auto body = config["WithRequestBody"];
  auto bytes_max = body["MaxRequestBytes"].number();
  auto buffer = message()
                    .varint(envoy::authz_buffer::max_request_bytes, bytes_max)
                    .boolean(envoy::authz_buffer::allow_partial_message,
                             body["AllowPartialMessage"].flag())
                    .boolean(envoy::authz_buffer::pack_as_bytes,
                             body["PackAsBytes"].flag());
  if (bytes_max > 0)
    fields.embed(envoy::http_authz::with_request_body, buffer);
  else if (!buffer.bytes().empty())
    body["MaxRequestBytes"].reject("must be greater than 0");
  return fields;
}

} // namespace

void read_ext_authz(const strict_json& arguments, extension& into) {
  into.is_authorizer = true;
  into.is_inbound =
      arguments["ListenerType"].choice({"inbound", "outbound"}) == "inbound";
  into.location = arguments["InsertOptions"]["Location"].choice(
      {"BeforeFirstMatch", "BeforeLastMatch", "AfterFirstMatch",
       "AfterLastMatch", "First", "BeforeLast"});
  into.neighbor = arguments["InsertOptions"]["FilterName"].text();
  auto config = arguments["Config"];
  auto grpc = config["GrpcService"];
  if (grpc.is_set() == config["HttpService"].is_set())
    config.reject("exactly one of GrpcService or HttpService must be set");
  auto stat_prefix = config["StatPrefix"].text("response");
  auto labels_key = config["BootstrapMetadataLabelsKey"].text();
  bool sends_certificate = config["IncludePeerCertificate"].flag();
  auto http = request_options(config);
  http.string(envoy::http_authz::stat_prefix, stat_prefix)
      .string(envoy::http_authz::bootstrap_metadata_labels_key, labels_key)
      .boolean(envoy::http_authz::include_peer_certificate, sends_certificate)
      .boolean(envoy::http_authz::failure_mode_allow, !into.is_required);
  if (grpc.is_set()) {
    auto service = read_grpc_service(grpc, authorizer_cluster, into);
    http.embed(envoy::http_authz::grpc_service, service);
    message network;
    network.embed(envoy::network_authz::grpc_service, service)
        .string(envoy::network_authz::stat_prefix, stat_prefix)
        .string(envoy::network_authz::bootstrap_metadata_labels_key, labels_key)
        .boolean(envoy::network_authz::include_peer_certificate,
                 sends_certificate)
        .boolean(envoy::network_authz::failure_mode_allow, !into.is_required);
    into.network_filter =
        filter("envoy.filters.network.ext_authz",
               "filters.network.ext_authz.v3.ExtAuthz", network);
  } else {
    http.merge(http_authorizer(config["HttpService"], into));
  }
  into.http_filter = filter("envoy.filters.http.ext_authz",
                            "filters.http.ext_authz.v3.ExtAuthz", http);
}

} // namespace praetor::http::xds::extensions

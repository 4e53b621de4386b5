#include "http/grpc/calls.hpp"

#include "http/json/members.hpp"
#include "http/json/read.hpp"
#include "http/json/write.hpp"
#include "http/scope.hpp"
#include "http/uri.hpp"
#include "protocol/base/errors.hpp"
#include "protocol/base/protobuf.hpp"

#include <algorithm>
#include <array>

namespace praetor::http::grpc {
namespace {

// Clients limit the size of trailers, and an error may quote the request.
constexpr std::size_t error_bytes_max = 1024;

call_result failure(grpc_code code, std::string_view text) {
  return {code, std::string(text.substr(0, error_bytes_max))};
}

// The last value of each field. Like generated decoders, this skips unknown
// fields and those with an unexpected wire type.
struct scalar_fields {
  explicit scalar_fields(std::string_view message) : encoded(message) {
    protobuf::reader input(message);
    while (auto field = input.next()) {
      auto number = static_cast<std::size_t>(field->number);
      if (number < texts.size() && field->is_length_delimited())
        texts[number] = field->payload;
      else if (number < integers.size() && field->is_varint())
        integers[number] = field->integer;
    }
    is_malformed = input.failed();
  }

  std::string_view encoded;
  std::array<std::string_view, 7> texts;
  std::array<std::uint64_t, 7> integers{};
  bool is_malformed = false;
};

status check_scope(std::string_view name_space, std::string_view partition) {
  auto fault = namespace_fault("namespace", name_space);
  if (fault.empty())
    fault = partition_fault("partition", partition);
  return fault.empty() ? status() : bad_input(fault);
}

void add_parameter(translated_call& call, std::string_view name,
                   std::string_view value) {
  if (value.empty())
    return;
  call.target += call.target.find('?') == std::string::npos ? '?' : '&';
  call.target.append(name).append("=").append(encode_query(value));
}

status decode_empty(const scalar_fields& /*fields*/,
                    translated_call& /*call*/) {
  return {};
}

status decode_login(const scalar_fields& fields, translated_call& call) {
  enum : std::uint8_t { auth_method = 1, bearer, meta, ns, partition, dc };
  json_writer json(call.body);
  json.begin_object();
  json.field("AuthMethod", std::string(fields.texts[auth_method]));
  json.field("BearerToken", std::string(fields.texts[bearer]));
  json.key("Meta");
  json.begin_object();
  protobuf::reader input(fields.encoded);
  while (auto field = input.next()) {
    if (field->number != meta || !field->is_length_delimited())
      continue;
    const scalar_fields entry(field->payload);
    if (entry.is_malformed)
      return bad_input("meta is not valid protobuf");
    json.key_text(entry.texts[protobuf::map_key_field]);
    json.string(entry.texts[protobuf::map_value_field]);
  }
  json.end_object();
  json.end_object();
  call.datacenter = fields.texts[dc];
  return check_scope(fields.texts[ns], fields.texts[partition]);
}

status decode_logout(const scalar_fields& fields, translated_call& call) {
  enum : std::uint8_t { token = 1, dc };
  call.token = fields.texts[token];
  call.datacenter = fields.texts[dc];
  if (call.token.empty())
    return bad_input("token is required");
  // It becomes a header, which a live migration sends on to Consul.
  if (call.token.size() > grpc_metadata_bytes_max ||
      std::ranges::any_of(call.token, [](unsigned char c) { return c < ' '; }))
    return bad_input("token is too long or has control characters");
  return {};
}

status decode_bootstrap(const scalar_fields& fields, translated_call& call) {
  enum : std::uint8_t { node_id = 1, node, service, partition, ns, proxy };
  add_parameter(call, "node-id", fields.texts[node_id]);
  add_parameter(call, "node", fields.texts[node]);
  add_parameter(call, "proxy-id",
                fields.texts[fields.texts[service].empty() ? proxy : service]);
  return check_scope(fields.texts[ns], fields.texts[partition]);
}

status decode_server_watch(const scalar_fields& fields, translated_call& call) {
  constexpr int wan = 1;
  call.wants_wan = fields.integers[wan] != 0;
  return {};
}

status decode_sign(const scalar_fields& fields, translated_call& call) {
  constexpr int csr = 1;
  call.body = fields.texts[csr];
  return call.body.empty() ? bad_input("CSR is required") : status();
}

status decode_dns(const scalar_fields& fields, translated_call& call) {
  enum : std::uint8_t { msg = 1, protocol };
  constexpr std::uint64_t tcp = 1;
  constexpr std::uint64_t udp = 2;
  call.dns_query = fields.texts[msg];
  call.is_dns_over_tcp = fields.integers[protocol] == tcp;
  if (!call.is_dns_over_tcp && fields.integers[protocol] != udp)
    return bad_input("protocol must be PROTOCOL_TCP or PROTOCOL_UDP");
  if (call.dns_query.size() > UINT16_MAX)
    return bad_input("msg exceeds the limit of 65535 bytes");
  return {};
}

struct rpc_row {
  std::string_view path;
  rpc what;
  status (*decode)(const scalar_fields&, translated_call&);
  const char* method;
  const char* target;
  bool needs_server = false;
};

constexpr auto rpc_rows = std::to_array<rpc_row>({
    {"/hashicorp.consul.acl.ACLService/Login", rpc::login, decode_login, "POST",
     "/v1/acl/login"},
    {"/hashicorp.consul.acl.ACLService/Logout", rpc::logout, decode_logout,
     "POST", "/v1/acl/logout"},
    {"/hashicorp.consul.connectca.ConnectCAService/Sign", rpc::sign,
     decode_sign, "PUT", "/v1/internal/grpc/sign"},
    {"/hashicorp.consul.connectca.ConnectCAService/WatchRoots",
     rpc::watch_roots, decode_empty, "GET", "/v1/internal/grpc/watch-roots",
     true},
    {"/hashicorp.consul.dataplane.DataplaneService/GetEnvoyBootstrapParams",
     rpc::bootstrap_params, decode_bootstrap, "GET",
     "/v1/internal/grpc/bootstrap-params", true},
    {"/hashicorp.consul.dataplane.DataplaneService/"
     "GetSupportedDataplaneFeatures",
     rpc::features, decode_empty, "GET", "/v1/internal/grpc/features", true},
    {"/hashicorp.consul.dns.DNSService/Query", rpc::dns_query, decode_dns,
     "GET", "/v1/internal/grpc/dns"},
    {"/hashicorp.consul.serverdiscovery.ServerDiscoveryService/WatchServers",
     rpc::watch_servers, decode_server_watch, "GET",
     "/v1/internal/grpc/watch-servers", true},
});

std::string login_message(std::string_view token_json) {
  constexpr int token = 1;
  enum : std::uint8_t { accessor_id = 1, secret_id };
  protobuf::message ids;
  if (auto parsed = parse_json(token_json))
    ids.string(accessor_id, text_of(*parsed, "AccessorID"))
        .string(secret_id, text_of(*parsed, "SecretID"));
  return protobuf::message().embed(token, ids).bytes();
}

std::string features_message() {
  constexpr int features = 1;
  enum : std::uint8_t { name = 1, supported };
  enum : std::uint8_t { server_watch = 1, certificates, bootstrap, fips };
  protobuf::message response;
  for (auto feature : {server_watch, certificates, bootstrap, fips})
    response.embed(features, protobuf::message()
                                 .varint(name, feature)
                                 .boolean(supported, feature != fips));
  return response.bytes();
}

grpc_code denial_code(rpc what, std::string_view text) {
  if (!is_token_not_found(text))
    return grpc_code::permission_denied;
  if (what == rpc::logout)
    return grpc_code::ok; // a logout may be repeated
  return what == rpc::login ? grpc_code::invalid_argument // the auth method
                            : grpc_code::unauthenticated;
}

grpc_code failure_code(rpc what, const api_response& response) {
  if (!response.header_value(bad_credentials_header).empty())
    return grpc_code::unauthenticated;
  switch (response.status) {
  case 400:
  case 413:
    return grpc_code::invalid_argument;
  case 401: // ACLs are disabled
  case 412:
    return grpc_code::failed_precondition;
  case 403:
    return denial_code(what, response.body);
  case 404:
    return grpc_code::not_found;
  case 429:
    return grpc_code::resource_exhausted;
  default: // the HTTP API reports most outages as 500
    return grpc_code::unavailable;
  }
}

} // namespace

std::variant<translated_call, call_result>
translate_call(std::string_view path,
               const std::map<std::string, std::string>& metadata,
               std::string_view message, bool is_server) {
  const auto* row = std::ranges::find(rpc_rows, path, &rpc_row::path);
  if (row == rpc_rows.end())
    return failure(grpc_code::unimplemented,
                   "unknown method " + std::string(path));
  if (row->needs_server && !is_server)
    return failure(grpc_code::unimplemented, "only servers provide " +
                                                 std::string(path) +
                                                 "; this is a client agent");
  if (message.size() > request_bytes_max)
    return failure(grpc_code::resource_exhausted,
                   "the gRPC message exceeds the limit of " +
                       std::to_string(request_bytes_max) + " bytes");
  const scalar_fields fields(message);
  if (fields.is_malformed)
    return failure(grpc_code::invalid_argument,
                   "the request is not valid protobuf");
  translated_call call{
      .what = row->what, .method = row->method, .target = row->target};
  for (const auto& [name, value] : metadata) {
    if (name == "x-consul-token")
      call.token = call.what == rpc::login ? "" : value;
    else if (std::ranges::count(grpc_metadata_names, name) > 0)
      call.headers.push_back({name, value});
  }
  if (auto decoded = row->decode(fields, call); !decoded)
    return failure(grpc_code::invalid_argument, decoded.failure().text);
  add_parameter(call, "dc", call.datacenter);
  return call;
}

call_result translate_response(rpc what, const api_response& response) {
  constexpr int cert_pem = 2;
  if (!response.is_ok()) {
    auto code = failure_code(what, response);
    return code == grpc_code::ok ? call_result() : failure(code, response.body);
  }
  switch (what) {
  case rpc::login:
    return {.content = login_message(response.body)};
  case rpc::features:
    return {.content = features_message()};
  case rpc::bootstrap_params:
    return {.content = response.body};
  case rpc::sign:
    return {.content =
                protobuf::message().string(cert_pem, response.body).bytes()};
  default:
    return {};
  }
}

call_result dns_result(std::string_view packet) {
  constexpr int msg = 1;
  if (packet.empty())
    return failure(grpc_code::invalid_argument, "msg is not a DNS query");
  return {.content = protobuf::message().string(msg, packet).bytes()};
}

} // namespace praetor::http::grpc

#include "http/xds/format_string.hpp"

#include "http/xds/read_json.hpp"
#include "protocol/base/ascii.hpp"
#include "protocol/model/filter/filter_text.hpp"

namespace praetor::http::xds {
namespace {

constexpr std::size_t changed_header_bytes_max = 16384;

// The commands of the newest supported Envoy, each followed by a space. "()"
// marks those that require an argument.
constexpr std::string_view format_commands =
    " ACCESS_LOG_TYPE BYTES_RECEIVED BYTES_RETRANSMITTED BYTES_SENT CEL() "
    "CLUSTER_METADATA() COALESCE() COMMON_DURATION() CONNECTION_ID "
    "CONNECTION_TERMINATION_DETAILS CUSTOM_FLAGS DOWNSTREAM_CX_RTT "
    "DOWNSTREAM_DECOMPRESSED_HEADER_BYTES_RECEIVED "
    "DOWNSTREAM_DECOMPRESSED_HEADER_BYTES_SENT "
    "DOWNSTREAM_DETECTED_CLOSE_TYPE DOWNSTREAM_DIRECT_LOCAL_ADDRESS "
    "DOWNSTREAM_DIRECT_LOCAL_ADDRESS_ENDPOINT_ID "
    "DOWNSTREAM_DIRECT_LOCAL_ADDRESS_WITHOUT_PORT "
    "DOWNSTREAM_DIRECT_LOCAL_PORT DOWNSTREAM_DIRECT_REMOTE_ADDRESS "
    "DOWNSTREAM_DIRECT_REMOTE_ADDRESS_WITHOUT_PORT "
    "DOWNSTREAM_DIRECT_REMOTE_PORT DOWNSTREAM_HANDSHAKE_DURATION "
    "DOWNSTREAM_HEADER_BYTES_RECEIVED DOWNSTREAM_HEADER_BYTES_SENT "
    "DOWNSTREAM_LOCAL_ADDRESS DOWNSTREAM_LOCAL_ADDRESS_ENDPOINT_ID "
    "DOWNSTREAM_LOCAL_ADDRESS_WITHOUT_PORT DOWNSTREAM_LOCAL_CLOSE_REASON "
    "DOWNSTREAM_LOCAL_DNS_SAN DOWNSTREAM_LOCAL_EMAIL_SAN "
    "DOWNSTREAM_LOCAL_IP_SAN DOWNSTREAM_LOCAL_OTHERNAME_SAN "
    "DOWNSTREAM_LOCAL_PORT DOWNSTREAM_LOCAL_SUBJECT DOWNSTREAM_LOCAL_URI_SAN "
    "DOWNSTREAM_PEER_CERT DOWNSTREAM_PEER_CERT_V_END "
    "DOWNSTREAM_PEER_CERT_V_START DOWNSTREAM_PEER_CHAIN_FINGERPRINTS_1 "
    "DOWNSTREAM_PEER_CHAIN_FINGERPRINTS_256 DOWNSTREAM_PEER_CHAIN_SERIALS "
    "DOWNSTREAM_PEER_DNS_SAN DOWNSTREAM_PEER_EMAIL_SAN "
    "DOWNSTREAM_PEER_FINGERPRINT_1 DOWNSTREAM_PEER_FINGERPRINT_256 "
    "DOWNSTREAM_PEER_IP_SAN DOWNSTREAM_PEER_ISSUER "
    "DOWNSTREAM_PEER_ISSUER_FINGERPRINT_256 DOWNSTREAM_PEER_ISSUER_SERIAL "
    "DOWNSTREAM_PEER_OTHERNAME_SAN DOWNSTREAM_PEER_SERIAL "
    "DOWNSTREAM_PEER_SUBJECT DOWNSTREAM_PEER_URI_SAN "
    "DOWNSTREAM_REMOTE_ADDRESS DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT "
    "DOWNSTREAM_REMOTE_PORT DOWNSTREAM_TLS_CIPHER DOWNSTREAM_TLS_GROUP "
    "DOWNSTREAM_TLS_SESSION_ID DOWNSTREAM_TLS_VERSION "
    "DOWNSTREAM_TRANSPORT_FAILURE_REASON DOWNSTREAM_WIRE_BYTES_RECEIVED "
    "DOWNSTREAM_WIRE_BYTES_SENT DURATION DYNAMIC_METADATA() EMIT_TIME "
    "EMIT_TIME_LOCAL ENVIRONMENT() FILTER_CHAIN_NAME FILTER_STATE() "
    "GRPC_STATUS GRPC_STATUS_NUMBER HOSTNAME LISTENER_NAME LOCAL_REPLY_BODY "
    "METADATA() PACKETS_RETRANSMITTED PATH PROTOCOL QUERY_PARAM() "
    "QUERY_PARAMS REQ() REQUESTED_SERVER_NAME REQUEST_DURATION "
    "REQUEST_HEADER() REQUEST_HEADERS_BYTES REQUEST_TX_DURATION RESP() "
    "RESPONSE_CODE RESPONSE_CODE_DETAILS RESPONSE_DURATION RESPONSE_FLAGS "
    "RESPONSE_FLAGS_LONG RESPONSE_HEADER() RESPONSE_HEADERS_BYTES "
    "RESPONSE_TRAILER() RESPONSE_TRAILERS_BYTES RESPONSE_TX_DURATION "
    "ROUNDTRIP_DURATION ROUTE_NAME ROUTE_RESOLUTION_COUNT "
    "ROUTE_RESOLUTION_TIME_US SPAN_ID START_TIME START_TIME_LOCAL STREAM_ID "
    "STREAM_INFO_REQ() TLS_JA3_FINGERPRINT TLS_JA4_FINGERPRINT TRACE_ID "
    "TRAILER() TYPED_CEL() UNIQUE_ID UPSTREAM_CLUSTER UPSTREAM_CLUSTER_RAW "
    "UPSTREAM_CONNECTION_ID UPSTREAM_CONNECTION_IDS_ATTEMPTED "
    "UPSTREAM_CONNECTION_POOL_READY_DURATION "
    "UPSTREAM_DECOMPRESSED_HEADER_BYTES_RECEIVED "
    "UPSTREAM_DECOMPRESSED_HEADER_BYTES_SENT UPSTREAM_DETECTED_CLOSE_TYPE "
    "UPSTREAM_FILTER_STATE() UPSTREAM_HEADER_BYTES_RECEIVED "
    "UPSTREAM_HEADER_BYTES_SENT UPSTREAM_HOST UPSTREAM_HOSTS_ATTEMPTED "
    "UPSTREAM_HOSTS_ATTEMPTED_WITHOUT_PORT UPSTREAM_HOST_NAME "
    "UPSTREAM_HOST_NAMES_ATTEMPTED "
    "UPSTREAM_HOST_NAMES_ATTEMPTED_WITHOUT_PORT "
    "UPSTREAM_HOST_NAME_WITHOUT_PORT UPSTREAM_LOCAL_ADDRESS "
    "UPSTREAM_LOCAL_ADDRESS_WITHOUT_PORT UPSTREAM_LOCAL_CLOSE_REASON "
    "UPSTREAM_LOCAL_DNS_SAN UPSTREAM_LOCAL_IP_SAN UPSTREAM_LOCAL_PORT "
    "UPSTREAM_LOCAL_URI_SAN UPSTREAM_METADATA() UPSTREAM_PEER_CERT "
    "UPSTREAM_PEER_CERT_V_END UPSTREAM_PEER_CERT_V_START "
    "UPSTREAM_PEER_DNS_SAN UPSTREAM_PEER_IP_SAN UPSTREAM_PEER_ISSUER "
    "UPSTREAM_PEER_SUBJECT UPSTREAM_PEER_URI_SAN UPSTREAM_PROTOCOL "
    "UPSTREAM_REMOTE_ADDRESS UPSTREAM_REMOTE_ADDRESS_ENDPOINT_ID "
    "UPSTREAM_REMOTE_ADDRESS_WITHOUT_PORT UPSTREAM_REMOTE_PORT "
    "UPSTREAM_REQUEST_ATTEMPT_COUNT UPSTREAM_SERVER_NAME UPSTREAM_TLS_CIPHER "
    "UPSTREAM_TLS_GROUP UPSTREAM_TLS_SESSION_ID UPSTREAM_TLS_VERSION "
    "UPSTREAM_TRANSPORT_FAILURE_REASON UPSTREAM_WIRE_BYTES_RECEIVED "
    "UPSTREAM_WIRE_BYTES_SENT VIRTUAL_CLUSTER_NAME ";

bool is_format_command(const std::string& name) {
  return format_commands.find(" " + name + " ") != std::string_view::npos;
}

std::string_view take_leading(std::string_view& text, const char* characters) {
  auto leading = text.substr(0, text.find_first_not_of(characters));
  text.remove_prefix(leading.size());
  return leading;
}

// Consumes `NAME(ARGUMENT):LENGTH%`, of which the middle parts are optional.
std::string take_format_command(std::string_view& rest) {
  std::string name(take_leading(rest, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"));
  bool has_argument = false;
  if (auto end = rest.find(')'); rest.starts_with('(') && end != rest.npos) {
    has_argument = end > 1;
    rest.remove_prefix(end + 1);
  }
  if (rest.size() > 1 && rest[0] == ':' && is_digit(rest[1])) {
    rest.remove_prefix(1);
    take_leading(rest, "0123456789");
  }
  if (name.empty() || !rest.starts_with('%'))
    return "a % must begin a command such as %START_TIME%, or be written as %%";
  rest.remove_prefix(1);
  if (is_format_command(name + "()"))
    return has_argument ? "" : "%" + name + "% requires an argument";
  return is_format_command(name) ? "" : "Envoy has no command %" + name + "%";
}

std::string json_format_fault(const boost::json::value& format) {
  if (auto* text = format.if_string())
    return format_string_fault(*text);
  for (auto& item : elements_of(format))
    if (auto fault = json_format_fault(item); !fault.empty())
      return fault;
  if (auto* members = format.if_object())
    for (auto& member : *members)
      if (auto fault = json_format_fault(member.value()); !fault.empty())
        return fault;
  return {};
}

// Searches the text instead of parsing it, because Envoy rewrites older forms
// of commands in headers first, even after "%%".
std::string forbidden_command(std::string_view format,
                              std::initializer_list<const char*> names) {
  for (std::string name : names)
    if (format.find("%" + name + "(") != format.npos)
      return "%" + name +
             "% is not allowed, because it can reveal secrets of the proxy";
  return {};
}

} // namespace

std::string environment_fault(std::string_view format) {
  // Envoy decodes such an argument as JSON, so escapes can spell any command.
  if (format.find("_METADATA(") != format.npos &&
      format.find('\\') != format.npos)
    return "a backslash is not allowed together with a metadata command";
  return forbidden_command(format, {"ENVIRONMENT", "CEL", "TYPED_CEL",
                                    "COALESCE", "FILE_CONTENT", "SECRET"});
}

std::string caller_state_fault(std::string_view format) {
  return forbidden_command(format,
                           {"METADATA", "CLUSTER_METADATA", "DYNAMIC_METADATA",
                            "UPSTREAM_METADATA", "FILTER_STATE",
                            "UPSTREAM_FILTER_STATE", "PER_REQUEST_STATE"});
}

std::string format_string_fault(std::string_view format) {
  for (auto at = format.find('%'); at != format.npos; at = format.find('%')) {
    format.remove_prefix(at + 1);
    if (format.starts_with('%'))
      format.remove_prefix(1);
    else if (auto fault = take_format_command(format); !fault.empty())
      return fault;
  }
  return {};
}

std::string log_format_fault(const model::access_logs_config& access_logs) {
  auto fault = format_string_fault(access_logs.text_format);
  if (!fault.empty())
    return "AccessLogs.TextFormat: " + fault;
  if (auto& text = access_logs.json_format; !text.empty())
    if (auto format = parse_json(text))
      fault = json_format_fault(*format);
  return fault.empty() ? "" : "AccessLogs.JSONFormat: " + fault;
}

std::string header_change_fault(std::string_view name, std::string_view value) {
  if (name.size() > changed_header_bytes_max ||
      value.size() > changed_header_bytes_max)
    return "the name and the value of a header may each have at most " +
           std::to_string(changed_header_bytes_max) + " bytes";
  std::string fault;
  if (name.starts_with(':') || equals_ignoring_case(name, "host"))
    fault = "Envoy does not change Host or pseudo-headers";
  else if (name.empty() || !consists_of(name, "!#$%&'*+-.^_`|~"))
    fault = "the name is not valid";
  else if (has_header_delimiter(value))
    fault = "the value must not contain NUL, CR or LF";
  else if (fault = environment_fault(value); fault.empty())
    fault = format_string_fault(value);
  return fault.empty() ? "" : "header " + model::quoted(name) + ": " + fault;
}

} // namespace praetor::http::xds

// builtin/otel-access-logging: access logs go to an OpenTelemetry collector.

#include "http/xds/envoy/extensions.hpp"
#include "http/xds/extensions/extension.hpp"
#include "http/xds/parts.hpp"

#include <boost/json/serialize.hpp>

namespace praetor::http::xds::extensions {

using protobuf::message;

namespace {

// Envoy formats only strings, so numbers and booleans become strings.
message log_value(const strict_json& field) {
  auto& value = field.value();
  return message().explicit_string(envoy::otel_value::string_value,
                                   value.is_number() || value.is_bool()
                                       ? boost::json::serialize(value)
                                       : field.format_string());
}

message log_attributes(const strict_json& attributes) {
  message list;
  for (auto& [key, value] : attributes.members())
    list.embed(envoy::otel_key_values::values,
               message()
                   .string(envoy::otel_key_value::key, key)
                   .embed(envoy::otel_key_value::value, log_value(value)));
  return list;
}

} // namespace

void read_otel_logging(const strict_json& arguments, extension& into) {
  auto listener = arguments["ListenerType"].choice({"inbound", "outbound"});
  into.is_inbound = listener == "inbound";
  auto config = arguments["Config"];
  message common;
  common
      .string(envoy::grpc_access_log::log_name,
              config["LogName"].text(listener))
      .embed(envoy::grpc_access_log::grpc_service,
             read_grpc_service(config["GrpcService"].required(),
                               "local_access_log", into))
      .wrapper(envoy::grpc_access_log::buffer_size_bytes,
               config["BufferSizeBytes"].number());
  if (auto flush_ms = config["BufferFlushInterval"].milliseconds())
    common.duration_ms(envoy::grpc_access_log::buffer_flush_interval, flush_ms);
  for (auto& name : config["FilterStateObjectsToLog"].list())
    common.string(envoy::grpc_access_log::filter_state_objects_to_log,
                  name.text());
  if (auto policy = config["RetryPolicy"]; policy.is_set())
    common.embed(envoy::grpc_access_log::grpc_stream_retry_policy,
                 callout_retries(policy["NumRetries"],
                                 policy["RetryBackOff"]["BaseInterval"],
                                 policy["RetryBackOff"]["MaxInterval"]));
  message log;
  log.embed(envoy::otel_access_log::common_config, common)
      .embed(envoy::otel_access_log::attributes,
             log_attributes(config["Attributes"]))
      .embed(envoy::otel_access_log::resource_attributes,
             log_attributes(config["ResourceAttributes"]));
  if (auto body = config["Body"]; body.is_set())
    log.embed(envoy::otel_access_log::body, log_value(body));
  into.access_log = filter(
      "envoy.access_loggers.open_telemetry",
      "access_loggers.open_telemetry.v3.OpenTelemetryAccessLogConfig", log);
}

} // namespace praetor::http::xds::extensions
